package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time by which an operation must finish, however many steps it has. Based on the monotonic
 * counter of a {@link Clock}, so setting the system clock does not move it.
 *
 * <p>Threads: immutable, safe for any thread.
 */
public final class Deadline {
    private final Clock clock;
    private final long endNanos;

    private Deadline(Clock clock, long endNanos) {
        this.clock = clock;
        this.endNanos = endNanos;
    }

    /** Counts from now; waits longer than about 146 years are capped. */
    public static Deadline after(Duration wait, Clock clock) {
        return afterNanos(saturatedNanos(wait), clock);
    }

    private static Deadline afterNanos(long waitNanos, Clock clock) {
        // Differences of nanoTime compare correctly only up to half of the range.
        long bounded = Math.min(waitNanos, Long.MAX_VALUE / 2);
        return new Deadline(clock, clock.nanoTime() + Math.max(bounded, 0));
    }

    public boolean hasPassed() {
        return endNanos - clock.nanoTime() <= 0;
    }

    /** Never negative. */
    public long remainingNanos() {
        return Math.max(0, endNanos - clock.nanoTime());
    }

    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    private static long saturatedNanos(Duration wait) {
        return TimeUnit.NANOSECONDS.convert(wait);
    }
}
