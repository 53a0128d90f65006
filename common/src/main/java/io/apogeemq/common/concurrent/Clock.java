package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Source of time: wall-clock time for what is stored and sent, a monotonic counter for durations.
 *
 * <p>Threads: safe for any thread.
 */
public interface Clock {

    /** The system clock. */
    Clock SYSTEM =
            new Clock() {
                @Override
                public long millis() {
                    return System.currentTimeMillis();
                }

                @Override
                public long nanoTime() {
                    return System.nanoTime();
                }
            };

    /** Milliseconds since 1970; may jump when the system clock is set. */
    long millis();

    /** Monotonic nanoseconds; only differences are meaningful. */
    long nanoTime();

    /** Whether a jump of this clock stands for time that has passed, as when a test skips a wait. */
    default boolean isAlwaysRight() {
        return false;
    }

    /**
     * Waits for a result, as long as this clock says.
     *
     * @throws CompletionException with the failure, or with a {@code TimeoutException}
     */
    default <T> T await(CompletableFuture<T> result, Duration timeout) {
        return result.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
    }

    /** Waits until work has ended, well or not, or the time is over. */
    default void awaitEnd(CompletableFuture<?> work, Duration timeout) {
        try {
            await(work, timeout);
        } catch (CompletionException e) {
            // The caller goes on in any case.
        }
    }
}
