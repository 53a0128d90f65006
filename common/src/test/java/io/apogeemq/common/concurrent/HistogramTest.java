package io.apogeemq.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HistogramTest {
    private static final long[] BOUNDS = {10, 100};

    @Test
    void aBucketIncludesItsBound() {
        var histogram = new Histogram(BOUNDS);
        histogram.record(10, 2);
        histogram.record(11);
        histogram.record(500);

        assertEquals(List.of(2L, 3L, 4L, 531L, 500L), figures(histogram.snapshot()));
    }

    @Test
    void distancesCountLikeSingleValues() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        var together = new Histogram(BOUNDS);
        var single = new Histogram(BOUNDS);
        for (int round = 0; round < 500; round++) {
            long[] positions = new long[random.nextInt(8)];
            long end = 1L << 33;
            for (int i = 0; i < positions.length; i++) {
                int distance = 1 + random.nextInt(150);
                positions[i] = end;
                end += distance;
                single.record(distance);
            }
            together.recordDistances(positions, end);

            assertEquals(figures(single.snapshot()), figures(together.snapshot()));
        }
    }

    @Test
    void interpolatesQuantilesOfAPeriod() {
        var histogram = new Histogram(BOUNDS);
        assertEquals(0, histogram.snapshot().quantile(0.99));
        histogram.record(1, 1000);
        Histogram.Snapshot before = histogram.snapshot();
        histogram.record(5, 50);
        histogram.record(30, 50);

        Histogram.Snapshot period = histogram.snapshot().since(before);

        assertEquals(10, period.quantile(0.5));
        assertEquals(20, period.quantile(0.75));
        assertEquals(30, period.quantile(1));
    }

    private static List<Long> figures(Histogram.Snapshot it) {
        return List.of(it.countUpTo(10), it.countUpTo(100), it.count(), it.sum(), it.max());
    }
}
