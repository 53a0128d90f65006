package io.apogeemq.e2e.scale;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The load of {@link CopyIT}: a backlog, which it diverts under live traffic while it accounts for every message.
 * Needs the brokers "source" and "target".
 */
final class CopyLoad implements AutoCloseable {
    static final String TOPIC = "orders";
    static final int QUEUES = 4;

    private static final int BODY_BYTES = 128;
    private static final int BATCH = 100;
    private static final int MAX_LIVE = 2_000_000;
    private static final long LIVE_PAUSE_NANOS = 1_000_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String nameServers;
    private final int backlog;
    private final AdminClient admin;
    private final OurClients clients;

    /**
     * What became of the messages of a divert.
     *
     * @param live sent meanwhile
     * @param inBoth processed by both groups: the first had fetched them already
     * @param copiedTwice processed more than once by the second group
     */
    record Account(
            double seconds, int live, long diverted, long missing, long inBoth, long copiedTwice) {}

    /** Sends the backlog. Each body begins with the number of its message. */
    CopyLoad(String nameServers, int backlog) {
        this.nameServers = nameServers;
        this.backlog = backlog;
        this.admin = AdminClient.connect(nameServers);
        this.clients = new OurClients(nameServers);
        await("two brokers", () -> admin.cluster().masters().size() == 2);
        createTopic("source", TOPIC);
        Producer producer = clients.producer();
        for (int first = 0; first < backlog; first += BATCH) {
            producer.send(
                    IntStream.range(first, Math.min(backlog, first + BATCH))
                            .mapToObj(CopyLoad::message)
                            .toList());
        }
        await("the backlog", () -> size(TOPIC) == backlog);
    }

    AdminClient admin() {
        return admin;
    }

    /** Messages a second, from the request until the job is complete. */
    long copyRate(String broker, String topic) {
        createTopic(broker, topic);
        String address = address(broker);
        long began = System.nanoTime();
        admin.copyJobs().start(address, order(topic, CopyOrder.UNLIMITED));
        admin.copyJobs().finish(address, topic);
        await(
                "the copies",
                () -> admin.copyJobs().status(address, topic).orElseThrow().state().hasEnded());
        long rate = backlog * 1_000_000_000L / (System.nanoTime() - began);
        await("as many copies as messages", () -> size(topic) == backlog);
        return rate;
    }

    /** A job with the name of its target topic. */
    static CopyOrder order(String topic, int rate) {
        List<CopyRange> ranges = IntStream.range(0, QUEUES).mapToObj(CopyRange::following).toList();
        return new CopyOrder(topic, "source", TOPIC, topic, false, ranges, rate);
    }

    /** The first group is stuck on its first messages until the backlog is diverted. */
    Account divertUnderTraffic() {
        var byFirst = new AtomicIntegerArray(backlog + MAX_LIVE);
        var bySecond = new AtomicIntegerArray(backlog + MAX_LIVE);
        var isStuck = new CountDownLatch(1);
        var isDiverted = new CountDownLatch(1);
        clients.pushConsumer(
                "billing",
                it ->
                        it.subscribe(TOPIC)
                                .listener(
                                        message -> {
                                            isStuck.countDown();
                                            isDiverted.await();
                                            return count(byFirst, message);
                                        }));
        await("the first group", () -> isStuck.getCount() == 0);
        var sent = new AtomicInteger(backlog);
        var isOver = new AtomicBoolean();
        Producer producer = clients.producer();
        var live =
                CompletableFuture.runAsync(
                        () -> sendUntil(isOver, producer, sent),
                        task -> new Thread(task, "live").start());
        double seconds;
        try {
            seconds = divert();
            isDiverted.countDown();
            clients.pushConsumer(
                    "billing-backlog",
                    it ->
                            it.subscribe("backlog")
                                    .consumeFrom(ConsumeFrom.CONSUME_FROM_LAST_OFFSET)
                                    .listener(message -> count(bySecond, message)));
            await(
                    "the second group",
                    () -> bySecond.get(backlog - 1) + byFirst.get(backlog - 1) > 0);
        } finally {
            isDiverted.countDown();
            isOver.set(true);
            live.join();
        }
        int all = sent.get();
        long diverted = size("backlog");
        LongSupplier missing =
                () ->
                        IntStream.range(0, all)
                                .filter(i -> byFirst.get(i) + bySecond.get(i) == 0)
                                .count();
        holdsSoon(
                () ->
                        missing.getAsLong() == 0
                                && IntStream.range(0, all).mapToLong(bySecond::get).sum()
                                        >= diverted);
        return new Account(
                seconds,
                all - backlog,
                diverted,
                missing.getAsLong(),
                IntStream.range(0, all)
                        .filter(i -> byFirst.get(i) > 0 && bySecond.get(i) > 0)
                        .count(),
                IntStream.range(0, all).filter(i -> bySecond.get(i) > 1).count());
    }

    private double divert() {
        long began = System.nanoTime();
        String words =
                "topicDivert -g billing -t "
                        + TOPIC
                        + " --toTopic backlog --toGroup billing-backlog -q 32";
        CommandLineRun run =
                CommandLineRun.in(Map.of("NAMESRV_ADDR", nameServers), words.split(" "));
        if (run.exitCode() != 0) {
            throw new IllegalStateException(run.toString());
        }
        return (System.nanoTime() - began) / 1e9;
    }

    private void sendUntil(AtomicBoolean isOver, Producer producer, AtomicInteger sent) {
        while (!isOver.get() && sent.get() < backlog + MAX_LIVE) {
            producer.send(message(sent.get()));
            sent.incrementAndGet();
            LockSupport.parkNanos(LIVE_PAUSE_NANOS);
        }
    }

    private static ConsumeResult count(AtomicIntegerArray times, MessageExt message) {
        times.incrementAndGet(number(message));
        return ConsumeResult.SUCCESS;
    }

    private static Message message(int number) {
        return Message.of(TOPIC, ByteBuffer.allocate(BODY_BYTES).putInt(number).array());
    }

    static int number(MessageExt message) {
        return ByteBuffer.wrap(message.body()).getInt();
    }

    void createTopic(String broker, String topic) {
        admin.topics()
                .update(
                        address(broker),
                        TopicConfig.of(topic, QUEUES, QUEUES, QueuePermission.READ_WRITE));
        await("the route of " + topic, () -> admin.topics().findRoute(topic).isPresent());
    }

    private String address(String broker) {
        return admin.cluster().master(broker).address();
    }

    long size(String topic) {
        return admin.topics().stats(topic).offsetTable().values().stream()
                .mapToLong(TopicOffset::maxOffset)
                .sum();
    }

    private static void await(String what, BooleanSupplier condition) {
        if (!holdsSoon(condition)) {
            throw new IllegalStateException("waited in vain for " + what);
        }
    }

    private static boolean holdsSoon(BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(20_000_000);
        }
        return true;
    }

    @Override
    public void close() {
        clients.close();
        admin.close();
    }
}
