package io.apogeemq.broker.lag;

import io.apogeemq.remoting.protocol.lag.Lag;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * How fast a group gains on the end of a topic, from their offsets in the last minute. Unlike counts
 * of sends and pulls, offsets include delayed messages and what a filter passes over, and leave out
 * what is pulled twice.
 *
 * <p>Threads: safe for any thread; guarded by its monitor.
 */
final class Pace {
    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    /** Consumers commit at least this often: a shorter time shows nothing. */
    private static final long COMMIT_MILLIS = 5_000;

    private static final long WINDOW_MILLIS = 60_000;

    /**
     * Sums over the readable queues.
     *
     * @param epoch changes when offsets jump: by a reset, or with the number of queues
     * @param delivered messages so far, also those that were delivered again
     * @param passedOn messages so far that the group has left for a retry or as dead letters
     */
    record Sample(
            long millis, long committed, long end, long epoch, long delivered, long passedOn) {}

    /** The growth of each sum, per second. */
    record Speeds(double committed, double end, double delivered, double passedOn) {}

    private final Deque<Sample> samples = new ArrayDeque<>(); // oldest first

    synchronized void add(Sample now) {
        if (!samples.isEmpty() && !continues(samples.getLast(), now)) {
            samples.clear();
        }
        if (samples.isEmpty() || now.millis - samples.getLast().millis >= COMMIT_MILLIS) {
            samples.addLast(now);
        }
        while (samples.size() > 2 && now.millis - samples.getFirst().millis > WINDOW_MILLIS) {
            samples.removeFirst();
        }
    }

    /** Whether the offsets of its samples differ. It must have one. */
    synchronized boolean hasMoved() {
        Sample then = samples.getFirst();
        Sample now = samples.getLast();
        return then.committed != now.committed || then.end != now.end;
    }

    /** Concurrent samples may come in a little out of order; only a clock that was set back is far off. */
    private static boolean continues(Sample last, Sample now) {
        return now.epoch == last.epoch && now.millis > last.millis - COMMIT_MILLIS;
    }

    /** All are 0 without enough history. */
    synchronized Speeds speeds(Sample now) {
        add(now);
        Sample then = samples.getFirst();
        long millis = now.millis - then.millis;
        double perSecond = millis < COMMIT_MILLIS ? 0 : 1000.0 / millis;
        return new Speeds(
                Math.max(0, now.committed - then.committed) * perSecond,
                Math.max(0, now.end - then.end) * perSecond,
                Math.max(0, now.delivered - then.delivered) * perSecond,
                Math.max(0, now.passedOn - then.passedOn) * perSecond);
    }

    /** Time until a backlog is gone, or {@link Lag#NEVER}; empty without enough history. */
    synchronized OptionalLong catchUpMillis(Sample now, long behind) {
        add(now);
        if (behind == 0) {
            return OptionalLong.of(0);
        }
        Sample then = samples.getFirst();
        double millis = (double) (now.millis - then.millis);
        if (millis < COMMIT_MILLIS) {
            return OptionalLong.empty();
        }
        long consumed = now.committed - then.committed;
        long gained = consumed - Math.max(0, now.end - then.end);
        if (behind <= consumed * (COMMIT_MILLIS / millis)) {
            // It keeps up. What lies between two commits never shrinks, and is no backlog.
            return OptionalLong.of(0);
        }
        return OptionalLong.of(gained > 0 ? (long) (millis * behind / gained) : Lag.NEVER);
    }
}
