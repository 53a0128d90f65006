package io.apogeemq.store.flush;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * When the CommitLog is flushed.
 *
 * @param mode whether producers wait for the flush
 * @param interval maximum time between two flushes that nobody waits for
 */
public record FlushConfig(FlushMode mode, Duration interval) {

    /** Whether producers wait for the flush. */
    public enum FlushMode {
        /** They don't: messages are visible when written. */
        ASYNC_FLUSH,
        /** They do: messages are acknowledged and visible when flushed; one flush covers many. */
        SYNC_FLUSH,
        /** ASYNC_FLUSH on a slave, and SYNC_FLUSH on a master. No setting has this name. */
        MASTER_FLUSH;

        public boolean flushesFirst(boolean isMaster) {
            return this == SYNC_FLUSH || (this == MASTER_FLUSH && isMaster);
        }
    }

    public FlushConfig {
        requireNonNull(mode, "mode");
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException(
                    "flush interval '" + interval + "' must be above zero");
        }
    }

    /** Flushes every 500 ms. */
    public static FlushConfig async() {
        return new FlushConfig(FlushMode.ASYNC_FLUSH, Duration.ofMillis(500));
    }

    /** Group commit. */
    public static FlushConfig sync() {
        return new FlushConfig(FlushMode.SYNC_FLUSH, Duration.ofMillis(500));
    }

    /** Whether a master answers only after the flush. */
    public boolean isAwaited() {
        return mode.flushesFirst(true);
    }
}
