package io.apogeemq.client.consumer;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.admin.ConsumeStatus;
import java.time.Duration;
import java.util.Arrays;

/**
 * How fast a consumer pulls and processes one topic, for its running info. As in RocketMQ, rates and
 * times are those of the last minute, and failures are counted for an hour.
 *
 * <p>Threads: safe for any thread; guarded by its monitor.
 */
final class TopicRates {
    private static final int PULLS = 0;
    private static final int PULLED = 1;
    private static final int PULL_MILLIS = 2;
    private static final int CALLS = 3;
    private static final int CALL_NANOS = 4;
    private static final int CONSUMED = 5;
    private static final int FAILED = 6;

    private final Clock clock;
    private final long startNanos;
    private final Window minute = new Window(Duration.ofSeconds(10));
    private final Window hour = new Window(Duration.ofMinutes(10));

    TopicRates(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** A pull has brought messages; its time includes the wait for them. */
    synchronized void pulled(int messages, long millis) {
        long[] sums = minute.at(age());
        sums[PULLS]++;
        sums[PULLED] += messages;
        sums[PULL_MILLIS] += Math.max(0, millis);
    }

    /** Begins a series of calls of the listener on this thread. */
    Calls calls() {
        return new Calls();
    }

    private synchronized void add(Calls calls) {
        long now = age();
        long[] sums = minute.at(now);
        sums[CALLS] += calls.count;
        sums[CALL_NANOS] += now - calls.since;
        sums[CONSUMED] += calls.consumed;
        sums[FAILED] += calls.failed;
        hour.at(now)[FAILED] += calls.failed;
    }

    synchronized ConsumeStatus status() {
        long now = age();
        double seconds = Math.max(1, minute.coveredNanos(now) / 1e9);
        return new ConsumeStatus(
                (double) minute.sum(PULL_MILLIS, now) / Math.max(1, minute.sum(PULLS, now)),
                minute.sum(PULLED, now) / seconds,
                minute.sum(CALL_NANOS, now) / 1e6 / Math.max(1, minute.sum(CALLS, now)),
                minute.sum(CONSUMED, now) / seconds,
                minute.sum(FAILED, now) / seconds,
                hour.sum(FAILED, now));
    }

    private long age() {
        return clock.nanoTime() - startNanos;
    }

    /** Timed and counted together: a fast listener takes less time than reading the clock. */
    final class Calls implements AutoCloseable {
        private final long since = age();
        private int count;
        private long consumed;
        private long failed;

        void count(int messages, int ofThemConsumed) {
            count++;
            consumed += ofThemConsumed;
            failed += messages - ofThemConsumed;
        }

        @Override
        public void close() {
            if (count > 0) {
                add(this);
            }
        }
    }

    /** Sums for six whole steps of time and the current one, in a ring. */
    private static final class Window {
        private static final int STEPS = 7;

        private final long stepNanos;
        private final long[][] sums = new long[STEPS][FAILED + 1];
        private long newest;

        Window(Duration step) {
            this.stepNanos = step.toNanos();
        }

        long[] at(long nanos) {
            long step = nanos / stepNanos;
            for (long over = Math.max(newest, step - STEPS) + 1; over <= step; over++) {
                Arrays.fill(sums[(int) (over % STEPS)], 0);
            }
            newest = step;
            return sums[(int) (step % STEPS)];
        }

        long sum(int column, long nanos) {
            at(nanos);
            return Arrays.stream(sums).mapToLong(step -> step[column]).sum();
        }

        long coveredNanos(long nanos) {
            return Math.min(nanos, (STEPS - 1) * stepNanos + nanos % stepNanos);
        }
    }
}
