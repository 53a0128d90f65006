package io.apogeemq.broker.offset;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * The offsets of one group in one queue: committed, last pulled, and the target of a reset that consumers
 * have not followed yet.
 *
 * <p>Threads: safe for any thread.
 */
final class QueuePosition {
    /** In place of a client's address. */
    static final SocketAddress NO_CLIENT = InetSocketAddress.createUnresolved("none", 0);

    private static final long NOTHING_SKIPPED = Long.MAX_VALUE;

    private static final VarHandle COMMITTED;
    private static final VarHandle PENDING_RESET;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            COMMITTED = lookup.findVarHandle(QueuePosition.class, "committed", long.class);
            PENDING_RESET = lookup.findVarHandle(QueuePosition.class, "pendingReset", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private volatile long committed = ConsumerOffsets.NO_OFFSET;
    private volatile long pendingReset = ConsumerOffsets.NO_OFFSET;
    private volatile long pulled = ConsumerOffsets.NO_OFFSET;
    private volatile long skippedFrom = NOTHING_SKIPPED; // by resets, until the group moves
    private volatile int resets; // only compared, so an increment may be lost
    private volatile BroadcastReset broadcastReset = BroadcastReset.NONE;
    private volatile SocketAddress committer = NO_CLIENT; // the last to commit the current offset
    private volatile SocketAddress reader = NO_CLIENT; // the last to read, or to move the offset

    // What the journal has; written under its lock.
    private long recorded = ConsumerOffsets.NO_OFFSET;
    private boolean isResetRecorded;

    long committed() {
        return committed;
    }

    long pulled() {
        return pulled;
    }

    void pulled(long nextOffset) {
        pulled = nextOffset;
    }

    int resets() {
        return resets;
    }

    BroadcastReset broadcastReset() {
        return broadcastReset;
    }

    void readBy(SocketAddress client) {
        if (reader != client) { // a read is cheaper than a write
            reader = client;
        }
    }

    /** A read below the target of a reset that was followed is a seek. */
    void readAt(long offset) {
        if (skippedFrom != NOTHING_SKIPPED
                && pendingReset == ConsumerOffsets.NO_OFFSET
                && offset < committed) {
            skippedFrom = NOTHING_SKIPPED;
        }
    }

    /** Whether a reset has just skipped this offset. Pull consumers go on committing what they had fetched. */
    boolean isSkipped(long offset) {
        return offset >= skippedFrom && offset < committed;
    }

    /** Whether no other client has overtaken this one. */
    boolean isHeldBy(SocketAddress client) {
        return client.equals(committer) || client.equals(reader);
    }

    /**
     * Commits an offset; while a reset is pending only to its target. The order of reads
     * matters: a reset after the check changes {@code committed} and makes the compare-and-set
     * fail.
     */
    CommitResult commit(long offset, SocketAddress client, boolean mayGoBack) {
        while (true) {
            long now = committed;
            if (redirect(offset) != ConsumerOffsets.NO_OFFSET) {
                return CommitResult.RESET_PENDING;
            }
            if (offset < now && !mayGoBack) {
                return CommitResult.STALE;
            }
            if (offset == now || COMMITTED.compareAndSet(this, now, offset)) {
                if (committer != client) {
                    committer = client;
                }
                if (offset != now) {
                    readBy(client);
                    if (skippedFrom != NOTHING_SKIPPED) {
                        skippedFrom = NOTHING_SKIPPED;
                    }
                }
                return CommitResult.STORED;
            }
        }
    }

    OffsetRow.Cell toCell(int queueId) {
        long offset = committed;
        return new OffsetRow.Cell(queueId, offset, pendingReset == offset);
    }

    boolean isResetPending() {
        return pendingReset != ConsumerOffsets.NO_OFFSET;
    }

    /** Whether consumers have done something that the journal lacks. */
    boolean isUnrecorded() {
        return committed != recorded || isResetPending() != isResetRecorded;
    }

    void recorded(long offset, boolean isReset) {
        recorded = offset;
        isResetRecorded = isReset;
    }

    /** Takes an offset of the journal. Only a reset overrules a higher commit that is not recorded yet. */
    void adopt(long offset, boolean isReset) {
        if (isReset) {
            reset(offset, BroadcastReset.NONE);
        } else {
            pendingReset = ConsumerOffsets.NO_OFFSET;
            long now;
            do {
                now = committed;
            } while ((now == recorded || now < offset)
                    && !COMMITTED.compareAndSet(this, now, offset));
        }
        recorded(offset, isReset);
    }

    /** Resets the offset; consumers are redirected until one reads or commits exactly there. */
    void reset(long offset, BroadcastReset ofMembers) {
        int before = resets;
        resets = before + 1;
        broadcastReset = ofMembers;
        pendingReset = offset;
        skippedFrom = Math.min(skippedFrom, committed);
        committed = offset;
        pulled = ConsumerOffsets.NO_OFFSET;
    }

    /**
     * The target of a pending reset for a consumer at {@code offset}; reaching the target completes
     * the reset.
     */
    long redirect(long offset) {
        long reset = pendingReset;
        if (reset == offset && reset != ConsumerOffsets.NO_OFFSET) {
            PENDING_RESET.compareAndSet(this, reset, ConsumerOffsets.NO_OFFSET);
            return ConsumerOffsets.NO_OFFSET;
        }
        return reset;
    }
}
