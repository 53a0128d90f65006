package io.apogeemq.store.crash;

import io.apogeemq.common.Slow;
import io.apogeemq.store.crash.CrashScenario.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Cuts the power in each of 40 runs, or {@code -Dcrash.points} times, and plays one seed again with {@code
 * -Dcrash.seed}.
 */
class CrashSimulatorTest {

    private static final int SEEDS = 40;
    private static final int FIRST_SEEDS = 6;
    private static final QuietLog QUIET = new QuietLog();

    @BeforeAll
    static void quiet() {
        if (Long.getLong("crash.seed") == null) {
            QUIET.begin();
        }
    }

    @AfterAll
    static void loud() {
        QUIET.end();
    }

    @Test
    void theFirstSeedsBreakNoPromise() {
        LongStream.rangeClosed(1, FIRST_SEEDS).forEach(CrashSimulatorTest::play);
    }

    @Slow
    @Test
    @ManySeeds
    void keepsEveryPromiseWhereverThePowerIsCut() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            new CrashScenario(replayed, disk -> {}, System.out::println)
                    .withLightQueuesIfTheSeedIsOdd()
                    .run();
            return;
        }
        SeedRuns.playAfter(FIRST_SEEDS, "points", SEEDS, CrashSimulatorTest::play);
    }

    private static long play(long seed) {
        CrashScenario scenario = new CrashScenario(seed, disk -> {}, Trace.NONE);
        scenario.withLightQueuesIfTheSeedIsOdd().run();
        return scenario.points();
    }
}
