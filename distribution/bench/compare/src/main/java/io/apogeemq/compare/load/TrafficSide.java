package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Runs the rounds of {@link Traffic}. A body begins with its number and the time at which it was
 * due. Latencies count from that time, so a server that stalls the senders can't hide the stall.
 */
final class TrafficSide implements Side {
    /** Lets delayed messages fall due at their full rate before the measuring begins. */
    private static final Duration LEAD_IN = Duration.ofSeconds(1);

    /** Apache's consumer may get nothing until its second heartbeat, after 30 s. */
    private static final Duration PATIENCE = Duration.ofSeconds(45);

    /** Senders without a rate wait for the consumers beyond this many missing deliveries. */
    private static final int MAX_MISSING = 5_000;

    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    private final Traffic traffic;
    private final Client client;
    private final Target target;
    private final byte[] template;
    private final Ledger ledger;
    private final AtomicInteger nextNumber = new AtomicInteger();
    private final Recorder answers = new Recorder(3);
    private final Recorder deliveries = new Recorder(3);
    private final ExecutorService senders = Executors.newCachedThreadPool();
    private volatile boolean isSending;

    TrafficSide(Traffic traffic, Client client, Target target) throws Exception {
        this.traffic = traffic;
        this.client = client;
        this.target = target;
        template = new byte[traffic.bodyBytes()];
        new Random(1).nextBytes(template);
        List<String> groups = traffic.contents().groups();
        ledger = new Ledger(groups.size());
        for (String group : groups) {
            int index = groups.indexOf(group);
            client.consume(group, body -> receive(index, ByteBuffer.wrap(body)));
        }
    }

    @Override
    public Sample round(Pace pace) throws Exception {
        int rate = pace == Pace.HURRIED ? Traffic.UNLIMITED : traffic.rate();
        if (traffic.rate() == Traffic.UNLIMITED) {
            FreePages.touchFor(target.round());
        }
        CompletableFuture<Void> sending = startSenders(rate);
        Thread.sleep(LEAD_IN.toMillis());

        // Reading the times of many threads takes a while, so it stays outside of the latencies.
        Supplier<Usage> watch = Usage.watch(target.pids());
        long startNanos = System.nanoTime();
        answers.reset();
        deliveries.reset();
        Thread.sleep(target.round().toMillis());
        Histogram answered = answers.getIntervalHistogram();
        double reached = answered.getTotalCount() * 1e9 / (System.nanoTime() - startNanos);
        Histogram delivered = deliveries.getIntervalHistogram();
        Usage usage = watch.get();
        long behind = ledger.missing() / traffic.contents().groups().size();

        isSending = false;
        sending.join();
        List<String> faults = new ArrayList<>(ledger.settle(PATIENCE));
        Traffic.shortfall(reached, rate).ifPresent(faults::add);
        if (rate != Traffic.UNLIMITED && behind > rate / 2) {
            faults.add("its consumers were " + behind + " messages behind");
        }
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        if (rate == Traffic.UNLIMITED) {
            figures.put(Figure.RATE, reached);
        }
        figures.put(Figure.SERVER_CPU, 1e6 * usage.serverCpu() / usage.seconds() / reached);
        figures.put(Figure.ANSWER_P99, answered.getValueAtPercentile(99) / 1e6);
        figures.put(Figure.DELIVERY_P50, delivered.getValueAtPercentile(50) / 1e6);
        figures.put(Figure.DELIVERY_P99, delivered.getValueAtPercentile(99) / 1e6);
        return new Sample(figures, usage.compilerShare(), faults);
    }

    private CompletableFuture<Void> startSenders(int rate) {
        isSending = true;
        AtomicLong nextDue = new AtomicLong(System.nanoTime());
        Runnable sender =
                () -> {
                    while (isSending) {
                        send(
                                rate == Traffic.UNLIMITED
                                        ? awaitConsumers()
                                        : awaitTime(nextDue.getAndAdd(1_000_000_000L / rate)));
                    }
                };
        return CompletableFuture.allOf(
                Stream.generate(() -> CompletableFuture.runAsync(sender, senders))
                        .limit(traffic.senders())
                        .toArray(CompletableFuture<?>[]::new));
    }

    private long awaitConsumers() {
        while (isSending && ledger.missing() > MAX_MISSING) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return System.nanoTime();
    }

    private static long awaitTime(long dueNanos) {
        while (System.nanoTime() - dueNanos < 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        return dueNanos;
    }

    private void send(long dueNanos) {
        int number = nextNumber.getAndIncrement();
        try {
            client.send(
                    topicOf(number),
                    ByteBuffer.wrap(template.clone()).putInt(number).putLong(dueNanos).array());
            answers.recordValue(System.nanoTime() - dueNanos);
            ledger.acknowledged(number);
        } catch (Exception e) {
            ledger.failed(e);
        }
    }

    private void receive(int group, ByteBuffer body) {
        int number = body.getInt();
        if (topicOf(number).kind() != Topic.Kind.DELAY) {
            deliveries.recordValue(System.nanoTime() - body.getLong());
        }
        ledger.received(group, number);
    }

    private Topic topicOf(int number) {
        List<Topic> topics = traffic.contents().topics();
        return topics.get(number % topics.size());
    }
}
