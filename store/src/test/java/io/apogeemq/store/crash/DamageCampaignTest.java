package io.apogeemq.store.crash;

import io.apogeemq.common.Slow;
import io.apogeemq.store.crash.DamageCampaign.Shape;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Damages stores: a fixed number in a build, {@code -Dcrash.damages} damages in the nightly run; {@code
 * -Ddamage.seed} plays those of one store again.
 */
@Slow
class DamageCampaignTest {

    private static final int DAMAGES_OF_ONE_STORE = 40;
    private static final QuietLog QUIET = new QuietLog();

    @BeforeAll
    static void quiet() {
        QUIET.begin();
    }

    @AfterAll
    static void loud() {
        QUIET.end();
    }

    @Test
    @ManySeeds
    void damageOfDerivedFilesCostsNothing() {
        play(DamageCampaign::playDerived);
    }

    @Test
    @ManySeeds
    void damageOfTheLogCostsAtMostWhatWasHitAndIsReported() {
        play(DamageCampaign::playLog);
    }

    /** One damage, and what becomes of it. */
    private interface Round {
        void play(DamageCampaign campaign, SplittableRandom random) throws IOException;
    }

    private static void play(Round round) {
        Long replayed = Long.getLong("damage.seed");
        if (replayed != null) {
            OwnThread.run(() -> play(round, replayed));
            return;
        }
        SeedRuns.playFixed(
                "damages",
                Shape.values().length,
                seed -> {
                    OwnThread.run(() -> play(round, seed));
                    return DAMAGES_OF_ONE_STORE;
                });
    }

    private static void play(Round round, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Shape shape = Shape.values()[(int) Math.floorMod(seed, (long) Shape.values().length)];
        try {
            DamageCampaign campaign = new DamageCampaign(seed, shape);
            for (int i = 0; i < DAMAGES_OF_ONE_STORE; i++) {
                round.play(campaign, random);
            }
        } catch (Broken | IOException e) {
            throw new Broken(
                    e.getMessage()
                            + "\n  in a store of shape "
                            + shape
                            + "; replay: mvn -pl store -am test"
                            + " -Dsurefire.failIfNoSpecifiedTests=false"
                            + " -Dtest=DamageCampaignTest -Ddamage.seed="
                            + seed,
                    e);
        }
    }
}
