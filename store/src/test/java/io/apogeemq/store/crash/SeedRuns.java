package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.function.ThrowingSupplier;

/**
 * Plays a fixed range of seeds, for a test that is marked {@link ManySeeds}. {@code -Dcrash.firstSeed} moves the range,
 * and {@code -Dcrash.seedSeconds} sets the time limit of one seed.
 *
 * <p>Threads: each seed has its own, and the test's thread waits for it.
 */
public final class SeedRuns {
    private static final long SEED_SECONDS = 300;

    private SeedRuns() {}

    /** Plays so many seeds, or as many as {@code -Dcrash.<counted>} says. */
    public static void playEach(String counted, long seeds, LongConsumer play) {
        playFixed(
                counted,
                seeds,
                seed -> {
                    play.accept(seed);
                    return 1;
                });
    }

    /**
     * @param counted what a seed yields, such as power cuts; {@code -Dcrash.<counted>} says how many are wanted
     * @param seeds how many are played without that property
     * @param play plays a seed and returns its yield
     */
    public static void playFixed(String counted, long seeds, LongUnaryOperator play) {
        playAfter(0, counted, seeds, play);
    }

    /** The same without the first seeds, which a quicker test plays. */
    public static void playAfter(long first, String counted, long seeds, LongUnaryOperator play) {
        long wanted = Long.getLong("crash." + counted, 0);
        long firstSeed = Long.getLong("crash.firstSeed", first + 1);
        long start = System.nanoTime();
        long done = 0;
        long played = 0;
        while (wanted > 0 ? done < wanted : first + played < seeds) {
            long seed = firstSeed + played++;
            done += withinLimit(seed, () -> play.applyAsLong(seed));
        }
        System.out.printf(
                "%s checked=%d firstSeed=%d seeds=%d millis=%d%n",
                counted, done, firstSeed, played, (System.nanoTime() - start) / 1_000_000);
        assertTrue(done > 0);
    }

    /** Fails if the seed takes too long, even if it ignores the interrupt. */
    public static <T> T withinLimit(long seed, ThrowingSupplier<T> play) {
        return assertTimeoutPreemptively(
                Duration.ofSeconds(Long.getLong("crash.seedSeconds", SEED_SECONDS)),
                play,
                () -> "seed %d does not end; replay: -Dcrash.firstSeed=%d".formatted(seed, seed));
    }
}
