package io.apogeemq.admin.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@code bin/compare-peaks}, for a broker on this machine. Prints lines of a name and a
 * figure.
 *
 * <pre>
 * PORT SECONDS peaks MOST   finds the peak; offers half, then ten times the peak or MOST, if less
 * PORT SECONDS offer RATE   offers so many messages a second
 * PORT SECONDS read         reads the busy topic as fast as the broker allows
 * </pre>
 */
public final class PeakLoad {
    /** Longer than a send may wait, so that the broker's queues are in a steady state. */
    private static final Duration SETTLING = Duration.ofSeconds(4);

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
            case "peaks" -> load.peaks(Double.parseDouble(args[3]));
            case "offer" -> load.offer(Double.parseDouble(args[3]));
            case "read" -> load.read();
            default -> throw new IllegalArgumentException("unknown load '" + args[2] + "'");
        }
        if (load.failures.failures() > 0) {
            throw new IOException(load.failures.firstFailure());
        }
    }

    private void peaks(double mostSustainable) throws IOException, InterruptedException {
        QuietTopic quiet = new QuietTopic(broker, threads);
        BusyTopic busy = new BusyTopic(broker, threads);
        busy.offer(BusyTopic.CLOSED_LOOP);
        pause(time); // for the compilers, and to fill what the broker buffers
        double sustainable = Math.min(measure("peak", busy, quiet), mostSustainable);
        busy.offer(sustainable / 2);
        measure("usual", busy, quiet);
        busy.offer(sustainable * 10);
        measure("overload", busy, quiet);
    }

    private void offer(double perSecond) throws IOException, InterruptedException {
        QuietTopic quiet = new QuietTopic(broker, threads);
        BusyTopic busy = new BusyTopic(broker, threads);
        busy.offer(perSecond);
        measure("quota", busy, quiet);
    }

    /** Returns the goodput. */
    private double measure(String phase, BusyTopic busy, QuietTopic quiet)
            throws InterruptedException {
        pause(SETTLING);
        BusyTopic.Counts before = busy.counts();
        int firstQuiet = quiet.sent();
        pause(time);
        BusyTopic.Counts after = busy.counts();
        int endQuiet = quiet.sent();
        double seconds = (after.nanoTime() - before.nanoTime()) / 1e9;
        double goodput = (after.inTime() - before.inTime()) / seconds;
        print(phase + ".goodput", goodput);
        print(phase + ".offered", (after.sent() - before.sent()) / seconds);
        print(phase + ".refused", (after.refused() - before.refused()) / seconds);
        print(phase + ".late", (after.late() - before.late()) / seconds);
        print(phase + ".quietP99", quiet.p99Millis(firstQuiet, endQuiet));
        return goodput;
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
