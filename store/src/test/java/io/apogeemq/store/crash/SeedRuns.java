package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.junit.platform.commons.util.ExceptionUtils;

/**
 * Plays a fixed range of seeds, for a test that is marked {@link ManySeeds}. {@code -Dcrash.firstSeed} moves the range,
 * and {@code -Dcrash.seedSeconds} sets the CPU time of one seed.
 *
 * <p>Threads: each seed has its own, and the test's thread waits for it.
 */
public final class SeedRuns {
    private static final long SEED_SECONDS = 300;
    private static final int CLOCK_FACTOR = 10;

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

    /**
     * Fails if the seed takes too much CPU time, even if it ignores the interrupt. At idle priority the
     * clock says nothing, so it ends only a seed that hangs.
     */
    public static <T> T withinLimit(long seed, Callable<T> play) {
        Duration limit = Duration.ofSeconds(Long.getLong("crash.seedSeconds", SEED_SECONDS));
        Duration cpuEnd = cpuTime().plus(limit);
        long end = System.nanoTime() + limit.multipliedBy(CLOCK_FACTOR).toNanos();
        var run = new FutureTask<>(play);
        Thread thread = new Thread(run, "seed-" + seed);
        thread.setDaemon(true);
        thread.start();
        try {
            while (thread.isAlive()) {
                assertTrue(
                        cpuTime().compareTo(cpuEnd) < 0 && System.nanoTime() - end < 0,
                        () ->
                                "seed %d does not end; replay: -Dcrash.firstSeed=%1$d"
                                        .formatted(seed));
                thread.join(1000);
            }
            return run.get();
        } catch (ExecutionException e) {
            throw ExceptionUtils.throwAsUncheckedException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("seed " + seed + " was interrupted", e);
        } finally {
            run.cancel(true);
        }
    }

    /** Of all threads, since a simulation has several. */
    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
