package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.store.crash.CrashScenario.Trace;
import io.apogeemq.store.crash.ReplicaScenario.Mistake;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cuts the power of a replica wherever it writes; plays one seed again with {@code -Dcrash.seed}, and
 * others with {@code -Dcrash.replicas} and {@code -Dcrash.firstSeed}.
 */
class ReplicaCrashTest {

    private static final int SEEDS = 20;
    private static final int MOST_SEEDS = 400;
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
    @ManySeeds
    void aReplicaIsAPrefixOfItsMasterWhereverThePowerIsCut() {
        Long replayed = Long.getLong("crash.seed");
        if (replayed != null) {
            new ReplicaScenario(replayed, Mistake.NONE, System.out::println).run();
            return;
        }
        SeedRuns.playFixed(
                "replicas",
                SEEDS,
                seed -> {
                    ReplicaScenario scenario = new ReplicaScenario(seed, Mistake.NONE, Trace.NONE);
                    scenario.run();
                    return scenario.cuts();
                });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void noticesMistakes(Mistake mistake) {
        for (int seed = 1; seed < MOST_SEEDS; seed++) {
            try {
                new ReplicaScenario(seed, mistake, Trace.NONE).run();
            } catch (Broken noticed) {
                new ReplicaScenario(seed, Mistake.NONE, Trace.NONE).run(); // it was the mistake
                return;
            }
        }
        fail("nobody noticed in " + MOST_SEEDS + " seeds");
    }
}
