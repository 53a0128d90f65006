package io.apogeemq.broker.offset;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
            PENDING_RESET = lookup.findVarHandle(QueuePosition.class, "pendingReset", Reset.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** Offsets in which pulls have found nothing that their filter wants. */
    private record Passed(long from, long to) {
        static final Passed NONE = new Passed(0, 0);
    }

    /** A reset that no consumer has followed yet. */
    private static final class Reset {
        private static final int MAX_TOLD = 256;

        final long target;
        volatile SocketAddress informed = NO_CLIENT; // the last client that was given the target

        /** The first clients that were redirected. Several that read in turn would each displace the last one. */
        private final Set<SocketAddress> told = ConcurrentHashMap.newKeySet();

        Reset(long target) {
            this.target = target;
        }

        void tell(SocketAddress client) {
            informed = client;
            if (told.size() < MAX_TOLD) {
                told.add(client);
            }
        }

        boolean isKnownTo(SocketAddress client) {
            return client == NO_CLIENT || client.equals(informed) || told.contains(client);
        }
    }

    private volatile long committed = ConsumerOffsets.NO_OFFSET;
    private volatile Reset pendingReset; // null: none
    private volatile long pulled = ConsumerOffsets.NO_OFFSET;
    private volatile Passed passed = Passed.NONE;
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
        if (nextOffset <= passed.to) { // a new filter wants some of them
            passed = Passed.NONE;
        }
    }

    void passed(long from, long to) {
        Passed before = passed;
        passed = new Passed(before.to == from ? before.from : from, to);
    }

    /** The committed offset, or the end of the unwanted messages that follow it. */
    long firstWanted() {
        long offset = committed;
        Passed known = passed;
        return offset >= known.from && offset < known.to ? known.to : offset;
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
        if (skippedFrom != NOTHING_SKIPPED && pendingReset == null && offset < committed) {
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
            Reset reset = pendingReset;
            if (reset != null && !follow(reset, offset, client)) {
                return offset == reset.target ? CommitResult.STORED : CommitResult.RESET_PENDING;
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
        Reset reset = pendingReset;
        return new OffsetRow.Cell(queueId, offset, reset != null && reset.target == offset);
    }

    boolean isResetPending() {
        return pendingReset != null;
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
            pendingReset = null;
            long now;
            do {
                now = committed;
            } while ((now == recorded || now < offset)
                    && !COMMITTED.compareAndSet(this, now, offset));
        }
        recorded(offset, isReset);
    }

    /** Resets the offset; consumers are redirected until one has learned of it, and reads or commits there. */
    void reset(long offset, BroadcastReset ofMembers) {
        int before = resets;
        resets = before + 1;
        broadcastReset = ofMembers;
        pendingReset = new Reset(offset);
        skippedFrom = Math.min(skippedFrom, committed);
        committed = offset;
        pulled = ConsumerOffsets.NO_OFFSET;
        passed = Passed.NONE;
    }

    /** Notes that a client has nothing left from before a pending reset, so it need not be told. */
    void inform(SocketAddress client) {
        Reset reset = pendingReset;
        if (reset != null) {
            reset.informed = client;
        }
    }

    /**
     * The target of a pending reset, which the caller must tell the client, or {@link
     * ConsumerOffsets#NO_OFFSET}. A client that happens to read at the target is told as well: it
     * must drop what it has fetched.
     */
    long redirect(long offset, SocketAddress client) {
        Reset reset = pendingReset;
        if (reset == null || follow(reset, offset, client)) {
            return ConsumerOffsets.NO_OFFSET;
        }
        reset.tell(client);
        return reset.target;
    }

    /** Completes the reset if a client that knows of it, or the broker itself, is at its target. */
    private boolean follow(Reset reset, long offset, SocketAddress client) {
        if (offset != reset.target || !reset.isKnownTo(client)) {
            return false;
        }
        PENDING_RESET.compareAndSet(this, reset, (Reset) null);
        return true;
    }
}
