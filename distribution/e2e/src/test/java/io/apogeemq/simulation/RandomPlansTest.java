package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Quick;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Plays random plans of growth. {@code -Dcrash.seed} plays one seed again, with all commands and logs;
 * {@code -Dcrash.plans} and {@code -Dcrash.firstSeed} choose others.
 */
class RandomPlansTest {
    private static final int SEEDS = 6;
    private static final int FIRST_SEEDS = 1;

    @Quick
    @Test
    void theFirstSeedsBreakNoPromise() {
        LongStream.rangeClosed(1, FIRST_SEEDS).forEach(seed -> GrowthScenario.play(seed, false));
    }

    @Test
    @ManySeeds
    @GateOnly
    void plansLoseNoMessageAndNoSetting() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            GrowthScenario.play(replayed, true);
            return;
        }
        SeedRuns.playAfter(
                FIRST_SEEDS,
                "plans",
                SEEDS,
                seed -> {
                    GrowthScenario.play(seed, false);
                    return 1;
                });
    }

    @Test
    @Nightly
    @ManySeeds
    void aSeedAlwaysHasTheSameHistory() {
        SeedRuns.playEach(
                "replays",
                5,
                seed ->
                        assertEquals(
                                GrowthScenario.play(seed, false),
                                GrowthScenario.play(seed, false),
                                "seed " + seed));
    }
}
