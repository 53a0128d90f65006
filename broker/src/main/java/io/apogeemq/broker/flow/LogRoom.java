package io.apogeemq.broker.flow;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.flush.FlushBacklog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Tells whether the log has room for more sends, and wakes those that wait for it.
 *
 * <pre>
 * backlog                        limit                        why
 * written, not on disk           maxUnflushedBytes            Linux would block the io threads
 * written, not confirmed         what is confirmed in 0.4 s   acknowledgements would come too late
 * </pre>
 *
 * The second exists only under SYNC_FLUSH and on a synchronous master. Its limit, the window, is
 * measured whenever it is half used. Beyond each limit lies a reserve for quiet topics.
 *
 * <p>Threads: safe for any thread. The scheduler polls the backlog, only during a shortage.
 */
final class LogRoom {
    static final long MIN_WINDOW_BYTES = 1 << 20;
    static final long FIRST_WINDOW_BYTES = 8 << 20;

    /** With 2 s of waiting, it leaves a margin within the 3 s that clients allow. */
    static final long CONFIRM_NANOS = 400_000_000;

    private static final long POLL_MILLIS = 2;

    private final FlushBacklog log;
    private final OffsetWatermark confirmed;
    private final BooleanSupplier isWritable;
    private final ScheduledExecutorService scheduler;
    private final Clock clock;
    private final FlushSteps steps;
    private final Set<Runnable> waiters = new LinkedHashSet<>(); // guarded by itself
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private boolean isPolling; // guarded by waiters
    private volatile long maxUnflushedBytes; // written by: admin
    private volatile long windowBytes = FIRST_WINDOW_BYTES; // written by: who ends a measurement

    /** @param isWritable false while the store or the replicas refuse messages */
    LogRoom(
            FlushBacklog log,
            OffsetWatermark confirmed,
            BooleanSupplier isWritable,
            long maxUnflushedBytes,
            ScheduledExecutorService scheduler,
            Clock clock) {
        this.log = log;
        this.confirmed = confirmed;
        this.isWritable = isWritable;
        this.maxUnflushedBytes = maxUnflushedBytes;
        this.scheduler = scheduler;
        this.clock = clock;
        this.steps = new FlushSteps(log.forcedOffset(), clock.nanoTime());
    }

    void limitUnflushed(long bytes) {
        maxUnflushedBytes = bytes;
    }

    /** Hot: a few volatile reads while both backlogs are below half their limits. */
    boolean hasRoom() {
        long written = log.writtenOffset();
        long forced = log.forcedOffset();
        long unflushed = written - forced;
        long confirmedOffset = confirmed.value();
        long unconfirmed = written - confirmedOffset;
        if (unflushed >= maxUnflushedBytes / 2) {
            log.hurry();
            unflushed += steps.heldBack(forced, clock.nanoTime());
        }
        if (unconfirmed >= windowBytes / 2 && !isMeasuring.get()) {
            measureWindow(confirmedOffset, written);
        }
        // Nobody needs to wait for the refusal of a full or broken disk, or of a replaced master.
        return (unflushed < maxUnflushedBytes && unconfirmed < windowBytes)
                || !isWritable.getAsBoolean();
    }

    /** Whether a quiet topic may still send although there is no room. */
    boolean hasReserve() {
        return unflushedBytes() < maxUnflushedBytes + maxUnflushedBytes / 4
                && unconfirmedBytes() < windowBytes + windowBytes / 2;
    }

    /** Why there is no room, for producers. */
    String shortage() {
        return unconfirmedBytes() >= windowBytes && unflushedBytes() < maxUnflushedBytes
                ? "flushing or the slaves are too slow"
                : "the disk is too slow";
    }

    long unflushedBytes() {
        return Math.max(0, log.writtenOffset() - log.forcedOffset());
    }

    long unconfirmedBytes() {
        return Math.max(0, log.writtenOffset() - confirmed.value());
    }

    long windowBytes() {
        return windowBytes;
    }

    /** Calls back once, on the scheduler, when there is room; in the order of these calls. */
    void onRoom(Runnable waiter) {
        synchronized (waiters) {
            waiters.add(waiter);
            if (isPolling) {
                return;
            }
            isPolling = true;
        }
        pollSoon();
    }

    void forget(Runnable waiter) {
        synchronized (waiters) {
            waiters.remove(waiter);
        }
    }

    private void pollSoon() {
        try {
            scheduler.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The broker has stopped, and nothing waits any more.
        }
    }

    private void poll() {
        if (!hasRoom()) {
            pollSoon();
            return;
        }
        List<Runnable> woken;
        synchronized (waiters) {
            woken = List.copyOf(waiters);
            waiters.clear();
            isPolling = false;
        }
        woken.forEach(Runnable::run);
    }

    private void measureWindow(long confirmedOffset, long written) {
        if (isMeasuring.compareAndSet(false, true)) {
            confirmed.onReached(written, new Measurement(confirmedOffset, clock.nanoTime()));
        }
    }

    /** Times the confirmation of what was written at one moment. */
    private final class Measurement implements OffsetWatermark.Waiter {
        private final long fromOffset;
        private final long startNanos;

        Measurement(long fromOffset, long startNanos) {
            this.fromOffset = fromOffset;
            this.startNanos = startNanos;
        }

        @Override
        public void reached() {
            double tookNanos = (double) Math.max(1, clock.nanoTime() - startNanos);
            long inTime = (long) ((confirmed.value() - fromOffset) * (CONFIRM_NANOS / tookNanos));
            long most = Math.min(2 * windowBytes, maxUnflushedBytes);
            windowBytes = Math.max(MIN_WINDOW_BYTES, Math.min(inTime, most));
            isMeasuring.set(false);
        }

        @Override
        public void failed(Throwable cause) {
            // Nothing is confirmed any more, so there is nothing to measure.
        }
    }
}
