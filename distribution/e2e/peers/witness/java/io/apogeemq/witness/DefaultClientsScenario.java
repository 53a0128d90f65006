package io.apogeemq.witness;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Every kind of producer and consumer, with the client's default timeouts and intervals. The topic
 * {@code spread} must be on all replica sets, {@code single} on one, and the group {@code pop} must pop.
 *
 * <pre>
 * standard in   audit        ends; the brokers must have all that was acknowledged, except transactions
 *               drain        ends; they must have those too, and every group must get all
 *               other word   notes the pauses and failures since the last one, followed by the word
 * </pre>
 *
 * A sender's pause is the time between two acknowledgements. A consumer's is the age of a message
 * when it first arrives, so a single queue that stands still shows.
 */
@SuppressWarnings("deprecation") // the only way to pull at an offset
final class DefaultClientsScenario {
    private static final String SPREAD = "spread";
    private static final String SINGLE = "single";
    private static final int SENDERS = 6;
    private static final int SEND_EVERY_MILLIS = 50;
    private static final int SEND_BACK_ONE_IN = 50;

    private final Bench bench;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(SENDERS);
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<Meter> senders = new ArrayList<>();
    private final List<Meter> groups = new ArrayList<>();
    private Meter oneWay;
    private Meter transactional;
    private Meter single;

    private interface Send {
        void run(Message message, Meter meter) throws Exception;
    }

    private DefaultClientsScenario(Bench bench) {
        this.bench = bench;
    }

    static String run(Bench bench) throws Exception {
        return new DefaultClientsScenario(bench).run();
    }

    private String run() throws Exception {
        startConsumers();
        startSenders();
        Expect.soon(() -> senders.stream().noneMatch(it -> it.keys.isEmpty()), this::report);
        String word = bench.nextLine();
        for (; !List.of("audit", "drain", "").contains(word); word = bench.nextLine()) {
            Meter sync = senders.get(0);
            int enough = sync.keys.size() + 10;
            Expect.soon(() -> sync.keys.size() >= enough, this::report);
            bench.note(report() + " " + word);
        }
        threads.shutdown();
        Expect.isTrue(threads.awaitTermination(1, TimeUnit.MINUTES), "a send hangs");
        boolean drains = word.equals("drain");
        DefaultMQPullConsumer reader = bench.pullConsumer("reader");
        return Expect.success(() -> audit(reader, drains));
    }

    private String report() {
        return Stream.concat(senders.stream().map(Meter::endPause), groups.stream())
                .map(Meter::report)
                .collect(Collectors.joining(" "));
    }

    private void startSenders() throws Exception {
        var producer = new TransactionMQProducer("producers", bench.user().hook());
        producer.setNamesrvAddr(bench.nameServers());
        producer.setTransactionListener(new Committing());
        producer.start();
        var turn = new AtomicInteger();
        repeat("sync", SPREAD, (message, meter) -> meter.sent(message, producer.send(message)));
        single =
                repeat(
                        "oneSet",
                        SINGLE,
                        (message, meter) -> meter.sent(message, producer.send(message)));
        repeat(
                "selector",
                SPREAD,
                (message, meter) -> {
                    // As an application that keeps an order, it stays with a queue until that has
                    // the message.
                    meter.sent(
                            message,
                            producer.send(
                                    message,
                                    (queues, same, none) -> queues.get(turn.get() % queues.size()),
                                    null));
                    turn.incrementAndGet();
                });
        repeat(
                "async",
                SPREAD,
                (message, meter) -> producer.send(message, new Callback(message, meter)));
        transactional =
                repeat(
                        "transactional",
                        SPREAD,
                        (message, meter) ->
                                meter.sent(
                                        message, producer.sendMessageInTransaction(message, null)));
        oneWay =
                repeat(
                        "oneWay",
                        SPREAD,
                        (message, meter) -> {
                            producer.sendOneway(message);
                            meter.succeeded(message);
                        });
    }

