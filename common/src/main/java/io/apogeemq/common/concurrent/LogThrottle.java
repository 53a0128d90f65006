package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Lets one log line through per interval and counts the rest, for lines that a peer can trigger at
 * will.
 *
 * <p>{@link #warn} allocates its arguments even for a suppressed line. On the path of a message, ask {@link #pass}.
 *
 * <p>Threads: safe for any thread.
 */
public final class LogThrottle {
    /** Returned by {@link #pass} when the line must not be logged. */
    public static final long SUPPRESSED = -1;

    private final Clock clock;
    private final long intervalNanos;
    private final AtomicLong nextNanos;
    private final AtomicLong suppressed = new AtomicLong();

    public LogThrottle(Duration interval, Clock clock) {
        this.clock = clock;
        this.intervalNanos = interval.toNanos();
        this.nextNanos = new AtomicLong(clock.nanoTime());
    }

    /** Logs the line with {@code suppressed=N} at its end, or counts it. The last argument may be an exception. */
    public void warn(Logger log, String format, Object... arguments) {
        long count = pass();
        if (count != SUPPRESSED) {
            log.warn(format + " suppressed=" + count, arguments);
        }
    }

    /** Number of lines suppressed since the last one, or {@link #SUPPRESSED} if this one is. */
    public long pass() {
        long now = clock.nanoTime();
        long next = nextNanos.get();
        if (now - next < 0 || !nextNanos.compareAndSet(next, now + intervalNanos)) {
            suppressed.incrementAndGet();
            return SUPPRESSED;
        }
        return suppressed.getAndSet(0);
    }
}
