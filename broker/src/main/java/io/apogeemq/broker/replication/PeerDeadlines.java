package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A check of other members' deadlines that does not blame them for a pause of this process. A check that comes late is
 * put off until they have had the time to answer, but never twice in a row.
 *
 * <p>Threads: confined to the scheduler.
 */
final class PeerDeadlines implements LongSupplier {
    private static final long LATE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LONGEST_WAIT_NANOS = Duration.ofSeconds(1).toNanos(); // of the host

    private final Clock clock;
    private final LongSupplier check;
    private long dueNanos;
    private boolean isPutOff;

    /** @param check returns the nanoseconds after which it must run again */
    PeerDeadlines(Clock clock, LongSupplier check) {
        this.clock = clock;
        this.check = check;
        this.dueNanos = clock.nanoTime() + LONGEST_WAIT_NANOS;
    }

    @Override
    public long getAsLong() {
        long now = clock.nanoTime();
        if (!isPutOff && now - dueNanos > LATE_NANOS) {
            isPutOff = true;
            dueNanos = now + ReplicationConfig.HEARTBEAT.toNanos();
        }
        if (isPutOff && dueNanos - now > 0) {
            return dueNanos - now;
        }
        isPutOff = false;
        long wait = check.getAsLong();
        dueNanos = now + Math.min(wait, LONGEST_WAIT_NANOS);
        return wait;
    }
}
