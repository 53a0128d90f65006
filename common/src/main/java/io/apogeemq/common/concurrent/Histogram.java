package io.apogeemq.common.concurrent;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * Counts values in fixed buckets. A bucket takes the values up to its bound, and the last one all
 * that are larger.
 *
 * <p>Threads: any. Recording adds to two counters that lie side by side, without lock or
 * allocation: a broker has a histogram for each topic, and few of them are in the cache.
 */
public final class Histogram {
    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);
    private static final int SUM = 0;
    private static final int MAX = 1;
    private static final int COUNTS = 2;

    private final long[] bounds;
    private final long[] cells;

    /** @param bounds ascending; shared with the caller, who must not change them */
    public Histogram(long[] bounds) {
        this.bounds = bounds;
        this.cells = new long[COUNTS + bounds.length + 1];
    }

    public void record(long value) {
        record(value, 1);
    }

    /** Records the same value several times. */
    public void record(long value, int times) {
        add(bucketOf(value), times, value * times, value);
    }

    /** Records the distances from each of some ascending positions to the next, or to the end. */
    public void recordDistances(long[] positions, long end) {
        int first = 0; // of a run in one bucket
        int bucket = 0;
        long largest = 0;
        for (int i = 0; i < positions.length; i++) {
            long distance = (i + 1 < positions.length ? positions[i + 1] : end) - positions[i];
            int next = bucketOf(distance);
            if (next != bucket && i > first) {
                add(bucket, i - first, positions[i] - positions[first], largest);
                first = i;
            }
            bucket = next;
            largest = Math.max(largest, distance);
        }
        if (positions.length > 0) {
            add(bucket, positions.length - first, end - positions[first], largest);
        }
    }

    private int bucketOf(long value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        return bucket;
    }

    private void add(int bucket, int values, long total, long largest) {
        CELL.getAndAdd(cells, COUNTS + bucket, (long) values);
        CELL.getAndAdd(cells, SUM, total);
        long max = cell(MAX);
        while (largest > max && !CELL.compareAndSet(cells, MAX, max, largest)) {
            max = cell(MAX);
        }
    }

    private long cell(int index) {
        return (long) CELL.getVolatile(cells, index);
    }

    /** Number of values so far. */
    public long count() {
        long count = 0;
        for (int index = COUNTS; index < cells.length; index++) {
            count += cell(index);
        }
        return count;
    }

    /** Sum of the values so far. */
    public long sum() {
        return cell(SUM);
    }

    public Snapshot snapshot() {
        long[] now = new long[bounds.length + 1];
        Arrays.setAll(now, bucket -> cell(COUNTS + bucket));
        return new Snapshot(bounds, now, sum(), cell(MAX));
    }

    /** The counts at one moment. Immutable. */
    public static final class Snapshot {
        private final long[] bounds;
        private final long[] counts;
        private final long sum;
        private final long max;

        private Snapshot(long[] bounds, long[] counts, long sum, long max) {
            this.bounds = bounds;
            this.counts = counts;
            this.sum = sum;
            this.max = max;
        }

        public long count() {
            return countUpTo(Long.MAX_VALUE);
        }

        /** Number of values up to one of the bounds; of all for {@code Long.MAX_VALUE}. */
        public long countUpTo(long bound) {
            long count = bound == Long.MAX_VALUE ? counts[bounds.length] : 0;
            for (int bucket = 0; bucket < bounds.length && bounds[bucket] <= bound; bucket++) {
                count += counts[bucket];
            }
            return count;
        }

        public long sum() {
            return sum;
        }

        /** The largest value ever, also after {@link #since}. */
        public long max() {
            return max;
        }

        /** The value below which this share lies, interpolated in its bucket; 0 without values. */
        public double quantile(double share) {
            double left = share * count();
            for (int bucket = 0; bucket < counts.length; bucket++) {
                if (counts[bucket] > 0 && left <= counts[bucket]) {
                    long from = bucket == 0 ? 0 : bounds[bucket - 1];
                    long to = bucket < bounds.length ? Math.min(max, bounds[bucket]) : max;
                    return from + Math.max(0, to - from) * (left / counts[bucket]);
                }
                left -= counts[bucket];
            }
            return 0;
        }

        /** The values of both; they must have the same bounds. */
        public Snapshot plus(Snapshot other) {
            return combined(other, 1);
        }

        /** What was recorded after an earlier snapshot. */
        public Snapshot since(Snapshot earlier) {
            return combined(earlier, -1);
        }

        private Snapshot combined(Snapshot other, int sign) {
            long[] both = new long[counts.length];
            Arrays.setAll(both, bucket -> counts[bucket] + sign * other.counts[bucket]);
            return new Snapshot(bounds, both, sum + sign * other.sum, Math.max(max, other.max));
        }
    }
}
