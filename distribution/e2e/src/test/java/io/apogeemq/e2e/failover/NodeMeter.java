package io.apogeemq.e2e.failover;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures what some processes spend from now on, by Linux's counts. Confined to the test's thread, but for its samples. */
final class NodeMeter implements AutoCloseable {
    private final List<Long> pids;
    private final Map<Path, Long> nanosOfThreads = new HashMap<>(); // guarded by this
    private long adminNanos; // the same
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private final long startNanos = System.nanoTime();
    private final double startCpuSeconds;
    private final long startBytes;

    /** @param adminSeconds CPU time of the threads that serve tools */
    record Cost(double seconds, double cpuSeconds, double adminSeconds, double writtenMib) {}

    NodeMeter(List<Long> pids) {
        this.pids = pids;
        startCpuSeconds = cpuSeconds();
        startBytes = sum(pids, "io", "write_bytes");
        sample();
        adminNanos = 0;
        // Idle threads end, and take their counts with them.
        sampler.scheduleWithFixedDelay(this::sample, 1, 1, TimeUnit.SECONDS);
    }

    synchronized Cost cost() {
        sample();
        return new Cost(
                (System.nanoTime() - startNanos) / 1e9,
                cpuSeconds() - startCpuSeconds,
                adminNanos / 1e9,
                (sum(pids, "io", "write_bytes") - startBytes) / 0x1p20);
    }

    private double cpuSeconds() {
        return pids.stream()
                        .map(
                                it ->
                                        ProcessHandle.of(it)
                                                .orElseThrow()
                                                .info()
                                                .totalCpuDuration()
                                                .orElseThrow())
                        .mapToLong(Duration::toMillis)
                        .sum()
                / 1e3;
    }

    /** Adds up one line of a file in {@code /proc}. */
    static long sum(List<Long> pids, String file, String name) {
        return pids.stream()
                .map(it -> read(Path.of("/proc/" + it, file)).orElseThrow())
                .mapToLong(
                        it ->
                                Long.parseLong(
                                        it.replaceAll("(?s).*\n" + name + ":\\s*(\\d+).*", "$1")))
                .sum();
    }

    private synchronized void sample() {
        for (long pid : pids) {
            for (File thread : new File("/proc/" + pid + "/task").listFiles()) {
                read(thread.toPath().resolve("schedstat"))
                        .ifPresent(
                                it -> note(thread.toPath(), Long.parseLong(it.split(" ", 2)[0])));
            }
        }
    }

    private void note(Path thread, long nanos) {
        long more = nanos - nanosOfThreads.getOrDefault(thread, 0L);
        if (more > 0) {
            nanosOfThreads.put(thread, nanos);
            if (read(thread.resolve("comm")).orElse("").contains("admin")) {
                adminNanos += more;
            }
        }
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty(); // the thread has ended
        }
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