    private Meter repeat(String name, String topic, Send send) {
        var meter = new Meter(name);
        senders.add(meter);
        Runnable step =
                () -> {
                    try {
                        send.run(
                                new Message(
                                        topic, "", "" + numbers.incrementAndGet(), new byte[100]),
                                meter);
                    } catch (Exception e) {
                        meter.failed(e);
                    }
                };
        threads.scheduleWithFixedDelay(step, 0, SEND_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return meter;
    }

    private void startConsumers() throws Exception {
        for (String group : List.of("pull", "orderly", "pop", "sendBack")) {
            var meter = new Meter(group);
            groups.add(meter);
            var consumer =
                    new DefaultMQPushConsumer(
                            group, bench.user().hook(), new AllocateMessageQueueAveragely());
            consumer.setNamesrvAddr(bench.nameServers());
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(SPREAD, "*");
            if (group.equals("pop")) { // the client of 4.9 lacks the method
                consumer.getClass()
                        .getMethod("setClientRebalance", boolean.class)
                        .invoke(consumer, false);
            }
            listen(consumer, meter);
            consumer.start();
        }
    }

    private static void listen(DefaultMQPushConsumer consumer, Meter meter) {
        if (meter.name.equals("orderly")) {
            consumer.registerMessageListener(
                    (MessageListenerOrderly)
                            (messages, context) -> {
                                messages.forEach(meter::received);
                                return ConsumeOrderlyStatus.SUCCESS;
                            });
            return;
        }
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            MessageExt message = messages.get(0);
                            if (meter.name.equals("sendBack")
                                    && message.getReconsumeTimes() == 0
                                    && Integer.parseInt(message.getKeys()) % SEND_BACK_ONE_IN
                                            == 0) {
                                context.setDelayLevelWhenNextConsume(1);
                                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                            }
                            meter.received(message);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
    }

    private String audit(DefaultMQPullConsumer reader, boolean drains) throws Exception {
        Set<String> spread = stored(reader, SPREAD);
        for (Meter sender : senders) {
            if (sender != oneWay && (drains || sender != transactional)) {
                Set<String> stored = sender == single ? stored(reader, SINGLE) : spread;
                Expect.equal(List.of(), missing(sender.keys, stored), "lost of " + sender.name);
            }
        }
        for (Meter group : drains ? groups : List.<Meter>of()) {
            Expect.equal(List.of(), missing(spread, group.keys), "skipped by " + group.name);
        }
        return "stored=%d oneWay=%d oneWayMissing=%d"
                .formatted(spread.size(), oneWay.keys.size(), missing(oneWay.keys, spread).size());
    }

    private static List<String> missing(Set<String> expected, Set<String> found) {
        return expected.stream().filter(it -> !found.contains(it)).toList();
    }

    private static Set<String> stored(DefaultMQPullConsumer reader, String topic) throws Exception {
        Set<String> keys = new HashSet<>();
        for (MessageQueue queue : reader.fetchSubscribeMessageQueues(topic)) {
            PullResult pulled = reader.pull(queue, "*", 0, 1000);
            while (pulled.getPullStatus() == PullStatus.FOUND) {
                pulled.getMsgFoundList().forEach(it -> keys.add(it.getKeys()));
                pulled = reader.pull(queue, "*", pulled.getNextBeginOffset(), 1000);
            }
        }
        return keys;
    }

    /** What one kind of client has sent or received. */
    private static final class Meter {
        private final String name;
        private final Set<String> keys = ConcurrentHashMap.newKeySet();
        private long lastMillis = System.currentTimeMillis();
        private long pauseMillis;
        private int failures;

        Meter(String name) {
            this.name = name;
        }

        void sent(Message message, SendResult result) {
            if (result.getSendStatus() == SendStatus.SEND_OK) {
                succeeded(message);
            } else {
                failed(result.getSendStatus());
            }
        }

        synchronized void succeeded(Message message) {
            keys.add(message.getKeys());
            endPause();
            lastMillis = System.currentTimeMillis();
        }

        synchronized void failed(Object why) {
            if (failures++ == 0) {
                System.err.println(Instant.now() + " " + name + ": " + why);
            }
        }

        /** A lost commit delays a transaction until its check, which is not the consumer's pause. */
        synchronized void received(MessageExt message) {
            if (keys.add(message.getKeys()) && message.getProperty("PGROUP") == null) {
                pauseMillis =
                        Math.max(
                                pauseMillis,
                                System.currentTimeMillis() - message.getBornTimestamp());
            }
        }

        synchronized Meter endPause() {
            pauseMillis = Math.max(pauseMillis, System.currentTimeMillis() - lastMillis);
            return this;
        }

        synchronized String report() {
            String text = name + "=" + pauseMillis + "/" + failures;
            pauseMillis = 0;
            failures = 0;
            return text;
        }
    }

    private record Callback(Message message, Meter meter) implements SendCallback {
        @Override
        public void onSuccess(SendResult result) {
            meter.sent(message, result);
        }

        @Override
        public void onException(Throwable cause) {
            meter.failed(cause);
        }
    }

    private static final class Committing implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }
}
