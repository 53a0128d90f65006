package io.apogeemq.broker.counters;

/**
 * Past values of growing sums, from which their growth over a time span is computed.
 *
 * <pre>
 * row, one for each sample, in a ring:  time in ms, requests, messages, bytes
 * </pre>
 *
 * <p>A sample is taken only if a sum changed, and at most once per step. Between two samples the
 * older values apply.
 *
 * <p>Threads: guarded by the {@link Traffic} that owns it.
 */
final class History {
    static final int REQUESTS = 1;
    static final int MESSAGES = 2;
    static final int BYTES = 3;

    private static final int ROW = 4;

    private final long stepMillis;
    private final long spanMillis;
    private final long[] rows;
    private final int capacity;
    private int newest = -1; // number of the newest row
    private int count;

    /** Covers {@code steps} steps of that length. */
    History(long stepMillis, int steps) {
        this.stepMillis = stepMillis;
        this.spanMillis = stepMillis * steps;
        this.capacity = steps + 2; // one older than the span, and the newest
        this.rows = new long[capacity * ROW];
    }

    /**
     * Adds a sample. Returns false if the sums have changed but the step is not over: without a
     * later sample they would seem to grow forever.
     */
    boolean sample(long requests, long messages, long bytes, long nowMillis) {
        if (count > 0 && nowMillis - rows[newest * ROW] < stepMillis) {
            return rows[newest * ROW + REQUESTS] == requests;
        }
        newest = (newest + 1) % capacity;
        rows[newest * ROW] = nowMillis;
        rows[newest * ROW + REQUESTS] = requests;
        rows[newest * ROW + MESSAGES] = messages;
        rows[newest * ROW + BYTES] = bytes;
        count = Math.min(count + 1, capacity);
        return true;
    }

    /** Growth of one of the sums within the span that ends now. */
    Growth growth(int column, long now, long nowMillis) {
        return growth(column, now, nowMillis, spanMillis);
    }

    /** The same within a shorter span. */
    Growth growth(int column, long now, long nowMillis, long withinMillis) {
        long start = nowMillis - withinMillis;
        int base = newest;
        long followedMillis = nowMillis;
        for (int age = 0; age < count; age++) {
            base = (newest - age + capacity) % capacity;
            if (rows[base * ROW] <= start) {
                break;
            }
            followedMillis = rows[base * ROW];
        }
        if (base < 0) {
            return new Growth(0, withinMillis);
        }
        // What grew in the step that the span cuts counts whole, so that step's time must too.
        long beganMillis = Math.max(rows[base * ROW], Math.min(start, followedMillis - stepMillis));
        return new Growth(now - rows[base * ROW + column], nowMillis - beganMillis);
    }

    record Growth(long amount, long millis) {
        double perSecond() {
            return millis <= 0 ? 0 : amount * 1000.0 / millis;
        }
    }
}
