package io.apogeemq.broker.delay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the counts with a list of all messages. */
class DueCountsTest {
    private static final List<String> TOPICS = List.of("a", "b", "c");

    private record Due(String topic, long second) {}

    @Test
    void isExactBelowItsLimit() {
        play(10_000, 0);
    }

    /** 500 seconds of three topics fit into 60 counters with slots of 32 seconds. */
    @Test
    void countsMessagesALittleLongerAboveItsLimit() {
        play(60, 32);
    }

    private static void play(int maxCounters, long mostSecondsLate) {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        DueCounts counts = new DueCounts(maxCounters);
        List<Due> all = new ArrayList<>();

        for (long now = 1_800_000_000L; now < 1_800_001_000L; now += random.nextInt(8)) {
            counts.removeBefore(now);
            for (int i = random.nextInt(6); i > 0; i--) {
                Due due = new Due(TOPICS.get(random.nextInt(3)), now - 5 + random.nextInt(500));
                counts.add(due.topic, due.second);
                all.add(due);
            }
            for (String topic : TOPICS) {
                assertTrue(counts.count(topic) >= dueFrom(now, topic, all), "seed " + seed);
                assertTrue(
                        counts.count(topic) <= dueFrom(now - mostSecondsLate, topic, all),
                        "seed " + seed);
            }
        }
    }

    private static long dueFrom(long second, String topic, List<Due> all) {
        return all.stream().filter(due -> due.topic.equals(topic) && due.second >= second).count();
    }
}
