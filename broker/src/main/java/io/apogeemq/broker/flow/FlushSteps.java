package io.apogeemq.broker.flow;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Turns the steps in which a slow disk flushes into a slope. Each flush makes room for megabytes at
 * once. If the waiting sends took it at once, they would keep the io threads from all other topics.
 *
 * <p>Threads: safe for any thread.
 */
final class FlushSteps {
    static final long MAX_SLOPE_NANOS = 250_000_000;

    /** Of a larger step the rest is given at once: such a disk is fast. */
    static final long MAX_SLOPE_BYTES = 8 << 20;

    private record Slope(long forcedOffset, long bytes, long startNanos, long nanos) {
        long heldBack(long nowNanos) {
            long left = Math.min(nanos, nanos - (nowNanos - startNanos));
            return left <= 0 ? 0 : bytes * left / nanos;
        }
    }

    private final AtomicReference<Slope> slope;

    FlushSteps(long forcedOffset, long nowNanos) {
        slope = new AtomicReference<>(new Slope(forcedOffset, 0, nowNanos, 0));
    }

    /** How many of the flushed bytes do not count as flushed yet. */
    long heldBack(long forcedOffset, long nowNanos) {
        Slope last = slope.get();
        if (forcedOffset <= last.forcedOffset()) {
            return last.heldBack(nowNanos);
        }
        long bytes = forcedOffset - last.forcedOffset() + last.heldBack(nowNanos);
        // The next flush will take about as long as this one.
        long nanos = Math.min(nowNanos - last.startNanos(), MAX_SLOPE_NANOS);
        Slope next = new Slope(forcedOffset, Math.min(bytes, MAX_SLOPE_BYTES), nowNanos, nanos);
        slope.compareAndSet(last, next);
        return next.heldBack(nowNanos);
    }
}
