package io.apogeemq.broker.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.topic.Quota;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final long SECOND = 1_000_000_000;
    private static final long START = Long.MAX_VALUE - SECOND; // nanoTime may wrap

    @Test
    void holdsTheStricterLimitUnderAnyLoad() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int size : new int[] {10, 1000}) {
            RateLimit limit = new RateLimit(new Quota(1000, 100_000), START);
            long messages = 0;

            for (long time = 0; time < 100 * SECOND; time += random.nextInt(2_000_000)) {
                int batch = 1 + random.nextInt(20);
                messages += limit.book(batch, batch * size, START + time, 0) == 0 ? batch : 0;
            }

            double expected = 100.0 * Math.min(1000, 100_000 / size);
            assertEquals(expected, (double) messages, expected / 100, "seed " + seed);
        }
    }

    @Test
    void savesOnlyATenthOfASecondWhileIdle() {
        RateLimit limit = new RateLimit(new Quota(100, Quota.UNLIMITED), START);
        int passed = 0;

        while (limit.book(1, 1, START + 3600 * SECOND, 0) == 0) {
            passed++;
        }

        assertEquals(11, passed);
    }

    @Test
    void letsALargeRequestPassAndTheNextOnesPayForIt() {
        RateLimit limit = new RateLimit(new Quota(10, Quota.UNLIMITED), START);

        assertEquals(0, limit.book(101, 1, START, 0));

        assertEquals(RateLimit.NOT_BOOKED, limit.book(1, 1, START, 9 * SECOND));
        assertEquals(10 * SECOND, limit.book(10, 1, START, 60 * SECOND));
        assertEquals(11 * SECOND, limit.book(10, 1, START, 60 * SECOND));
        limit.correct(-10, -1);
        assertEquals(11 * SECOND, limit.book(1, 1, START, 60 * SECOND));
    }
}
