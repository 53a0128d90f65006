package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Calls over messages. The reply to a request is its text behind "re: ", so that either end can be
 * another client.
 */
final class RequestScenarios {
    private static final int QUEUES = 4;
    private static final int REQUESTS = 20;
    private static final long TIMEOUT_MILLIS = 30_000;

    private RequestScenarios() {}

    /** Both ends. */
    static String call(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        DefaultMQProducer producer = bench.producer();
        answer(bench, producer, topic);
        return ask(producer, topic);
    }

    /** Asks again when it is told that the broker has restarted, long before its next heartbeat. */
    static String callAfterRestart(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        DefaultMQProducer requester =
                bench.transactionProducer(
                        null,
                        it -> {
                            it.setInstanceName(bench.ownInstance());
                            it.setHeartbeatBrokerInterval(Integer.MAX_VALUE);
                        });
        answer(bench, bench.producer(), topic);
        ask(requester, topic);
        bench.note("started");
        bench.nextLine();
        return ask(requester, topic);
    }

    /** Sends requests to the topic that is said. */
    static String ask(Bench bench) throws Exception {
        return ask(bench.producer(), bench.nextLine());
    }

    /** Replies to requests to the topic that is said, until something else is said. */
    static String answer(Bench bench) throws Exception {
        DefaultMQPushConsumer consumer = answer(bench, bench.producer(), bench.nextLine());
        bench.nextLine();
        consumer.shutdown();
        return "";
    }

    private static String ask(DefaultMQProducer producer, String topic) throws Exception {
        for (int i = 0; i < REQUESTS; i++) {
            Message reply = producer.request(question(topic, i), TIMEOUT_MILLIS);
            Expect.equal("re: question " + i, text(reply), "reply");
        }
        CompletableFuture<Message> late = new CompletableFuture<>();
        producer.request(question(topic, REQUESTS), callback(late), TIMEOUT_MILLIS);
        Message reply = late.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        Expect.equal("re: question " + REQUESTS, text(reply), "reply to the callback");
        return "replies=" + (REQUESTS + 1);
    }

    static RequestCallback callback(CompletableFuture<Message> reply) {
        return new RequestCallback() {
            @Override
            public void onSuccess(Message message) {
                if (message != null) { // the client also calls it when the request is sent
                    reply.complete(message);
                }
            }

            @Override
            public void onException(Throwable e) {
                reply.completeExceptionally(e);
            }
        };
    }

    private static DefaultMQPushConsumer answer(
            Bench bench, DefaultMQProducer replier, String topic) throws Exception {
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("repliers"));
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            reply(replier, messages);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        return consumer;
    }

    private static void reply(DefaultMQProducer replier, List<MessageExt> requests) {
        for (MessageExt request : requests) {
            try {
                byte[] body = ("re: " + text(request)).getBytes(UTF_8);
                replier.send(MessageUtil.createReplyMessage(request, body));
            } catch (Exception e) {
                throw new IllegalStateException("not replied", e);
            }
        }
    }

    private static Message question(String topic, int number) {
        return new Message(topic, ("question " + number).getBytes(UTF_8));
    }

    private static String text(Message message) {
        return new String(message.getBody(), UTF_8);
    }
}
