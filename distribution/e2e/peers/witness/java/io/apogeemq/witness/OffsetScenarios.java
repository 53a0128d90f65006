package io.apogeemq.witness;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Where a group continues after an operator has changed its topic or its offsets. */
final class OffsetScenarios {
    private static final int MESSAGES = 20;

    private OffsetScenarios() {}

    /** The topic is deleted and created again while the group is stopped. */
    static String recreatedTopic(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.producer();
        consumeAndStop(bench, topic, PushScenarios.send(producer, topic, 0, MESSAGES));
        DefaultMQAdminExt admin = bench.admin();
        String broker = brokerOf(admin, topic);

        admin.deleteTopicInBroker(Set.of(broker), topic);
        admin.createAndUpdateTopicConfig(broker, new TopicConfig(topic, 1, 1, 6));

        consumeAndStop(bench, topic, PushScenarios.send(producer, topic, MESSAGES, MESSAGES + 5));
        return "messages=5";
    }

    /** A tool moves a stopped group back by plain commits. */
    static String toolRewinds(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        String group = bench.name("group");
        DefaultMQProducer producer = bench.producer();
        Set<String> keys = PushScenarios.send(producer, topic, 0, MESSAGES);
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).get(0);
        DefaultMQAdminExt admin = bench.admin();
        admin.updateConsumeOffset(brokerOf(admin, topic), group, queue, MESSAGES);

        admin.resetOffsetByTimestampOld(group, topic, 0, true);

        consumeAndStop(bench, topic, keys);
        return "messages=" + MESSAGES;
    }

    /** A consumer that waits for messages follows a reset. */
    static String resetIdle(Bench bench) throws Exception {
        return reset(bench, "CLUSTERING", List.of(new Inbox()));
    }

    /** Every broadcasting member follows a reset. */
    static String resetBroadcast(Bench bench) throws Exception {
        return reset(bench, "BROADCASTING", List.of(new Inbox(), new Inbox()));
    }

    @SuppressWarnings("deprecation") // the only way to save offsets without waiting for the timer
    private static String reset(Bench bench, String model, List<Inbox> inboxes) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.producer();
        Set<String> keys = PushScenarios.send(producer, topic, 0, MESSAGES / 2);
        long middle = System.currentTimeMillis() + 1;
        Expect.soon(() -> System.currentTimeMillis() > middle, () -> "the clock stands still");
        Set<String> later = PushScenarios.send(producer, topic, MESSAGES / 2, MESSAGES);
        keys.addAll(later);
        for (Inbox inbox : inboxes) {
            DefaultMQPushConsumer consumer = member(bench, topic, inbox);
            consumer.setMessageModel(PushScenarios.named(consumer.getMessageModel(), model));
            consumer.start();
            inbox.awaitExactly(keys);
            consumer.getDefaultMQPushConsumerImpl().persistConsumerOffset();
        }
        long start = System.nanoTime();

        bench.admin().resetOffsetByTimestamp(topic, bench.name("group"), middle, true);

        Map<String, Integer> times = new TreeMap<>();
        keys.forEach(key -> times.put(key, later.contains(key) ? 2 : 1));
        for (Inbox inbox : inboxes) {
            Expect.soon(
                    () -> inbox.size() >= keys.size() + later.size(), () -> "only " + inbox.size());
            Expect.equal(times, inbox.timesByKey(), "deliveries");
        }
        return "resetMillis=" + (System.nanoTime() - start) / 1_000_000;
    }

    /** A push consumer drops the backlog that it has fetched when the operator skips it. */
    static String skipFetched(Bench bench, boolean isOrderly) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.producer();
        PushScenarios.send(producer, topic, 0, MESSAGES);
        Inbox inbox = new Inbox();
        CompletableFuture<Void> skipped = new CompletableFuture<>();
        DefaultMQPushConsumer consumer = bench.member(bench.name("group"));
        consumer.subscribe(topic, "*");
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        Consumer<List<MessageExt>> work =
                messages -> {
                    inbox.addAll(messages);
                    skipped.join();
                };
        if (isOrderly) {
            consumer.registerMessageListener(
                    (MessageListenerOrderly)
                            (messages, context) -> {
                                work.accept(messages);
                                return ConsumeOrderlyStatus.SUCCESS;
                            });
        } else {
            consumer.registerMessageListener(
                    (MessageListenerConcurrently)
                            (messages, context) -> {
                                work.accept(messages);
                                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                            });
        }
        consumer.start();
        try {
            Expect.soon(() -> inbox.size() == 1, () -> "the listener got nothing");
            BooleanSupplier isDropped = dropOf(consumer, topic);

            bench.admin().resetOffsetByTimestamp(topic, bench.name("group"), -1, true);

            Expect.soon(isDropped, () -> "the consumer keeps what it has fetched");
        } finally {
            skipped.complete(null);
        }
        Set<String> keys = inbox.keys();
        keys.addAll(PushScenarios.send(producer, topic, MESSAGES, MESSAGES + 3));
        inbox.awaitExactly(keys);
        return "messages=" + inbox.size();
    }

    @SuppressWarnings("deprecation") // the only way to see the fetched messages
    private static BooleanSupplier dropOf(DefaultMQPushConsumer consumer, String topic) {
        var queues =
                consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable();
        var fetched =
                queues.entrySet().stream()
                        .filter(it -> it.getKey().getTopic().equals(topic))
                        .findFirst()
                        .orElseThrow()
                        .getValue();
        return fetched::isDropped;
    }

    /** A new group that begins at a time gets no older message. */
    static String fromTimestamp(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.producer();
        PushScenarios.send(producer, topic, 0, MESSAGES);
        long second = (System.currentTimeMillis() / 1000 + 1) * 1000;
        Expect.soon(() -> System.currentTimeMillis() > second, () -> "the clock stands still");
        Set<String> later = PushScenarios.send(producer, topic, MESSAGES, MESSAGES + 3);
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = member(bench, topic, inbox);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
        consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(second));

        consumer.start();

        inbox.awaitExactly(later);
        return "messages=" + later.size();
    }

    private static void consumeAndStop(Bench bench, String topic, Set<String> keys)
            throws Exception {
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = member(bench, topic, inbox);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.start();
        inbox.awaitExactly(keys);
        consumer.shutdown();
    }

    private static DefaultMQPushConsumer member(Bench bench, String topic, Inbox inbox)
            throws Exception {
        DefaultMQPushConsumer consumer = bench.member(bench.name("group"));
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(PushScenarios.into(inbox));
        return consumer;
    }

    private static String brokerOf(DefaultMQAdminExt admin, String topic) throws Exception {
        return admin.examineTopicRouteInfo(topic).getBrokerDatas().get(0).selectBrokerAddr();
    }
}
