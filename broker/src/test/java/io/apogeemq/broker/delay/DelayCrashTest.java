package io.apogeemq.broker.delay;

import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.apogeemq.common.Slow;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.OwnThread;
import io.apogeemq.store.crash.SeedRuns;
import io.apogeemq.store.crash.SimulatedDisk;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Delivers every delayed message once, whenever the power goes off and whatever timer files are lost or
 * damaged before each start.
 */
@Slow
class DelayCrashTest {
    private static final int SEEDS = 150;
    private static final int MOST_SEEDS = 400;
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.apogeemq");
    private static final Level BEFORE = LOG.getLevel();

    @BeforeAll
    static void quiet() {
        LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void loud() {
        LOG.setLevel(BEFORE);
    }

    @Test
    @ManySeeds
    void deliversEveryAcceptedMessageOnce() {
        SeedRuns.playFixed("delayCuts", SEEDS, seed -> play(seed, disk -> disk, false));
    }

    @Test
    void noticesAStartThatDoesNotLookForCopies() {
        notices(disk -> disk, true);
    }

    @Test
    void noticesAProgressFileThatIsAheadOfTheLog() {
        notices(
                disk -> {
                    disk.loseForcesOf(path -> path.toString().contains("commitlog"));
                    return disk;
                },
                false);
    }

    private static void notices(UnaryOperator<SimulatedDisk> sabotage, boolean forgetsCopies) {
        for (long seed = 1; seed <= MOST_SEEDS; seed++) {
            try {
                play(seed, sabotage, forgetsCopies);
            } catch (AssertionError noticed) {
                return;
            }
        }
        fail("not noticed in " + MOST_SEEDS + " seeds");
    }

    private static long play(
            long seed, UnaryOperator<SimulatedDisk> sabotage, boolean forgetsCopies) {
        long[] cuts = new long[1];
        try {
            OwnThread.run(() -> cuts[0] = new DelaySimulation(seed, sabotage, forgetsCopies).run());
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage()
                            + "; replay it with -Dtest=DelayCrashTest -Dcrash.firstSeed="
                            + seed,
                    e);
        }
        return cuts[0];
    }
}
