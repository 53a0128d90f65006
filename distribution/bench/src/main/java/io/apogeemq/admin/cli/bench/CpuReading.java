package io.apogeemq.admin.cli.bench;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The CPU time that a process and each of its threads have used up to a moment.
 *
 * @param tickSeconds of the process, with its ended threads; user and system time are each rounded
 *     down to 10 ms. NaN if unknown
 * @param threads those that are alive, by their id; empty if the kernel does not tell
 */
public record CpuReading(double tickSeconds, Map<String, ThreadTime> threads) {
    static final CpuReading UNKNOWN = new CpuReading(Double.NaN, Map.of());

    private static final double TICK_ERROR_SECONDS = 0.02;

    /**
     * @param isCompiler whether the thread belongs to a JIT compiler
     * @param runNanos on a processor
     * @param waitNanos ready to run, while others had the processors
     */
    record ThreadTime(boolean isCompiler, long runNanos, long waitNanos) {}

    /** Of two processes together. The ids of threads are unique on a machine. */
    CpuReading plus(CpuReading other) {
        Map<String, ThreadTime> all = new HashMap<>(threads);
        all.putAll(other.threads);
        return new CpuReading(tickSeconds + other.tickSeconds, all);
    }

    /**
     * The CPU time since an earlier reading; NaN if unknown. Exact unless threads have ended
     * meanwhile, and then at most 40 ms too low.
     */
    public double secondsSince(CpuReading before) {
        double byTicks = tickSeconds - before.tickSeconds;
        if (threads.isEmpty()) {
            return byTicks;
        }
        return Math.max(since(before, ThreadTime::runNanos), byTicks - TICK_ERROR_SECONDS);
    }

    /** The part of it that went to the JIT compilers. */
    public double compilerSecondsSince(CpuReading before) {
        return since(before, it -> it.isCompiler() ? it.runNanos() : 0);
    }

    /** How long the JIT compilers had work, whether or not they got a processor. */
    double compilerBusySecondsSince(CpuReading before) {
        return since(before, it -> it.isCompiler() ? it.runNanos() + it.waitNanos() : 0);
    }

    private double since(CpuReading before, ToLongFunction<ThreadTime> nanosOf) {
        long nanos = 0;
        for (Map.Entry<String, ThreadTime> thread : threads.entrySet()) {
            ThreadTime earlier = before.threads.get(thread.getKey());
            nanos += nanosOf.applyAsLong(thread.getValue());
            nanos -= earlier == null ? 0 : nanosOf.applyAsLong(earlier);
        }
        return nanos / 1e9;
    }
}
