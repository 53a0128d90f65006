package io.apogeemq.admin.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The load of {@code compare-peaks}, for a broker on this machine. Prints lines of a name and a
 * figure.
 *
 * <pre>
 * PORT SECONDS peaks MOST ROUNDS   in each round: finds the peak; offers half, then ten times the peak
 *                                  or MOST, if less
 * PORT SECONDS offer RATE          offers so many messages a second
 * PORT SECONDS read                reads the busy topic as fast as the broker allows
 * </pre>
 *
 * Phases alternate, so that a slow spell of the machine meets all of them. A rate is of all rounds.
 */
public final class PeakLoad {
    /** For the compilers, and to fill what the broker buffers. */
    private static final Duration WARM_UP = Duration.ofSeconds(5);

    private static final Duration SETTLING = Duration.ofSeconds(1);

    /** Longer than a send may wait, so that the broker's queues are in a steady state. */
    private static final Duration OVERLOAD_SETTLING = Duration.ofMillis(2_500);

    private static final Duration MAX_DRAINING = Duration.ofSeconds(6);

    private final InetSocketAddress broker;
    private final Duration time;
    private final Meter failures = new Meter();
    private final LoadThreads threads = new LoadThreads(failures);

    private PeakLoad(int port, Duration time) {
        this.broker = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.time = time;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        PeakLoad load =
                new PeakLoad(
                        Integer.parseInt(args[0]), Duration.ofSeconds(Long.parseLong(args[1])));
        switch (args[2]) {
            case "peaks" -> load.peaks(Double.parseDouble(args[3]), Integer.parseInt(args[4]));
            case "offer" -> load.offer(Double.parseDouble(args[3]));
            case "read" -> load.read();
            default -> throw new IllegalArgumentException("unknown load '" + args[2] + "'");
        }
        if (load.failures.failures() > 0) {
            throw new IOException(load.failures.firstFailure());
        }
    }

    private void peaks(double mostSustainable, int rounds)
            throws IOException, InterruptedException {
        QuietTopic quiet = new QuietTopic(broker, threads);
        BusyTopic busy = new BusyTopic(broker, threads);
        PeakPhase warmUp = new PeakPhase("warmUp", busy, quiet);
        PeakPhase peak = new PeakPhase("peak", busy, quiet);
        PeakPhase usual = new PeakPhase("usual", busy, quiet);
        PeakPhase overload = new PeakPhase("overload", busy, quiet);

        offer(busy, BusyTopic.CLOSED_LOOP, SETTLING);
        warmUp.measure(WARM_UP);
        offer(busy, 10 * Math.min(warmUp.goodput(), mostSustainable), WARM_UP);
        for (int round = 0; round < rounds; round++) {
            offer(busy, BusyTopic.CLOSED_LOOP, SETTLING);
            peak.measure(time);
            double sustainable = Math.min(peak.goodput(), mostSustainable);
            offer(busy, sustainable / 2, SETTLING);
            usual.measure(time);
            offer(busy, sustainable * 10, OVERLOAD_SETTLING);
            overload.measure(time);
        }
        Stream.of(peak, usual, overload).forEach(phase -> phase.report(PeakLoad::print));
    }

    private void offer(double perSecond) throws IOException, InterruptedException {
        BusyTopic busy = new BusyTopic(broker, threads);
        PeakPhase quota = new PeakPhase("quota", busy, new QuietTopic(broker, threads));
        offer(busy, perSecond, OVERLOAD_SETTLING);
        quota.measure(time);
        quota.report(PeakLoad::print);
    }

    /** Changes the load once the earlier one is answered, and lets it settle. */
    private static void offer(BusyTopic busy, double perSecond, Duration settling)
            throws InterruptedException {
        busy.offer(0);
        long start = System.nanoTime();
        while (busy.counts().unanswered() > 0
                && System.nanoTime() - start < MAX_DRAINING.toNanos()) {
            pause(Duration.ofMillis(10));
        }
        busy.offer(perSecond);
        pause(settling);
    }

    private void read() throws InterruptedException {
        Meter read = new Meter();
        for (int queue = 0; queue < BusyTopic.QUEUES; queue++) {
            RawFrames.Template pull = RawFrames.pull(BusyTopic.NAME, "weak", queue, 32, 15_000);
            threads.start(
                    "read", () -> QuietTopic.follow(broker, pull, 0, message -> read.done(1)));
        }
        pause(SETTLING);
        long before = read.total();
        long start = System.nanoTime();
        pause(time);
        print("quota.read", (read.total() - before) * 1e9 / (System.nanoTime() - start));
    }

    private static void pause(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    private static void print(String name, double figure) {
        System.out.printf(Locale.ROOT, "%s %.3f%n", name, figure);
    }
}
