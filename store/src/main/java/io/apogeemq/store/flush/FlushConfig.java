package io.apogeemq.store.flush;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * When the CommitLog is flushed.
 *
 * @param mode whether producers wait for the flush
 * @param interval ASYNC_FLUSH: maximum time between two flushes while messages arrive, which a
 *     power failure may lose
 */
public record FlushConfig(FlushMode mode, Duration interval) {

    /** Whether producers wait for the flush. */
    public enum FlushMode {
        /** They don't: messages are visible when written. */
        ASYNC_FLUSH,
        /** They do: messages are acknowledged and visible when flushed; one flush covers many. */
        SYNC_FLUSH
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

    public boolean isSync() {
        return mode == FlushMode.SYNC_FLUSH;
    }
}
