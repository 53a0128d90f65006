package io.apogeemq.broker.transaction;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * Which half messages are open, and how the latest others ended. The first decision about a half
 * message counts.
 *
 * <pre>
 * unknown ── stored ──▶ open ── claim ──▶ ending ── finish ──▶ committed, rolled back, given up, moved
 *                         ▲                  │
 *                         └─── release ────┘  (its copy could not be stored)
 * </pre>
 *
 * <p>A ring with six bytes for each half message since the oldest open one. Old ones are moved to
 * the end of the half topic ({@link TransactionChecker}), so it stays small.
 *
 * <p>Threads: safe for any thread; the lock is held for a few instructions.
 */
final class HalfMessages {
    static final long NONE = -1;

    /** Of an open half message: its slots, in a ring that is up to twice as long as needed. */
    static final int BYTES = 16;

    /** Above this many open half messages, new ones are refused. */
    static final int MOST_OPEN = 1_000_000;

    /** Half messages further behind the newest one are moved. */
    static final int USUAL_SPAN = 1 << 20;

    private static final int MOST_SPAN = 2 * USUAL_SPAN;
    private static final int INITIAL_SPAN = 1 << 14;
    private static final int STEP = 1 << 16;

    private static final short UNKNOWN = 0;
    private static final short ENDING = 1 << 14; // with the code of the open half message
    private static final int MOST_CHECKS = ENDING - 2;

    // All fields are guarded by this. Offsets are those of the half topic's queue.

    /** By queue offset: 1 + number of checks of an open half message, else a HalfState or 0. */
    private short[] ring = new short[INITIAL_SPAN];

    private Account[] payers = new Account[INITIAL_SPAN]; // by the same slots; null: nobody pays
    private BitSet commitOnly = new BitSet(); // by the same slots
    private long first; // no half message below is open
    private long end; // of the known ones
    private int open;
    private int ending;

    // Ended, but not yet in the op topic.
    private long[] ended = new long[64];
    private int endedCount;
    private long lowestEnded = Long.MAX_VALUE;
    private long copiesFrom; // their copies are at this physical offset or behind it
    private long copiesTo;

    /**
     * Ended half messages that have to be recorded in the op topic.
     *
     * @param lowest of the queue offsets
     * @param copiesFrom physical offset of the first copy, or lower
     * @param copiesTo end of the last copy
     */
    record Ended(long[] queueOffsets, long lowest, long copiesFrom, long copiesTo) {}

    /** Starts with half messages that are all open. */
    synchronized void load(long from, long to) {
        int span = INITIAL_SPAN;
        while (span < to - from) {
            span *= 2;
        }
        ring = new short[span];
        payers = new Account[span];
        first = from;
        end = to;
        for (long at = from; at < to; at++) {
            ring[slot(at)] = HalfState.OPEN.code;
        }
        open = (int) (to - from);
    }

    /** Tells where the copies begin of half messages that ended before the start. */
    synchronized void setCopiesFrom(long physicalOffset) {
        copiesFrom = physicalOffset;
    }

    /** Sets the number of checks that an open half message had before this start. */
    synchronized void setChecks(long queueOffset, int checks) {
        ring[slot(queueOffset)] =
                (short) (HalfState.OPEN.code + Math.max(0, Math.min(checks, MOST_CHECKS)));
    }

    /** Marks a half message whose end is recorded in the op topic. */
    synchronized void setEnded(long queueOffset) {
        if (isOpen(queueOffset)) {
            settle(queueOffset, HalfState.ENDED);
        }
    }

    synchronized boolean hasRoom() {
        return open < MOST_OPEN && end - first < MOST_SPAN;
    }

    void add(long queueOffset) {
        add(queueOffset, Account.UNLIMITED);
    }

    synchronized void add(long queueOffset, Account payer) {
        while (queueOffset - first >= ring.length) {
            grow();
        }
        while (end <= queueOffset) { // another thread may add those in between later
            ring[slot(end++)] = UNKNOWN;
        }
        ring[slot(queueOffset)] = HalfState.OPEN.code;
        payers[slot(queueOffset)] = payer.user();
        payer.add(Holding.TRANSACTIONS, BYTES);
        open++;
    }

    private void grow() {
        short[] old = ring;
        Account[] oldPayers = payers;
        BitSet oldCommitOnly = commitOnly;
        commitOnly = new BitSet();
        ring = new short[old.length * 2];
        payers = new Account[ring.length];
        for (long at = Math.max(0, end - old.length); at < end; at++) {
            ring[slot(at)] = old[(int) (at & (old.length - 1))];
            payers[slot(at)] = oldPayers[(int) (at & (old.length - 1))];
            commitOnly.set(slot(at), oldCommitOnly.get((int) (at & (old.length - 1))));
        }
    }

    private int slot(long queueOffset) {
        return (int) (queueOffset & (ring.length - 1));
    }

    /**
     * Claims an open half message for the caller, who must then call {@link #finish} or {@link
     * #release}. Any other result than OPEN means that it is not claimed.
     */
    synchronized HalfState claim(long queueOffset) {
        HalfState state = state(queueOffset);
        if (state == HalfState.OPEN) {
            ring[slot(queueOffset)] |= ENDING;
            ending++;
        }
        return state;
    }

    /** The state of a half message, which another thread may be changing. */
    synchronized HalfState state(long queueOffset) {
        if (queueOffset < 0 || queueOffset >= end) {
            return HalfState.UNKNOWN;
        }
        if (queueOffset < end - ring.length) {
            return HalfState.ENDED;
        }
        short code = ring[slot(queueOffset)];
        if (code == UNKNOWN) {
            return queueOffset < first ? HalfState.ENDED : HalfState.UNKNOWN;
        }
        if (code < 0) {
            return HalfState.ofEnded(code);
        }
        return (code & ENDING) != 0 ? HalfState.ENDING : HalfState.OPEN;
    }

