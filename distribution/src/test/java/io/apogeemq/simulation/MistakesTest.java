package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The simulation notices bugs that are planted in the broker. */
class MistakesTest {
    private static final int MOST_SEEDS = 2000;

    @Test
    void everyMistakeBreaksAPromise(@TempDir Path directory) throws Exception {
        FaultyBuild build = new FaultyBuild(directory);
        for (Mistake mistake : Mistake.values()) {
            long seed = firstSeedThatNotices(build, mistake);

            Scenario.play(seed, false); // it was the mistake
        }
    }

    private static long firstSeedThatNotices(FaultyBuild build, Mistake mistake) throws Exception {
        for (long seed = 1; seed <= MOST_SEEDS; seed++) {
            Optional<Throwable> noticed =
                    mistake.isTriedWith(seed) ? build.play(mistake, seed) : Optional.empty();
            if (noticed.isPresent()) {
                System.out.println(mistake + " seed=" + seed + ": " + noticed.get().getMessage());
                assertInstanceOf(AssertionError.class, noticed.get());
                return seed;
            }
        }
        return fail("no seed notices " + mistake);
    }
}
