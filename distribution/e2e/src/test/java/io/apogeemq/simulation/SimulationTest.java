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
 * Plays clusters under faults. {@code -Dcrash.seed} plays one seed again, with the logs of all servers;
 * {@code -Dcrash.clusters} and {@code -Dcrash.firstSeed} choose others.
 */
class SimulationTest {
    private static final int SEEDS = 20;
    private static final int FIRST_SEEDS = 3;

    @Quick
    @Test
    void theFirstSeedsBreakNoPromise() {
        LongStream.rangeClosed(1, FIRST_SEEDS).forEach(seed -> Scenario.playWithKinds(seed, false));
    }

    @Test
    @ManySeeds
    void aClusterKeepsItsPromisesAndRecovers() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            Scenario.playWithKinds(replayed, true);
            return;
        }
        SeedRuns.playAfter(
                FIRST_SEEDS,
                "clusters",
                SEEDS,
                seed -> {
                    Scenario.playWithKinds(seed, false);
                    return 1;
                });
    }

    @Test
    @ManySeeds
    @GateOnly
    void aSeedAlwaysHasTheSameHistory() {
        SeedRuns.playEach(
                "replays",
                Nightly.IS_ON ? 20 : 2,
                seed ->
                        assertEquals(
                                Scenario.playWithKinds(seed, false),
                                Scenario.playWithKinds(seed, false),
                                "seed " + seed));
    }
}
