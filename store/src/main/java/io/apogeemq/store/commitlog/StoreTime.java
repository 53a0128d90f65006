package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;

/**
 * Gives records their store times.
 *
 * <p>Threads: guarded by the append lock.
 */
final class StoreTime {
    private final Clock clock;
    private long lastStoreTimestamp;
    private long behindSinceNanos; // 0: the clock is not behind
    private long behindSinceMillis;

    StoreTime(Clock clock, long lastStoreTimestamp) {
        this.clock = clock;
        this.lastStoreTimestamp = lastStoreTimestamp;
    }

    /**
     * After the system clock was set back a little, store times run a tenth slower than real time until it
     * has caught up. After a larger step they follow it at once: {@code store.time} keeps the log in order.
     */
    long next() {
        long now = clock.millis();
        if (now >= lastStoreTimestamp || lastStoreTimestamp - now > CommitLog.SMOOTHED_MILLIS) {
            behindSinceNanos = 0;
            lastStoreTimestamp = now;
            return now;
        }
        return slowTime();
    }

    private long slowTime() {
        long nanos = clock.nanoTime();
        if (behindSinceNanos == 0) {
            behindSinceNanos = nanos == 0 ? 1 : nanos;
            behindSinceMillis = lastStoreTimestamp;
        }
        long passed = (nanos - behindSinceNanos) / 1_000_000;
        lastStoreTimestamp = Math.max(lastStoreTimestamp, behindSinceMillis + passed - passed / 10);
        return lastStoreTimestamp;
    }

    /** Takes over the time of a master's record. */
    void received(long storeTimestamp) {
        lastStoreTimestamp = storeTimestamp;
        behindSinceNanos = 0;
    }
}
