package io.apogeemq.store.queue;

/**
 * Decides how many queues each checkpoint flushes. A flush costs the same for one entry as for a thousand, and a start
 * after a crash replays the log behind the oldest unflushed entry.
 *
 * <p>Up to {@link #FEW} dirty queues are flushed together, when the log is a sixteenth of a file ahead of them. More take
 * turns at the same cost: one queue for each 64 KiB of log, with the usual files. Their lag grows with their number, up
 * to half a file. Beyond that the turns get quicker.
 *
 * <p>Threads: confined to the checkpoint thread, except for {@link #hurryBelow}.
 */
final class FlushPace {

    private static final int FEW = 1024;

    /** The lag of many queues is at most so many times that of few. */
    private static final int MOST_LAGS = 8;

    /** Under light traffic, a few queues wait for this many checkpoints, which is a minute by default. */
    private static final int ROUNDS_PER_FORCE = 12;

    /** More wait longer, so that light traffic costs about so many flushes for each checkpoint. */
    private static final int FORCES_PER_ROUND = 5;

    private static final int MOST_ROUNDS_PER_FORCE = 60 * ROUNDS_PER_FORCE;

    /** The checkpoint and a stop wait for the end of a round. */
    private static final long LONGEST_ROUND_NANOS = 1_000_000_000;

    private final QueueTableConfig config;
    private long dispatchedBelow = -1; // at the beginning of this round
    private boolean isIdle;
    private int roundsWaited;
    private double dueQueues;
    private long overdueBelow;
    private volatile long neededBelow; // written by: retention

    FlushPace(QueueTableConfig config) {
        this.config = config;
    }

    /** @param onDiskBelow the entries of all records below are flushed */
    void beginRound(long dispatchedNow, long onDiskBelow, int dirtyQueues) {
        long grown = dispatchedBelow < 0 ? 0 : dispatchedNow - dispatchedBelow;
        if (isIdle && grown > 0 && dirtyQueues > FEW) {
            dueQueues = 0; // what a pause has not flushed waits for its turn again
        }
        isIdle = dispatchedNow == dispatchedBelow;
        dispatchedBelow = dispatchedNow;
        double lags = Math.max(1, Math.min(MOST_LAGS, (double) dirtyQueues / FEW));
        double allowedLag = lags * config.unforcedLogBytes();
        int longestWait =
                Math.max(
                        ROUNDS_PER_FORCE,
                        Math.min(MOST_ROUNDS_PER_FORCE, dirtyQueues / FORCES_PER_ROUND));
        if (dirtyQueues > FEW && !isIdle) {
            dueQueues += dirtyQueues * Math.max(grown / allowedLag, 1.0 / longestWait);
        } else if (isIdle
                || dispatchedNow - onDiskBelow >= allowedLag
                || ++roundsWaited >= longestWait) {
            roundsWaited = 0;
            dueQueues = dirtyQueues;
        }
        dueQueues = Math.min(dueQueues, dirtyQueues);
        double mostLag = allowedLag - config.unforcedLogBytes() + config.mostUnforcedLogBytes();
        overdueBelow =
                Math.min(dispatchedNow, Math.max(neededBelow, (long) (dispatchedNow - mostLag)));
    }

    /** Whether the queue that has waited longest is to be flushed. */
    boolean isDue(long onDiskBelow) {
        return dueQueues >= 1 || isOverdue(onDiskBelow);
    }

    /** Whether the flushes must go on without pauses. */
    boolean isOverdue(long onDiskBelow) {
        return onDiskBelow < overdueBelow;
    }

    void flushedOne() {
        dueQueues = Math.max(0, dueQueues - 1);
    }

    /** How long this round may take. It is longer while messages arrive, because the log to replay then grows. */
    long budgetNanos(long onDiskBelow) {
        if (isOverdue(onDiskBelow)) {
            return LONGEST_ROUND_NANOS;
        }
        return (isIdle ? config.idleForce() : config.busyForce()).toNanos();
    }

    /** Makes the entries of the records below a physical offset overdue. */
    void hurryBelow(long physicalOffset) {
        neededBelow = physicalOffset;
    }
}