    /** Leaves a claimed half message open. */
    synchronized void release(long queueOffset) {
        ring[slot(queueOffset)] &= ~ENDING;
        ending--;
    }

    /**
     * Ends a claimed half message.
     *
     * @param copyEnd end of its copy in the log; 0 if there is none
     */
    synchronized void finish(long queueOffset, HalfState how, long copyEnd) {
        ending--;
        settle(queueOffset, how);
        if (endedCount == ended.length) {
            ended = Arrays.copyOf(ended, endedCount * 2);
        }
        ended[endedCount++] = queueOffset;
        lowestEnded = Math.min(lowestEnded, queueOffset);
        copiesTo = Math.max(copiesTo, copyEnd);
    }

    private void settle(long queueOffset, HalfState how) {
        ring[slot(queueOffset)] = how.code;
        repay(slot(queueOffset));
        commitOnly.clear(slot(queueOffset));
        open--;
        while (first < end && ring[slot(first)] < 0) {
            first++;
        }
    }

    /**
     * Takes the half messages that ended since the last call.
     *
     * @param logEnd end of the log, read before this call
     */
    synchronized Ended takeEnded(long logEnd) {
        Ended taken =
                new Ended(Arrays.copyOf(ended, endedCount), lowestEnded, copiesFrom, copiesTo);
        endedCount = 0;
        lowestEnded = Long.MAX_VALUE;
        if (ending == 0) { // else a copy may already be in the log
            copiesFrom = logEnd;
        }
        return taken;
    }

    /** How many {@link #takeEnded} would return now. */
    synchronized int endedCount() {
        return endedCount;
    }

    /** Whether half messages have ended since the last {@link #takeEnded}, or are about to. */
    synchronized boolean hasEnded() {
        return endedCount > 0 || ending > 0;
    }

    /** No copy below this physical offset belongs to what {@link #takeEnded} will return. */
    synchronized long copiesFrom() {
        return endedCount > 0 || ending > 0 ? copiesFrom : Long.MAX_VALUE;
    }

    /** End of the last copy so far. */
    synchronized long copiesTo() {
        return copiesTo;
    }

    /** Notes that the producer was asked about an open half message. */
    synchronized void countCheck(long queueOffset) {
        short code = ring[slot(queueOffset)];
        if (code > 0 && (code & ~ENDING) <= MOST_CHECKS) {
            ring[slot(queueOffset)]++;
        }
    }

    /** Notes whether the producer that is asked now may only commit. */
    synchronized void setCommitOnly(long queueOffset, boolean isCommitOnly) {
        if (isOpen(queueOffset)) {
            commitOnly.set(slot(queueOffset), isCommitOnly);
        }
    }

    /** Whether the producer that was asked last may only commit. */
    synchronized boolean isCommitOnly(long queueOffset) {
        return isOpen(queueOffset) && commitOnly.get(slot(queueOffset));
    }

    /** The producer has answered, so the questions so far are no reason to give up. */
    synchronized void forgetChecks(long queueOffset) {
        if (isOpen(queueOffset)) {
            ring[slot(queueOffset)] -= (short) checks(queueOffset);
        }
    }

    synchronized boolean isOpen(long queueOffset) {
        return queueOffset >= first && queueOffset < end && ring[slot(queueOffset)] > 0;
    }

    /** How often the producer was asked about a half message; 0 if it is not open. */
    synchronized int checks(long queueOffset) {
        return isOpen(queueOffset) ? (ring[slot(queueOffset)] & ~ENDING) - HalfState.OPEN.code : 0;
    }

    /** The first open half message from this queue offset on, or {@link #NONE}. */
    long nextOpen(long from) {
        return next(from, code -> code > 0 && (code & ENDING) == 0);
    }

    /** The same, but it may also be one that is being added or ended. */
    long nextUnended(long from) {
        return next(from, code -> code >= 0);
    }

    private long next(long from, IntPredicate isWanted) {
        long at = from;
        while (at >= 0) {
            long found = nextWithinStep(at, isWanted);
            if (found >= 0 || found == NONE) {
                return found;
            }
            at = ~found;
        }
        return NONE;
    }

    /** Returns the complement of the offset where the search goes on, so that others get the lock. */
    private synchronized long nextWithinStep(long from, IntPredicate isWanted) {
        long at = Math.max(from, first);
        long limit = Math.min(end, at + STEP);
        while (at < limit) {
            if (isWanted.test(ring[slot(at)])) {
                return at;
            }
            at++;
        }
        return at < end ? ~at : NONE;
    }

    /** Below this queue offset all half messages were returned by {@link #takeEnded}. */
    synchronized long firstUnrecorded() {
        return Math.min(first, lowestEnded);
    }

    /** End of the known half messages. */
    synchronized long end() {
        return end;
    }

    /** Who pays for an open half message. */
    synchronized Account payer(long queueOffset) {
        Account payer = isOpen(queueOffset) ? payers[slot(queueOffset)] : null;
        return payer == null ? Account.UNLIMITED : payer;
    }

    synchronized void repayAll() {
        for (int slot = 0; slot < payers.length; slot++) {
            repay(slot);
        }
    }

    private void repay(int slot) {
        if (payers[slot] != null) {
            payers[slot].giveBack(Holding.TRANSACTIONS, BYTES);
            payers[slot] = null;
        }
    }

    /** Number of open half messages. */
    synchronized int openCount() {
        return open;
    }
}
