package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Quick;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import org.junit.jupiter.api.Test;

/**
 * Plays accidents with the machines and disks of nodes. {@code -Dcrash.seed} plays one seed again, with all commands and
 * logs; {@code -Dcrash.nodes} and {@code -Dcrash.firstSeed} choose others.
 */
class NodesTest {
    private static final int SEEDS = 12;

    @Quick
    @Test
    void theFirstSeedBreaksNoPromise() {
        NodeScenario.play(1, false);
    }

    @Test
    @ManySeeds
    @GateOnly
    void noAccidentHidesAConfirmedMessage() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            NodeScenario.play(replayed, true);
            return;
        }
        SeedRuns.playAfter(
                1,
                "nodes",
                SEEDS,
                seed -> {
                    NodeScenario.play(seed, false);
                    return 1;
                });
    }

    @Test
    @Nightly
    @ManySeeds
    void aSeedAlwaysHasTheSameHistory() {
        SeedRuns.playEach(
                "replays",
                10,
                seed ->
                        assertEquals(
                                NodeScenario.play(seed, false),
                                NodeScenario.play(seed, false),
                                "seed " + seed));
    }
}
