package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock that only moves when a test advances it.
 *
 * <p>Threads: safe for any thread.
 */
public final class ManualClock implements Clock {
    /** Default start time: a morning in 2026. */
    public static final long START_MILLIS = 1_767_250_800_000L;

    private final AtomicLong millis;
    private final AtomicLong nanos = new AtomicLong();

    public ManualClock() {
        this(START_MILLIS);
    }

    public ManualClock(long startMillis) {
        this.millis = new AtomicLong(startMillis);
    }

    @Override
    public long millis() {
        return millis.get();
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }

    /** Advances wall clock and monotonic counter. Fractions of a millisecond add up. */
    public void advance(Duration step) {
        long before = nanos.getAndAdd(step.toNanos());
        millis.addAndGet(step.plusNanos(before % 1_000_000).toMillis());
    }

    public void advanceMillis(long step) {
        advance(Duration.ofMillis(step));
    }

    /** Sets the wall clock only, like an operator. */
    public void setMillis(long newMillis) {
        millis.set(newMillis);
    }
}
