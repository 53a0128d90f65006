package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;

/** Messages of every kind are received, and sent on to another topic: alone, and in a batch. */
final class ForwardScenario {
    private static final Set<String> KINDS =
            Set.of(
                    "plain",
                    "delayed",
                    "timer",
                    "retried",
                    "dead",
                    "committed",
                    "compressed",
                    "request");

    private ForwardScenario() {}

    static String run(Bench bench) throws Exception {
        Bench second = bench.part("target");
        String target = second.newTopic(1);
        DefaultMQProducer producer = second.producer();
        Map<String, String> bodies = new HashMap<>();
        List<Message> batch = new ArrayList<>();
        for (MessageExt message : receiveEveryKind(bench, producer)) {
            String kind = message.getKeys();
            if (kind.equals("committed")) {
                Expect.equal(message.getMsgId(), message.getTransactionId(), "transaction id");
            }
            message.setTopic(target);
            producer.send(message);
            message.setKeys(kind + "-batched");
            if (kind.equals("delayed") || kind.equals("timer")) {
                // Applications read their own delay, but the client refuses a batch with one.
                String delay = kind.equals("timer") ? "TIMER_DELAY_MS" : "DELAY";
                Expect.isTrue(message.getProperties().remove(delay) != null, delay + " was kept");
            }
            batch.add(message);
            bodies.put(kind, new String(message.getBody(), UTF_8));
            bodies.put(message.getKeys(), bodies.get(kind));
        }
        producer.send(batch);

        for (MessageExt message : second.readExactly(target, bodies.keySet()).messages()) {
            Expect.equal(
                    bodies.get(message.getKeys()), new String(message.getBody(), UTF_8), "body");
        }
        return "forwarded=" + bodies.size();
    }

    /** For each message of the topic that is said first, sends a new one to the second, until something else is said. */
    static String echo(Bench bench) throws Exception {
        DefaultMQProducer producer = bench.producer();
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("echo"));
        consumer.subscribe(bench.nextLine(), "*");
        String target = bench.nextLine();
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    try {
                        producer.send(new Message(target, messages.get(0).getBody()));
                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                    } catch (Exception e) {
                        throw new IllegalStateException("not echoed", e);
                    }
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        bench.nextLine();
        return "";
    }

    private static List<MessageExt> receiveEveryKind(Bench bench, DefaultMQProducer producer)
            throws Exception {
        String topic = bench.newTopic(1);
        for (String kind : KINDS) {
            Message message = new Message(topic, "", kind, kind.getBytes(UTF_8));
            switch (kind) {
                case "delayed" -> message.setDelayTimeLevel(1);
                case "timer" -> MessageAccessor.putProperty(message, "TIMER_DELAY_MS", "1000");
                case "compressed" -> message.setBody(kind.repeat(1000).getBytes(UTF_8));
                default -> {}
            }
            switch (kind) {
                case "committed" ->
                        bench.transactionProducer(new CommitOnce())
                                .sendMessageInTransaction(message, null);
                case "request" ->
                        producer.request(
                                message,
                                RequestScenarios.callback(new CompletableFuture<>()),
                                60_000);
                default -> producer.send(message);
            }
        }
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("group"));
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    MessageExt message = messages.get(0);
                    boolean isDead = message.getKeys().equals("dead");
                    if (isDead
                            || (message.getKeys().equals("retried")
                                    && message.getReconsumeTimes() == 0)) {
                        context.setDelayLevelWhenNextConsume(isDead ? -1 : 1);
                        return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                    }
                    inbox.add(message);
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        inbox.addAll(bench.readExactly("%DLQ%" + bench.name("group"), Set.of("dead")).messages());
        inbox.awaitExactly(KINDS);
        return inbox.messages();
    }

    /** Knows nothing of a transaction that it has not begun. */
    private static final class CommitOnce implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.UNKNOW;
        }
    }
}
