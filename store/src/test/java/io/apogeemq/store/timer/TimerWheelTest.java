package io.apogeemq.store.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TimerWheelTest {
    private static final int SLOTS = 16 * TimerWheel.SLOTS_PER_PAGE;

    @Test
    void findsTheNextSecondAcrossEmptyPagesAndTurns() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        TimerWheel wheel = new TimerWheel(SLOTS);
        TreeSet<Long> seconds = new TreeSet<>();
        long now = 1;

        for (int step = 0; step < 2_000; step++) {
            long due = now + random.nextInt(2 * SLOTS);
            if (random.nextInt(6) >= seconds.size() && wheel.isFreeFor(due)) {
                wheel.add(due, step);
                seconds.add(due);
            } else {
                now = seconds.pollFirst();
                wheel.clear(now);
            }
            if (random.nextBoolean()) {
                wheel.takeChanges(); // frees the empty pages
            }
            assertEquals(seconds.isEmpty() ? TimerWheel.NONE : seconds.first(), wheel.next(now));
        }
    }
}
