package io.apogeemq.admin.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;

/**
 * Adds up what one load of {@link PeakLoad} achieves in all its rounds.
 *
 * <p>Threads: confined to one thread.
 */
final class PeakPhase {
    private final String name;
    private final BusyTopic busy;
    private final QuietTopic quiet;
    private final List<int[]> quietNumbers = new ArrayList<>(); // of each round
    private double seconds;
    private double generatorCpuSeconds;
    private long sent;
    private long inTime;
    private long late;
    private long refused;

    PeakPhase(String name, BusyTopic busy, QuietTopic quiet) {
        this.name = name;
        this.busy = busy;
        this.quiet = quiet;
    }

    /** Watches the load that is being offered. */
    void measure(Duration time) throws InterruptedException {
        Duration cpuBefore = ownCpu();
        BusyTopic.Counts before = busy.counts();
        int firstQuiet = quiet.sent();
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        BusyTopic.Counts after = busy.counts();
        quietNumbers.add(IntStream.range(firstQuiet, quiet.sent()).toArray());
        generatorCpuSeconds += ownCpu().minus(cpuBefore).toNanos() / 1e9;
        seconds += (after.nanoTime() - before.nanoTime()) / 1e9;
        sent += after.sent() - before.sent();
        inTime += after.inTime() - before.inTime();
        late += after.late() - before.late();
        refused += after.refused() - before.refused();
    }

    double goodput() {
        return inTime / seconds;
    }

    /** Call once, after the last round. */
    void report(ObjDoubleConsumer<String> figures) {
        List<double[]> millis = quietNumbers.stream().map(quiet::sortedMillis).toList();
        double[] p50s = sortedPercentiles(millis, 50);
        double[] p99s = sortedPercentiles(millis, 99);
        figures.accept(name + ".goodput", goodput());
        figures.accept(name + ".offered", sent / seconds);
        figures.accept(name + ".refused", refused / seconds);
        figures.accept(name + ".late", late / seconds);
        figures.accept(name + ".generatorCores", generatorCpuSeconds / seconds);
        figures.accept(name + ".quietMessages", millis.get(0).length);
        // Medians of the rounds: one pause of the machine would decide the p99 of all messages.
        figures.accept(name + ".quietP50", p50s[p50s.length / 2]);
        figures.accept(name + ".quietP99", p99s[p99s.length / 2]);
        figures.accept(name + ".quietWorstP99", p99s[p99s.length - 1]);
    }

    private static double[] sortedPercentiles(List<double[]> rounds, int percent) {
        return rounds.stream().mapToDouble(it -> it[it.length * percent / 100]).sorted().toArray();
    }

    private static Duration ownCpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
