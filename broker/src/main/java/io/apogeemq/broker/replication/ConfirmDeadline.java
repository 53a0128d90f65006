package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.machine.Link;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * When a slave learns that its newest records are confirmed, unless a message tells it sooner. The io
 * thread of the link keeps that time: it is awake for each message anyway, and one wake-up serves all slaves.
 *
 * <p>Threads: guarded by the lock of the link's writer.
 */
final class ConfirmDeadline {
    /** How long a new confirmed offset waits for a message to travel with. Without a controller, only it protects the log's end. */
    static final Duration CONFIGURED = Duration.ofMillis(10);

    /** The same for an elected master. An offset that travels alone wakes a thread on each member. */
    static final Duration ELECTED = Duration.ofMillis(40);

    /** Sends that follow each other more closely share a deadline, so most allocate nothing. */
    private static final long SHARED_NANOS = Duration.ofMillis(2).toNanos();

    private final long nanos;
    private final Link link;
    private final Clock clock;
    private final Runnable onDue;
    private Future<?> pending; // null: never set
    private long setNanos;

    ConfirmDeadline(Duration wait, Link link, Clock clock, Runnable onDue) {
        this.nanos = wait.toNanos();
        this.link = link;
        this.clock = clock;
        this.onDue = onDue;
    }

    long nanos() {
        return nanos;
    }

    /** Sets or moves the deadline. Returns false if the link has no io thread. Hot. */
    boolean set() {
        long now = clock.nanoTime();
        if (pending != null && now - setNanos < SHARED_NANOS) {
            return true;
        }
        Optional<ScheduledExecutorService> thread = link.ioThread();
        if (thread.isEmpty()) {
            return false;
        }
        try {
            Future<?> earlier = pending;
            pending = thread.get().schedule(onDue, nanos, TimeUnit.NANOSECONDS);
            setNanos = now;
            if (earlier != null) {
                earlier.cancel(false);
            }
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the io threads are ending
        }
    }

    /** Whether it is still to come. */
    boolean isAhead() {
        return pending != null && clock.nanoTime() - setNanos < nanos;
    }
}
