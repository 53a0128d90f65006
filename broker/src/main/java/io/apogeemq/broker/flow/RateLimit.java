package io.apogeemq.broker.flow;

import io.apogeemq.common.topic.Quota;

/**
 * Spaces traffic out to a quota by booking turns. It keeps the time until which the quota is used
 * up; a turn begins then, and moves that time on by its cost. So turns come in the order of booking,
 * and a request of any size gets one.
 *
 * <p>Threads: guarded by its own monitor, which is held for a few instructions.
 */
final class RateLimit {
    /** The result of {@link #book} if the turn would come too late. */
    static final long NOT_BOOKED = -1;

    /** Unused quota is saved for this long, which makes up for timers that fire late. */
    static final long BURST_NANOS = 100_000_000;

    private final Quota quota;
    private long messagesUsedUntil; // nanoTime; guarded by this
    private long bytesUsedUntil; // nanoTime; guarded by this

    RateLimit(Quota quota, long nowNanos) {
        this.quota = quota;
        this.messagesUsedUntil = nowNanos - BURST_NANOS;
        this.bytesUsedUntil = nowNanos - BURST_NANOS;
    }

    Quota quota() {
        return quota;
    }

    /** Books a turn and returns the nanoseconds until it begins, or {@link #NOT_BOOKED}. */
    synchronized long book(int messages, int bytes, long nowNanos, long maxDelayNanos) {
        long messagesDelay = Math.max(messagesUsedUntil - nowNanos, -BURST_NANOS);
        long bytesDelay = Math.max(bytesUsedUntil - nowNanos, -BURST_NANOS);
        long delay = Math.max(0, Math.max(messagesDelay, bytesDelay));
        if (delay > Math.max(0, maxDelayNanos)) {
            return NOT_BOOKED;
        }
        messagesUsedUntil = nowNanos + messagesDelay;
        bytesUsedUntil = nowNanos + bytesDelay;
        correct(messages, bytes);
        return delay;
    }

    /** Whether a turn that is booked now would have to wait. */
    synchronized boolean isUsedUp(long nowNanos) {
        return messagesUsedUntil - nowNanos > 0 || bytesUsedUntil - nowNanos > 0;
    }

    /** Nanoseconds until a turn would begin. */
    synchronized long delayNanos(long nowNanos) {
        return Math.max(0, Math.max(messagesUsedUntil - nowNanos, bytesUsedUntil - nowNanos));
    }

    /** Accounts for a turn that was used for more than was booked, or for less if negative. */
    synchronized void correct(int messages, int bytes) {
        messagesUsedUntil += costNanos(messages, quota.messagesPerSecond());
        bytesUsedUntil += costNanos(bytes, quota.bytesPerSecond());
    }

    private static long costNanos(int amount, long perSecond) {
        return perSecond == Quota.UNLIMITED ? 0 : Math.round(amount * 1e9 / perSecond);
    }
}
