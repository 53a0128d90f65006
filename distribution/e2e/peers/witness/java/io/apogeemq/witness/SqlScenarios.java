package io.apogeemq.witness;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageQueue;

/** Consumers that select messages by a condition on their properties. */
final class SqlScenarios {
    private static final int MESSAGES = 60;
    private static final int QUEUES = 4;
    private static final String CONDITION =
            "number BETWEEN 10 AND 29 AND TAGS IN ('T0', 'T2') OR number = 3";
    private static final String INVALID = "number = = 3";

    private SqlScenarios() {}

    /** What was there before, and what comes while connected. */
    static String push(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        DefaultMQProducer producer = bench.producer();
        PushScenarios.send(producer, topic, 0, MESSAGES / 3);
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("group"));
        consumer.subscribe(topic, MessageSelector.bySql(CONDITION));
        consumer.registerMessageListener(into(inbox));
        consumer.start();
        PushScenarios.send(producer, topic, MESSAGES / 3, MESSAGES);

        inbox.awaitExactly(wanted());
        return "messages=" + MESSAGES + " wanted=" + wanted().size();
    }

    static String lite(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        PushScenarios.send(bench.producer(), topic, 0, MESSAGES);
        DefaultLitePullConsumer consumer = bench.litePullConsumer(bench.name("group"));
        consumer.setInstanceName(bench.ownInstance());
        consumer.subscribe(topic, MessageSelector.bySql(CONDITION));
        consumer.start();
        Inbox inbox = new Inbox();

        Expect.soon(
                () -> {
                    inbox.addAll(consumer.poll(200));
                    return inbox.keys().containsAll(wanted());
                },
                () -> "only these came: " + inbox.keys());

        inbox.awaitExactly(wanted());
        return "messages=" + MESSAGES + " wanted=" + wanted().size();
    }

    /** The oldest of the clients sends the condition with each pull. */
    @SuppressWarnings("deprecation") // but used
    static String pull(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        PushScenarios.send(bench.producer(), topic, 0, MESSAGES);
        DefaultMQPullConsumer consumer = bench.pullConsumer(bench.name("group"));
        Inbox inbox = new Inbox();

        for (MessageQueue queue : consumer.fetchSubscribeMessageQueues(topic)) {
            long next = 0;
            Expect.soon(() -> canPull(consumer, queue), () -> "no heartbeat was answered");
            while (next < MESSAGES / QUEUES) {
                PullResult pulled =
                        consumer.pull(queue, MessageSelector.bySql(CONDITION), next, 32);
                if (pulled.getPullStatus() == PullStatus.FOUND) {
                    inbox.addAll(pulled.getMsgFoundList());
                }
                next = pulled.getNextBeginOffset();
            }
        }

        inbox.awaitExactly(wanted());
        return "messages=" + MESSAGES + " wanted=" + wanted().size();
    }

    /** The client pulls with a condition only when an answered heartbeat has told it the broker's version. */
    @SuppressWarnings("deprecation")
    private static boolean canPull(DefaultMQPullConsumer consumer, MessageQueue queue) {
        try {
            consumer.pull(queue, MessageSelector.bySql(CONDITION), 0, 1);
            return true;
        } catch (MQClientException e) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException("pull from " + queue, e);
        }
    }

    /** A consumer does not start with an invalid condition. */
    static String invalid(Bench bench) throws Exception {
        DefaultMQPushConsumer consumer = bench.member(bench.name("group"));
        consumer.subscribe(bench.newTopic(QUEUES), MessageSelector.bySql(INVALID));
        consumer.registerMessageListener(into(new Inbox()));
        try {
            consumer.start();
        } catch (MQClientException e) {
            return "refused=" + String.valueOf(e.getMessage()).replaceAll("\\s+", "_");
        }
        throw new AssertionError("started with '" + INVALID + "'");
    }

    /**
     * A running consumer changes to an invalid condition, and gets nothing; then to another, and gets
     * what it missed. Meanwhile a consumer with the same connections goes on.
     */
    static String changed(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        DefaultMQProducer producer = bench.producer();
        Inbox others = new Inbox();
        DefaultMQPushConsumer other = bench.pushConsumer(bench.name("other"));
        other.subscribe(topic, MessageSelector.bySql("number = 3"));
        other.registerMessageListener(into(others));
        other.start();
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(bench.name("group"));
        consumer.subscribe(topic, MessageSelector.bySql("number = 0"));
        consumer.registerMessageListener(into(inbox));
        consumer.start();
        PushScenarios.send(producer, topic, 0, 1);
        inbox.awaitExactly(Set.of("k0"));

        consumer.subscribe(topic, MessageSelector.bySql(INVALID));
        bench.awaitCondition(consumer.getConsumerGroup(), topic, INVALID);
        PushScenarios.send(producer, topic, 1, MESSAGES);
        others.awaitExactly(Set.of("k3"));
        Expect.equal(Set.of("k0"), inbox.keys(), "received with an invalid condition");

        consumer.subscribe(topic, MessageSelector.bySql("number = 5"));
        inbox.awaitExactly(Set.of("k0", "k5"));
        return "messages=" + MESSAGES;
    }

    private static Set<String> wanted() {
        Set<String> keys = new HashSet<>(List.of("k3"));
        for (int i = 10; i < 30; i++) {
            if (i % 3 != 1) {
                keys.add("k" + i);
            }
        }
        return keys;
    }

    private static MessageListenerConcurrently into(Inbox inbox) {
        return (messages, context) -> {
            inbox.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
    }
}
