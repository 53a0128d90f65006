package io.apogeemq.common.concurrent;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts values in fixed buckets. A bucket takes the values up to its bound, and the last one all
 * that are larger.
 *
 * <p>Threads: any. Recording adds to two striped counters, without lock or allocation.
 */
public final class Histogram {
    private final long[] bounds;
    private final LongAdder[] counts;
    private final LongAdder sum = new LongAdder();
    private final AtomicLong max = new AtomicLong();

    /** @param bounds ascending; shared with the caller, who must not change them */
    public Histogram(long[] bounds) {
        this.bounds = bounds;
        this.counts = new LongAdder[bounds.length + 1];
        Arrays.setAll(counts, bucket -> new LongAdder());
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
        counts[bucket].add(values);
        sum.add(total);
        if (largest > max.get()) {
            max.accumulateAndGet(largest, Math::max);
        }
    }

    public Snapshot snapshot() {
        long[] now = new long[counts.length];
        Arrays.setAll(now, bucket -> counts[bucket].sum());
        return new Snapshot(bounds, now, sum.sum(), max.get());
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
