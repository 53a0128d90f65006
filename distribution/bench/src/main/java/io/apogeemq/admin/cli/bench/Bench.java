package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.bench.BenchOptions.Load;
import io.apogeemq.admin.cli.bench.BenchReport.CpuSeconds;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a load: warms up, measures, reports.
 *
 * <p>Threads: one; each load has its own.
 */
final class Bench {
    /** Messages per request of those that a drain stores first. */
    static final int STORED_AT_ONCE = 32;

    private static final long PROGRESS_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(5).toNanos();

    private final BenchOptions options;
    private final Consumer<String> progress;
    private final Consumer<String> warnings;
    private final ProcessCpu own = ProcessCpu.of(ProcessHandle.current().pid());

    Bench(BenchOptions options, Consumer<String> progress, Consumer<String> warnings) {
        this.options = options;
        this.progress = progress;
        this.warnings = warnings;
    }

    /** @param cluster asked for unless the load needs no broker */
    BenchReport run(Supplier<AdminClient> cluster) throws IOException {
        if (options.load() == Load.DISK) {
            return disk();
        }
        BenchTarget target = new BenchTarget(options, cluster.get(), warnings);
        try (BenchTopics topics = new BenchTopics(options, target, warnings)) {
            if (options.load() == Load.TOPICS) {
                return create(topics, target.processes());
            }
            topics.createAll();
            target.keepWritable(topics.names().get(0));
            progress.accept("loading " + String.join(", ", target.brokerNames()));
            ProcessCpu broker = target.processes();
            return switch (options.load()) {
                case DRAIN -> drain(target, broker);
                case DELAYED -> delayed(target, broker);
                case TIMED, BURST -> timed(target, broker);
                default -> measure(target, topics.names(), broker);
            };
        }
    }

    /** Creates topics until all exist or the time is over. There is no warm-up: it would add topics. */
    private BenchReport create(BenchTopics topics, ProcessCpu broker) {
        Meter meter = new Meter();
        Ticker ticker = new Ticker(meter);
        Readings before = read(broker);
        long end = System.nanoTime() + options.duration().toNanos();
        meter.start();
        Pacer pacer = new Pacer(options.ratePerSecond());
        while (!topics.areCreated() && System.nanoTime() - end < 0) {
            long since = pacer.awaitTurn();
            topics.createNext();
            meter.done(1);
            meter.latency(System.nanoTime() - since);
            ticker.show("creating");
        }
        meter.stop();
        return report(meter, broker, before);
    }

    /** Measures a load for a fixed time. */
    private BenchReport measure(BenchTarget target, List<String> topics, ProcessCpu broker)
            throws IOException {
        Meter meter = new Meter();
        Meter sends = new Meter(); // of a load whose consumer measures
        List<LoadRun> runs = loads(target, topics, meter, sends);
        try {
            for (LoadRun run : runs) {
                run.start();
            }
            warmUp(target, broker, meter, runs);
            OptionalLong forcesBefore = target.forces();
            meter.start();
            Readings before = read(broker); // after the meter, as at the end: the delays cancel out
            watch(new Ticker(meter), options.duration(), runs);
            meter.stop();
            BenchReport report = report(meter, broker, before);
            if (sends.failures() > 0) {
                warnings.accept(
                        sends.failures() + " sends failed; the first: " + sends.firstFailure());
            }
            OptionalLong forces = target.forces();
            return forces.isPresent() && forcesBefore.isPresent()
                    ? report.withForces(forces.getAsLong() - forcesBefore.getAsLong())
                    : report;
        } finally {
            for (LoadRun run : runs) {
                run.close();
            }
        }
    }

    /**
     * Also sends the broker the requests made when measuring starts; otherwise their first use
     * would trigger JIT compilation during the measurement.
     */
    private void warmUp(BenchTarget target, ProcessCpu broker, Meter meter, List<LoadRun> runs)
            throws IOException {
        Ticker ticker = new Ticker(meter);
        WarmUp warmUp = beginWarmUp(broker);
        while (!warmUp.isOver()) {
            long nanos = Math.min(warmUp.left().toNanos(), PROGRESS_NANOS);
            watch(ticker, Duration.ofNanos(nanos), runs);
            target.forces();
            if (runs.stream().anyMatch(LoadRun::isFinished)) {
                return; // a client has failed
            }
        }
    }

    private WarmUp beginWarmUp(ProcessCpu broker) {
        return new WarmUp(
                options.warmUp(),
                options.warmsUpUntilCompiled() ? List.of(broker::read, own::read) : List.of(),
                System::nanoTime);
    }

