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
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Tells whether the log has room for more sends, and wakes those that wait for it.
 *
 * <pre>
 * backlog                        limit                        why
 * written, not on disk           maxUnflushedBytes            Linux would block the io threads
 * written, not confirmed         the ConfirmWindow            all topics wait behind it
 * </pre>
 *
 * The second exists only where answers wait for a flush or for slaves. Beyond each limit lies a
 * reserve for quiet topics.
 *
 * <p>Threads: safe for any thread. The scheduler polls the backlog, only during a shortage.
 */
final class LogRoom {
    private static final long POLL_MILLIS = 2;

    private final FlushBacklog log;
    private final OffsetWatermark confirmed;
    private final BooleanSupplier isWritable;
    private final ScheduledExecutorService scheduler;
    private final Clock clock;
    private final IntSupplier brokers;
    private final FlushSteps steps;
    private final ConfirmWindow window;
    private final Set<Runnable> waiters = new LinkedHashSet<>(); // guarded by itself
    private boolean isPolling; // guarded by waiters
    private volatile long maxUnflushedBytes; // written by: admin

    /**
     * @param isWritable false while the store or the replicas refuse messages
     * @param brokers how many divide {@code maxUnflushedBytes}, because they share the page cache
     */
    LogRoom(
            FlushBacklog log,
            OffsetWatermark confirmed,
            BooleanSupplier isWritable,
            long maxUnflushedBytes,
            IntSupplier brokers,
            ScheduledExecutorService scheduler,
            Clock clock) {
        this.log = log;
        this.confirmed = confirmed;
        this.isWritable = isWritable;
        this.maxUnflushedBytes = maxUnflushedBytes;
        this.scheduler = scheduler;
        this.clock = clock;
        this.brokers = brokers;
        this.steps = new FlushSteps(log.forcedOffset(), clock.nanoTime());
        this.window = new ConfirmWindow(confirmed, this::shareBytes, clock);
    }

    void limitUnflushed(long bytes) {
        maxUnflushedBytes = bytes;
    }

    /** Hot: a few volatile reads while both backlogs are below half their limits. */
    boolean hasRoom() {
        long written = log.writtenOffset();
        long forced = log.forcedOffset();
        long unflushed = written - forced;
        long share = shareBytes();
        if (unflushed >= share / 2) {
            log.hurry();
            unflushed += steps.heldBack(forced, clock.nanoTime());
        }
        // Nobody needs to wait for the refusal of a full or broken disk, or of a replaced master.
        return (window.hasRoom(written) && unflushed < share) || !isWritable.getAsBoolean();
    }

    /** Whether a quiet topic may still send although there is no room. */
    boolean hasReserve() {
        return unflushedBytes() < shareBytes() * 5 / 4
                && unconfirmedBytes() < window.timelyBytes() * 3 / 2;
    }

    /** Why there is no room, for producers. */
    String shortage() {
        return unconfirmedBytes() >= window.bytes() && !isDiskBehind()
                ? "flushing or the slaves are too slow"
                : "the disk is too slow";
    }

    boolean isDiskBehind() {
        return unflushedBytes() >= shareBytes();
    }

    long unflushedBytes() {
        return Math.max(0, log.writtenOffset() - log.forcedOffset());
    }

    long unconfirmedBytes() {
        return Math.max(0, log.writtenOffset() - confirmed.value());
    }

    long windowBytes() {
        return window.bytes();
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

    private long shareBytes() {
        return maxUnflushedBytes / brokers.getAsInt();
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
}
