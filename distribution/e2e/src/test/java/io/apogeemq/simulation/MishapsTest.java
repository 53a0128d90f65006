package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Quick;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import org.junit.jupiter.api.Test;

/**
 * Plays mishaps at two sites with an archive. {@code -Dcrash.seed} plays one seed again, with all commands and logs;
 * {@code -Dcrash.mishaps} and {@code -Dcrash.firstSeed} choose others.
 */
class MishapsTest {
    private static final int SEEDS = 10;

    @Quick
    @Test
    void theFirstSeedBreaksNoPromise() {
        MishapScenario.play(1, false);
    }

    @Test
    @ManySeeds
    @GateOnly
    void noServerMakesAMishapWorse() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            MishapScenario.play(replayed, true);
            return;
        }
        SeedRuns.playAfter(
                1,
                "mishaps",
                SEEDS,
                seed -> {
                    MishapScenario.play(seed, false);
                    return 1;
                });
    }

    @Test
    @Nightly
    @ManySeeds
    void aSeedAlwaysHasTheSameHistory() {
        SeedRuns.playEach(
                "replays",
                20,
                seed ->
                        assertEquals(
                                MishapScenario.play(seed, false),
                                MishapScenario.play(seed, false),
                                "seed " + seed));
    }
}