    private BenchReport disk() throws IOException {
        Meter meter = new Meter();
        try (LoadRun forces =
                new DiskForces(
                        options.directory(), options.bodyBytes(), options.ratePerSecond(), meter)) {
            forces.start();
            watch(new Ticker(meter), options.warmUp(), List.of(forces));
            meter.start();
            watch(new Ticker(meter), options.duration(), List.of(forces));
            meter.stop();
        }
        return reportOf(options, meter, CpuSeconds.UNKNOWN, -1);
    }

    private List<LoadRun> loads(BenchTarget target, List<String> topics, Meter meter, Meter sends) {
        if (options.load() != Load.E2E) {
            return List.of(producer(target, topics, meter));
        }
        LoadRun consumer = consumer(target, meter, target.maxOffsets(), Long.MAX_VALUE, 0);
        return List.of(consumer, producer(target, topics, sends));
    }

    private LoadRun producer(BenchTarget target, List<String> topics, Meter meter) {
        if (options.load() == Load.TRANSACTION) {
            return new ClientTransactions(options, meter);
        }
        return isRaw()
                ? new RawProduce(options, target.brokers(), meter, topics)
                : new ClientProduce(options, meter);
    }

    private boolean isRaw() {
        return options.way() == BenchOptions.Way.RAW;
    }

    /** Stores messages, then measures how fast they can be consumed. */
    private BenchReport drain(BenchTarget target, ProcessCpu broker) throws IOException {
        long[][] from = target.maxOffsets();
        Meter stored = new Meter();
        long requests = (options.messages() + STORED_AT_ONCE - 1) / STORED_AT_ONCE;
        send(target, stored, requests, null, "storing");
        if (stored.failures() > 0) {
            throw new CommandFailed("can't store the messages to drain: " + stored.firstFailure());
        }
        awaitVisible(target, from, stored.total());
        warmUpDrains(target, broker, from, stored.total());
        Meter meter = new Meter();
        Readings before = read(broker);
        try (LoadRun drain =
                consumer(target, meter, from, stored.total(), options.ratePerSecond())) {
            meter.start();
            drain.start();
            await(drain, meter, "draining");
            meter.stop();
        }
        if (meter.total() < stored.total()) {
            meter.failed("only " + meter.total() + " of " + stored.total() + " messages were read");
        }
        return report(meter, broker, before);
    }

    /** Sends delayed messages and waits until all are delivered; first once for the warm-up. */
    private BenchReport delayed(BenchTarget target, ProcessCpu broker) throws IOException {
        sendAndAwaitDelivery(target, new Meter());
        Meter meter = new Meter();
        Readings before = read(broker);
        meter.start();
        sendAndAwaitDelivery(target, meter);
        meter.stop();
        return report(meter, broker, before);
    }

    /** Sends messages with a delivery time, and measures how late a consumer gets them. */
    private BenchReport timed(BenchTarget target, ProcessCpu broker) throws IOException {
        Meter meter = new Meter();
        Readings before = read(broker);
        try (LoadRun consumer = consumer(target, meter, target.maxOffsets(), Long.MAX_VALUE, 0)) {
            consumer.start();
            DueTimes dueTimes = new DueTimes(options);
            long messages = (long) options.ratePerSecond() * options.duration().toSeconds();
            Meter sent = new Meter();
            send(target, sent, messages, dueTimes, "sending");
            if (sent.failures() > 0 || System.currentTimeMillis() >= dueTimes.firstMillis()) {
                throw new CommandFailed(
                        "only "
                                + sent.total()
                                + " messages were stored before the first was due; lower --rate "
                                + sent.firstFailure());
            }
            meter.start();
            Ticker ticker = new Ticker(meter);
            long end = System.nanoTime() + 2 * options.duration().toNanos() + PATIENCE_NANOS;
            while (meter.total() < messages && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(POLL_NANOS);
                ticker.show("delivering");
            }
            meter.stop();
        }
        return report(meter, broker, before);
    }

    private void sendAndAwaitDelivery(BenchTarget target, Meter meter) throws IOException {
        long[][] before = target.maxOffsets();
        send(target, meter, options.messages(), null, "sending");
        awaitVisible(target, before, meter.total());
    }

