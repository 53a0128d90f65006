package io.apogeemq.broker.lag.inspect;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** How much the log has grown in the last hour. Threads: safe for any thread; guarded by its monitor. */
final class LogGrowth {
    static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final int SAMPLES = 60;

    private final Deque<Long> ends = new ArrayDeque<>(); // oldest first

    LogGrowth(long logEnd) {
        ends.add(logEnd);
    }

    synchronized void sample(long logEnd) {
        ends.addLast(logEnd);
        if (ends.size() > SAMPLES) {
            ends.removeFirst();
        }
    }

    /** Less than an hour's growth if the broker is younger: a first burst is not extrapolated. */
    synchronized long bytesInHour(long logEnd) {
        return Math.max(0, logEnd - ends.getFirst());
    }
}
