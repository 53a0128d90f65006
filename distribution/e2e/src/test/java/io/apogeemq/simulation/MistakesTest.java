package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The simulation notices bugs that are planted in the servers. {@code -Dmistake=NAME} tries one. */
class MistakesTest {
    private static final int MOST_SEEDS = 2000;

    /**
     * Seeds that are tried first, for mistakes that few seeds show. When a change of the broker
     * outdates one, the test only takes longer, and prints the seed that it has found instead.
     */
    private static final Map<Mistake, Long> HINTS =
            Map.ofEntries(
                    Map.entry(Mistake.REPORTS_WHAT_IS_NOT_FLUSHED, 14L),
                    Map.entry(Mistake.TRUNCATES_BELOW_WHAT_IT_HAS_SHOWN, 15L),
                    Map.entry(Mistake.IGNORES_ITS_EXPIRED_LEASE, 67L),
                    Map.entry(Mistake.APPENDS_AFTER_A_POWER_CUT_WITHOUT_FETCHING, 25L),
                    Map.entry(Mistake.TRUNCATES_WHAT_WAS_CONFIRMED, 298L),
                    Map.entry(Mistake.CONFIRMS_A_CHANGE_THAT_ONLY_IT_HAS, 3L),
                    Map.entry(Mistake.GIVES_OUT_A_KEY_BEFORE_IT_IS_RECORDED, 2L),
                    Map.entry(Mistake.FORGETS_THE_KEYS_OF_RESTORED_LEASES, 39L),
                    Map.entry(Mistake.EXPIRES_THE_ARCHIVE_WITH_THE_LOG, 3L),
                    Map.entry(Mistake.SENDS_READERS_PAST_THE_ARCHIVE, 3L),
                    Map.entry(Mistake.GIVES_UP_A_TAIL_IN_SILENCE, 17L),
                    Map.entry(Mistake.FOUNDS_WITHOUT_AN_ABSENT_NODE, 285L),
                    Map.entry(Mistake.TAKES_A_USED_FOLDER_FOR_A_NEW_ONE, 12L),
                    Map.entry(Mistake.IGNORES_THE_SETTINGS_OF_ITS_SET, 15L),
                    Map.entry(Mistake.BEGINS_A_NEW_SET_WITHOUT_SETTINGS, 54L),
                    Map.entry(Mistake.HIDES_THE_HISTORY_OF_A_NODE, 159L));

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // each mistake loads all servers anew
    void everyMistakeBreaksAPromise(@TempDir Path directory) throws Exception {
        FaultyBuild build = new FaultyBuild(directory);
        for (Mistake mistake : Mistake.values()) {
            if (!mistake.name().matches(System.getProperty("mistake", ".*"))) {
                continue;
            }
            long seed = firstSeedThatNotices(build, mistake);

            // It was the mistake.
            assertEquals(
                    Optional.empty(), FaultyBuild.play(mistake.scenario(), seed), "seed " + seed);
        }
    }

    private static long firstSeedThatNotices(FaultyBuild build, Mistake mistake) throws Exception {
        LongStream hint = Stream.ofNullable(HINTS.get(mistake)).mapToLong(it -> it);
        for (long seed : LongStream.concat(hint, LongStream.rangeClosed(1, MOST_SEEDS)).toArray()) {
            Optional<Throwable> noticed =
                    mistake.isTriedWith(seed) ? build.play(mistake, seed) : Optional.empty();
            if (noticed.filter(mistake::explains).isPresent()) {
                System.out.println(mistake + " seed=" + seed + ": " + noticed.get().getMessage());
                assertInstanceOf(AssertionError.class, noticed.get());
                return seed;
            }
        }
        return fail("no seed notices " + mistake);
    }
}
