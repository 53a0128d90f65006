package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Disk;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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

    /** A shorter round would miss the writes that Linux makes after half a minute. */
    private static final Duration LONG_ROUND = Duration.ofMinutes(1);

    private static final Duration WARM_UP = Duration.ofSeconds(10);

    private static final int HEAVY_RATE = 1000;
    private static final double HIGHEST_P99_MILLIS = 50;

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
    private final List<AutoCloseable> consumers = new ArrayList<>();
    private volatile boolean isSending;
    private double hurriedRate;
    private double idleCores = Double.NaN;

    /**
     * What happened while the senders ran.
     *
     * @param lag how the side fell behind its rate
     */
    private record Stretch(
            double reached,
            Usage usage,
            Histogram answers,
            Histogram deliveries,
            List<String> lag,
            List<String> faults) {
        double cpuMicros(double lessCores) {
            return 1e6 * Math.max(0, usage.serverCpu() / usage.seconds() - lessCores) / reached;
        }

        boolean isPrompt() {
            return lag.isEmpty()
                    && Math.max(millis(answers, 99), millis(deliveries, 99)) < HIGHEST_P99_MILLIS;
        }
    }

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
            consumers.add(client.consume(group, body -> receive(index, ByteBuffer.wrap(body))));
        }
    }

    @Override
    public Sample round(Pace pace) throws Exception {
        // The SDK sends too little for fresh pages to matter.
        boolean writesMuch = traffic.rate() == Traffic.UNLIMITED && target.library() != Library.SDK;
        if (writesMuch && pace == Pace.REGULAR) {
            FreePages.touchFor(target.round());
        }
        return switch (pace) {
            case HURRIED, OVERLOAD ->
                    regular(Traffic.UNLIMITED, isLong() ? WARM_UP : target.round());
            case COLD -> firstMinute();
            case HIGHEST -> highest();
            case IDLE -> idle();
            case HEAVY -> heavy();
            case REGULAR -> isLong() ? withWrites() : regular(traffic.rate(), target.round());
        };
    }

    @Override
    public void disconnect() throws Exception {
        senders.shutdown();
        for (AutoCloseable consumer : consumers) {
            consumer.close();
        }
        client.close();
    }

    private boolean isLong() {
        return target.round().compareTo(LONG_ROUND) >= 0;
    }

    private Sample withWrites() throws Exception {
        Disk disk = Disk.of(Path.of(""));
        Disk.Written before = disk.written();
        int first = nextNumber.get();
        Sample sample = regular(traffic.rate(), target.round());
        Disk.Written written = disk.written().since(before);
        double messages = nextNumber.get() - first;
        Map<Figure, Double> figures = new EnumMap<>(sample.figures());
        figures.put(
                Figure.WRITES,
                (double) written.writes() / target.round().plus(LEAD_IN).toSeconds());
        figures.put(Figure.WRITTEN_BYTES, written.bytes() / messages / 1000);
        return new Sample(figures, sample.compilerShare(), sample.faults());
    }

    private Sample regular(int rate, Duration length) throws Exception {
        Stretch stretch = run(rate, length);
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        if (rate == Traffic.UNLIMITED) {
            hurriedRate = stretch.reached();
            figures.put(Figure.RATE, hurriedRate);
        }
        figures.put(Figure.SERVER_CPU, stretch.cpuMicros(0));
        if (!Double.isNaN(idleCores)) {
            figures.put(Figure.NET_CPU, stretch.cpuMicros(idleCores));
        }
        figures.put(Figure.ANSWER_P99, millis(stretch.answers(), 99));
        figures.put(Figure.DELIVERY_P50, millis(stretch.deliveries(), 50));
        figures.put(Figure.DELIVERY_P99, millis(stretch.deliveries(), 99));
        return new Sample(
                figures,
                stretch.usage().compilerShare(),
                Stream.concat(stretch.faults().stream(), stretch.lag().stream()).toList());
    }

    /** A side may fall behind here. Its figures show that, and those of the other rounds hold. */
    private Sample heavy() throws Exception {
        Stretch stretch = run(HEAVY_RATE, target.round());
        return new Sample(
                Map.of(
                        Figure.HEAVY_RATE, stretch.reached(),
                        Figure.HEAVY_SERVER_CPU, stretch.cpuMicros(0),
                        Figure.HEAVY_NET_CPU, stretch.cpuMicros(idleCores),
                        Figure.HEAVY_DELIVERY_P99, millis(stretch.deliveries(), 99)),
                stretch.usage().compilerShare(),
                stretch.faults());
    }

    private Sample firstMinute() throws Exception {
        Duration minute = Duration.ofMinutes(1);
        Stretch stretch = run(Traffic.UNLIMITED, minute);
        return new Sample(
                Map.of(
                        Figure.FIRST_MINUTE,
                        stretch.reached() * minute.toSeconds(),
                        Figure.ANSWER_P99,
                        millis(stretch.answers(), 99)),
                stretch.usage().compilerShare(),
                stretch.faults());
    }

    private Sample idle() throws Exception {
        Sample sample = Idle.measure(target);
        idleCores = sample.figures().get(Figure.IDLE_CPU) / 100;
        return sample;
    }

    private Sample highest() throws Exception {
        List<Stretch> trials = new ArrayList<>();
        double highest =
                RateSearch.highest(
                        hurriedRate,
                        rate -> {
                            Stretch trial = run(rate, target.round().dividedBy(2));
                            System.err.printf(
                                    "trial at %d a second: p99 %.1f ms %s%n",
                                    rate, millis(trial.deliveries(), 99), trial.lag());
                            trials.add(trial);
                            return trial.isPrompt();
                        });
        return new Sample(
                Map.of(Figure.HIGHEST_RATE, highest),
                trials.stream().map(Stretch::usage).reduce(Usage.NONE, Usage::plus).compilerShare(),
                trials.stream().flatMap(trial -> trial.faults().stream()).toList());
    }

    private static double millis(Histogram nanos, int percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    private Stretch run(int rate, Duration length) throws Exception {
        CompletableFuture<Void> sending = startSenders(rate);
        Thread.sleep(LEAD_IN.toMillis());

        // Reading the times of many threads takes a while, so it stays outside of the latencies.
        Supplier<Usage> watch = Usage.watch(target.pids());
        long startNanos = System.nanoTime();
        answers.reset();
        deliveries.reset();
        Thread.sleep(length.toMillis());
        Histogram answered = answers.getIntervalHistogram();
        double reached = answered.getTotalCount() * 1e9 / (System.nanoTime() - startNanos);
        Histogram delivered = deliveries.getIntervalHistogram();
        Usage usage = watch.get();
        long behind = ledger.missing() / traffic.contents().groups().size();

        isSending = false;
        sending.join();
        List<String> lag = new ArrayList<>();
        Traffic.shortfall(reached, rate).ifPresent(lag::add);
        if (rate != Traffic.UNLIMITED && behind > rate / 2) {
            lag.add("its consumers were " + behind + " messages behind");
        }
        return new Stretch(reached, usage, answered, delivered, lag, ledger.settle(PATIENCE));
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

    static long awaitTime(long dueNanos) {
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