    /** @param dueTimes null if the messages have none */
    private void send(
            BenchTarget target, Meter meter, long requests, DueTimes dueTimes, String what)
            throws IOException {
        List<String> topics = List.of(options.topic());
        try (var sends =
                new RawProduce(options, target.brokers(), meter, topics, requests, dueTimes)) {
            sends.start();
            await(sends, meter, what);
        }
    }

    /** Drains the same messages repeatedly during the warm-up, without measuring. */
    private void warmUpDrains(BenchTarget target, ProcessCpu broker, long[][] from, long messages)
            throws IOException {
        WarmUp warmUp = beginWarmUp(broker);
        while (!warmUp.isOver()) {
            Meter unmeasured = new Meter();
            try (LoadRun drain = consumer(target, unmeasured, from, messages, 0)) {
                drain.start();
                await(drain, unmeasured, "warming up");
            }
        }
    }

    private LoadRun consumer(
            BenchTarget target, Meter meter, long[][] from, long messages, double ratePerSecond) {
        Pacer pacer = new Pacer(ratePerSecond);
        return isRaw()
                ? new RawConsume(options, target.brokers(), meter, pacer, from)
                : new ClientConsume(options, target.brokerNames(), meter, pacer, from, messages);
    }

    /** Some brokers make messages visible long after acknowledging them. */
    private void awaitVisible(BenchTarget target, long[][] before, long stored) {
        long end = System.nanoTime() + options.duration().toNanos();
        while (sum(target.maxOffsets()) - sum(before) < stored) {
            if (System.nanoTime() - end > 0) {
                throw new CommandFailed(
                        stored
                                + " messages were stored but have not become visible; raise --seconds");
            }
            LockSupport.parkNanos(PROGRESS_NANOS / 10);
        }
    }

    private static long sum(long[][] offsets) {
        return Arrays.stream(offsets).flatMapToLong(Arrays::stream).sum();
    }

    private static BenchReport reportOf(
            BenchOptions options, Meter meter, CpuSeconds cpu, long anonymousBytes) {
        return new BenchReport(
                options,
                meter.messages(),
                meter.seconds(),
                meter.failures(),
                meter.firstFailure(),
                cpu,
                anonymousBytes,
                OptionalLong.empty(),
                meter.latencies());
    }

    private BenchReport report(Meter meter, ProcessCpu broker, Readings before) {
        Readings now = read(broker);
        CpuSeconds used =
                new CpuSeconds(
                        now.broker().secondsSince(before.broker()),
                        now.broker().compilerSecondsSince(before.broker()),
                        now.client().secondsSince(before.client()));
        return reportOf(options, meter, used, broker.anonymousBytes().orElse(-1));
    }

    private Readings read(ProcessCpu broker) {
        return new Readings(broker.read(), isRaw() ? CpuReading.UNKNOWN : own.read());
    }

    /** Of both sides; the client's is unknown if there is no client library to measure. */
    private record Readings(CpuReading broker, CpuReading client) {}

    private void watch(Ticker ticker, Duration time, List<LoadRun> runs) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0 && runs.stream().noneMatch(LoadRun::isFinished)) {
            LockSupport.parkNanos(Math.min(POLL_NANOS, Math.max(1, end - System.nanoTime())));
            ticker.show(options.load().name().toLowerCase(Locale.ROOT));
        }
    }

    private void await(LoadRun run, Meter meter, String what) {
        long end = System.nanoTime() + options.duration().toNanos();
        Ticker ticker = new Ticker(meter);
        while (!run.isFinished()) {
            if (System.nanoTime() - end > 0) {
                throw new CommandFailed(
                        what
                                + " took longer than "
                                + options.duration().toSeconds()
                                + " s with "
                                + meter.total()
                                + " messages done; raise --seconds");
            }
            LockSupport.parkNanos(POLL_NANOS / 5);
            ticker.show(what);
        }
    }

    /** Prints a progress line every second. */
    private final class Ticker {
        private final Meter meter;
        private long shownNanos = System.nanoTime();
        private long shownTotal;

        Ticker(Meter meter) {
            this.meter = meter;
            this.shownTotal = meter.total();
        }

        void show(String what) {
            long now = System.nanoTime();
            if (now - shownNanos < PROGRESS_NANOS) {
                return;
            }
            long total = meter.total();
            progress.accept(
                    String.format(
                            Locale.ROOT,
                            "%s %,d/s  total %,d  failures %,d",
                            what,
                            (long) ((total - shownTotal) * 1e9 / (now - shownNanos)),
                            total,
                            meter.failures()));
            shownNanos = now;
            shownTotal = total;
        }
    }
}
