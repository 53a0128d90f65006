package io.apogeemq.remoting.access;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;

/**
 * Limits the lines about refusals: the same one once a minute, and {@value #LINES_A_MINUTE} in all.
 * So one noisy client hides no other, and the memory is fixed.
 *
 * <p>Threads: safe for any thread; its monitor is held for a few instructions.
 */
final class RecentRefusals {
    static final int LINES_A_MINUTE = 600;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int SLOT_BITS = 12;
    private static final int PROBES = 8;
    private static final long FREE = 0;

    private final Clock clock;
    private long[] keys; // of this minute; null before the first refusal
    private long minuteBeganNanos;
    private int lines;

    RecentRefusals(Clock clock) {
        this.clock = clock;
    }

    /** True for the first call with this key in a minute, while the table has room for it. */
    synchronized boolean isNew(long key) {
        long now = clock.nanoTime();
        if (keys == null || now - minuteBeganNanos >= MINUTE_NANOS) {
            keys = new long[1 << SLOT_BITS];
            minuteBeganNanos = now;
            lines = 0;
        }
        long mixed = key * 0x9E3779B97F4A7C15L | 1; // never FREE
        int first = (int) (mixed >>> (Long.SIZE - SLOT_BITS));
        for (int probe = 0; probe < PROBES; probe++) {
            int slot = (first + probe) & (keys.length - 1);
            if (keys[slot] == mixed) {
                return false;
            }
            if (keys[slot] == FREE) {
                keys[slot] = mixed;
                return true;
            }
        }
        return false;
    }

    /** Whether this minute has room for another line. */
    synchronized boolean takeLine() {
        if (lines == LINES_A_MINUTE) {
            return false;
        }
        lines++;
        return true;
    }
}
