package io.apogeemq.admin.cli.bench;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Says when a warm-up is over: after its time, or earlier when the JIT compilers of some processes
 * have gone quiet. It takes its whole time if the threads of one of them can't be seen.
 *
 * <p>Threads: confined to one.
 */
final class WarmUp {
    private static final long LOOK_NANOS = Duration.ofSeconds(2).toNanos();

    /** Compilers are quiet if they had work for less than this share of the last look. */
    private static final double QUIET_SHARE = 0.05;

    private final List<Supplier<CpuReading>> processes;
    private final LongSupplier nanoTime;
    private final long endNanos;
    private List<CpuReading> readings;
    private long readNanos;

    /**
     * Begins now.
     *
     * @param processes whose compilers are awaited; none: the warm-up takes its whole time
     */
    WarmUp(Duration time, List<Supplier<CpuReading>> processes, LongSupplier nanoTime) {
        this.processes = processes;
        this.nanoTime = nanoTime;
        this.readings = read();
        this.readNanos = nanoTime.getAsLong();
        this.endNanos = readNanos + time.toNanos();
    }

    Duration left() {
        return Duration.ofNanos(Math.max(0, endNanos - nanoTime.getAsLong()));
    }

    boolean isOver() {
        return left().isZero() || areCompilersQuiet();
    }

    private boolean areCompilersQuiet() {
        long lookNanos = nanoTime.getAsLong() - readNanos;
        if (processes.isEmpty() || lookNanos < LOOK_NANOS) {
            return false;
        }
        List<CpuReading> before = readings;
        readings = read();
        readNanos += lookNanos;
        for (int i = 0; i < readings.size(); i++) {
            CpuReading now = readings.get(i);
            if (now.threads().isEmpty()
                    || now.compilerBusySecondsSince(before.get(i))
                            > QUIET_SHARE * lookNanos / 1e9) {
                return false;
            }
        }
        return true;
    }

    private List<CpuReading> read() {
        return processes.stream().map(Supplier::get).toList();
    }
}
