package io.apogeemq.witness;

import java.util.List;
import java.util.Set;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** Messages that come later, or again. */
final class RetryScenarios {
    private static final int MESSAGES = 10;

    private RetryScenarios() {}

    /** A message with a delay level comes after the delay, not before. */
    static String delayLevel(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        Inbox inbox = consumeAll(bench, topic);
        DefaultMQProducer producer = bench.producer();
        Message message = SendScenarios.smallMessage(topic, 1);
        message.setDelayTimeLevel(1);
        long sent = System.currentTimeMillis();

        producer.send(message);

        inbox.awaitExactly(Set.of(message.getKeys()));
        long took = inbox.messages().get(0).getStoreTimestamp() - sent;
        Expect.isTrue(took >= 1000, "delivered after " + took + " ms");
        return "millis=" + took;
    }

    /** What a listener returns comes again, counted, until the attempts are used up. */
    static String deadLetters(Bench bench) throws Exception {
        String topic = bench.newTopic(2);
        String group = bench.name("group");
        Set<String> keys = PushScenarios.send(bench.producer(), topic, 0, MESSAGES);
        Inbox attempts = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(group);
        consumer.setMaxReconsumeTimes(1);
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently failing =
                (messages, context) -> {
                    attempts.addAll(messages);
                    context.setDelayLevelWhenNextConsume(1);
                    return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                };
        consumer.registerMessageListener(failing);
        consumer.start();

        Expect.soon(() -> attempts.size() >= 2 * MESSAGES, () -> "attempts " + attempts.size());
        Inbox dead = consumeAll(bench, "%DLQ%" + group);

        dead.awaitExactly(keys);
        for (MessageExt message : attempts.messages()) {
            Expect.equal(topic, message.getTopic(), "topic of an attempt");
        }
        Expect.equal(2 * MESSAGES, attempts.size(), "attempts");
        return "attempts=" + attempts.size() + " dead=" + dead.size();
    }

    /** Orderly consumers try again in place; what always fails becomes a dead letter. */
    static String orderlyDeadLetter(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        String group = bench.name("group");
        Set<String> keys = PushScenarios.send(bench.producer(), topic, 0, 2);
        Inbox attempts = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(group);
        consumer.setMaxReconsumeTimes(1);
        consumer.setSuspendCurrentQueueTimeMillis(100);
        consumer.subscribe(topic, "*");
        MessageListenerOrderly failing =
                (messages, context) -> {
                    attempts.addAll(messages);
                    return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
                };
        consumer.registerMessageListener(failing);
        consumer.start();

        Expect.soon(() -> attempts.keys().equals(keys), () -> "attempts " + attempts.timesByKey());
        consumeAll(bench, "%DLQ%" + group).awaitExactly(keys);
        List<MessageExt> seen = attempts.messages();
        String first = seen.get(0).getKeys();
        Expect.equal(first, seen.get(1).getKeys(), "the first message is tried again in place");
        return "attempts=" + attempts.size();
    }

    private static Inbox consumeAll(Bench bench, String topic) throws Exception {
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("reader"));
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    inbox.addAll(messages);
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        return inbox;
    }
}
