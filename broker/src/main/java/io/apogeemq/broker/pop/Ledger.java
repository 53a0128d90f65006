package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.CommitResult;
import io.apogeemq.broker.offset.CommittedOffsets;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Which messages of a {@link PopQueue} are open: the leases between the committed offset and the next offset to pop.
 *
 * <p>The group's committed offset is the first message that is not acknowledged. So whatever knows nothing of
 * leases (a pull, an older slave, a copy job, a lost file) repeats messages and skips none. If somebody else moves
 * that offset, the leases follow: forwards, those that it passes end; backwards, those from there on; by a reset, all. Leases lie
 * below it only after {@link Endings#handOver}. Those outlast any commit.
 *
 * <p>Threads: guarded by its monitor, which is not held while messages are read. A step that changes leases holds it
 * from {@link #follow} to {@link #settle}. Methods that are not synchronized are for such steps.
 */
final class Ledger {
    private static final int CHARGE_STEP_BYTES = 4096;

    /** From so many leases on, a row is cut into pages, until half of them are left. */
    private static final int PAGED_LEASES = 256;

    /** By how much the clocks of two masters may differ. */
    private static final long MAX_SKEW_MILLIS = 30_000;

    private final PopQueue queue;
    private final CommittedOffsets offsets;
    private final Leases leases;
    private final LeaseCharge charge;
    private final LeasePages pages = new LeasePages();
    private final Shelf shelf = new Shelf(pages);

    private volatile Lines lines = Lines.NONE; // read without the lock by isByKey
    private long next = ConsumerOffsets.NO_OFFSET;
    private long committed = ConsumerOffsets.NO_OFFSET; // as last seen or set here
    // How the last handovers moved the offset, until their record is known to be safe.
    private long handedFrom = ConsumerOffsets.NO_OFFSET;
    private long handedTo = ConsumerOffsets.NO_OFFSET;
    private int resets;
    private long firstDeadline = Long.MAX_VALUE; // none is earlier
    private boolean isPaged;
    private long pageBytes; // as last recorded; the lines of keys count their own
    private boolean isChanged;
    private boolean isWatched;
    private boolean isClosed;

    Ledger(PopQueue queue, CommittedOffsets offsets, Leases leases) {
        this.queue = queue;
        this.offsets = offsets;
        this.leases = leases;
        this.charge = new LeaseCharge(queue.owner());
        this.resets = offsets.resets(queue.owner().group(), queue.topic(), queue.queueId());
    }

    Leases leases() {
        return leases;
    }

    Shelf shelf() {
        return shelf;
    }

    Lines lines() {
        return lines;
    }

    long committed() {
        return committed;
    }

    long next() {
        return next;
    }

    void setNext(long offset) {
        next = offset;
    }

    long firstDeadline() {
        return firstDeadline;
    }

    void setFirstDeadline(long deadline) {
        firstDeadline = deadline;
    }

    void noteDeadline(long deadline) {
        firstDeadline = Math.min(firstDeadline, deadline);
    }

    boolean isClosed() {
        return isClosed;
    }

    synchronized int size() {
        return leases.size() + shelf.size();
    }

    boolean isByKey() {
        return lines instanceof KeyLines;
    }

    boolean hasOrderlyLeases() {
        int first = leases.firstFrom(committed);
        return first != Leases.NONE && leases.grant(first).isOrderly();
    }

    // ---- the committed offset

    /** Gives a group without an offset its first one. */
    synchronized void startAt(long offset) {
        follow();
        if (!isClosed && next == ConsumerOffsets.NO_OFFSET) {
            store(offset);
        }
    }

    /** Follows what others have done to the committed offset. */
    void follow() {
        int resetsNow = offsets.resets(queue.owner().group(), queue.topic(), queue.queueId());
        long now = offsets.committed(queue.owner().group(), queue.topic(), queue.queueId());
        if (resetsNow == resets && (now == committed || isBelowHandedOver(now))) {
            return;
        }
        int before = size();
        if (now < committed || resetsNow != resets) {
            endLeases(resetsNow != resets ? 0 : now, Long.MAX_VALUE);
            next = now;
        } else {
            endLeases(committed, now);
            next = Math.max(next, now);
        }
        committed = now;
        resets = resetsNow;
        if (size() != before) {
            noteChange();
        }
    }

    /** A member that began behind such a lease may still commit, so the lease must stay below {@link #committed}. */
    private boolean isBelowHandedOver(long offset) {
        int first = offset >= 0 && offset < committed ? leases.firstFrom(offset) : Leases.NONE;
        return first != Leases.NONE && leases.offset(first) < committed;
    }

    boolean followsReset(long from) {
        if (isResetPending() && store(from) != CommitResult.STORED) {
            resets--; // it came while this queue was following it: follow again
            return false;
        }
        return true;
    }

    /** Call after each change: commits up to the first lease. */
    void settle() {
        int first = leases.firstFrom(committed);
        commit(Math.min(shelf.first(), first == Leases.NONE ? next : leases.offset(first)));
        noteChange();
    }

    /** If a reset or a pull is faster, the next {@link #follow} finds that. */
    void commit(long offset) {
        if (offset > committed && store(offset) == CommitResult.STORED) {
            committed = offset;
        }
    }

    /** For {@link Endings#handOver}. */
    void commitBehindLeases() {
        handedFrom = beforeHandOver(committed);
        handedTo = next;
        commit(next);
        settle();
    }

    /** Where pulls may begin in place of a committed offset, if the next master may not know of the handover. */
    synchronized long beforeHandOver(long offset) {
        return offset == handedTo ? handedFrom : offset;
    }

    synchronized void noteHandOverSafe(long offset) {
        if (offset == handedTo) {
            handedFrom = offset;
        }
    }

    private CommitResult store(long offset) {
        return offsets.commit(queue.owner().group(), queue.topic(), queue.queueId(), offset);
    }

    private boolean isResetPending() {
        return offsets.isResetPending(queue.owner().group(), queue.topic(), queue.queueId());
    }

    // ---- changes

    void remove(int index) {
        long offset = leases.offset(index);
        leases.remove(index);
        lines.leave(offset);
    }

    void endLeases(long from, long to) {
        shelf.remove(from, to);
        for (int index = leases.firstFrom(from);
                index != Leases.NONE && leases.offset(index) < to;
                index = leases.after(index)) {
            remove(index);
        }
    }

    /** Has all from the first open message on come again. */
    void rewind() {
        endLeases(committed, next);
        next = committed;
        endLines();
        settle();
    }

    /** Has all from the first shelved message on come again. */
    void rewindToShelf() {
        if (shelf.size() > 0) {
            next = shelf.first();
            endLeases(next, Long.MAX_VALUE);
            settle();
        }
    }

    void beginLines() {
        lines = new KeyLines(leases);
        noteOrder();
    }

    void endLines() {
        if (isByKey()) {
            leases.endWaiting();
            lines = Lines.NONE;
            noteOrder();
        }
    }

    private void noteOrder() {
        if (size() > 0) {
            noteChange();
        }
    }

    void noteChange() {
        isChanged = true;
        charge.resize(bytes());
        charge.count(leases.size() - leases.putOff(), leases.putOff() + shelf.size());
        if (!isWatched) {
            isWatched = true;
            queue.watch();
        }
    }

    /** The group or the topic is gone. */
    synchronized void close() {
        isClosed = true;
        endLeases(0, Long.MAX_VALUE);
        noteChange();
        stopCharging();
    }

    synchronized void stopCharging() {
        charge.stop();
    }

    synchronized void chargeAnew() {
        charge.renew(bytes());
    }

    private long bytes() {
        long others = lines.bytes(next) + shelf.bytes() + pageBytes;
        return leases.bytes()
                + (others + CHARGE_STEP_BYTES - 1) / CHARGE_STEP_BYTES * CHARGE_STEP_BYTES;
    }

    // ---- the journal

    /** The queue, if it has changed since the last call. */
    synchronized Optional<LeaseRow> takeChange() {
        follow();
        if (!isChanged) {
            return Optional.empty();
        }
        isChanged = false;
        if (isPaged != needsPages()) {
            isPaged = !isPaged;
            leases.noteChangesIn(isPaged ? pages : null);
            pages.noteAll(leases);
        }
        pageBytes = isPaged && !isByKey() ? LeasePages.bytesInUse(leases) : 0;
        var cell = new OffsetRow.Cell(queue.queueId(), committed, isResetPending());
        return Optional.of(
                new LeaseRow(
                        cell,
                        LeaseRow.encode(
                                new LeaseRow.Head(committed, next, isByKey()),
                                leases,
                                shelf,
                                isPaged),
                        pages.take(leases, shelf, isPaged)));
    }

    /** After a lost page, all comes again from the committed offset. So leases below that need a whole row. */
    private boolean needsPages() {
        return isByKey()
                || (leases.size() > (isPaged ? PAGED_LEASES / 2 : PAGED_LEASES)
                        && leases.offset(leases.first()) >= committed
                        && !hasOrderlyLeases()
                        && !queue.isChannel());
    }

    /** The last change did not reach the journal. */
    synchronized void keepChange(LeaseRow row) {
        pages.noteUnrecorded(row.pages());
        noteChange();
    }

    /** Stops being watched if nothing is left to end or to record. */
    synchronized void restIfIdle() {
        if (!isChanged && size() == 0) {
            isWatched = false;
            leases.shrink();
            endLines();
            charge.resize(bytes());
            queue.owner().unwatch(queue);
        }
    }

    /**
     * Takes a recorded row. If it is damaged or outdated, pops begin at the committed offset.
     *
     * @param end of the queue in the store
     * @return false if it is damaged
     */
    synchronized boolean restore(byte[] row, SortedMap<Long, byte[]> recordedPages, long end) {
        pages.noteAgain(recordedPages); // a former master may have other ones
        Optional<LeaseRow.Head> head = LeaseRow.decode(row, recordedPages, leases, shelf);
        boolean isIntact = head.isPresent();
        if (isIntact) {
            committed = head.get().committed();
            next = head.get().next();
            if (head.get().isByKey()) {
                beginLines();
            }
        }
        if (!isIntact || next > end || isResetPending()) {
            endLeases(0, Long.MAX_VALUE);
            committed = ConsumerOffsets.NO_OFFSET;
            next = ConsumerOffsets.NO_OFFSET;
        }
        firstDeadline = 0;
        follow();
        noteChange();
        return isIntact;
    }

    /** Another master has set the deadlines by its clock. Where the order depends on them, their time begins again. */
    synchronized void allowForOtherClock(long now) {
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            boolean mayBeInWork =
                    leases.state(index) == State.OUT || leases.state(index) == State.PUT_OFF;
            if (mayBeInWork && (isByKey() || leases.grant(index).isOrderly())) {
                long elapsed = Math.max(0, now - leases.changedAt(index));
                long extra = Math.min(elapsed, MAX_SKEW_MILLIS);
                leases.change(
                        index,
                        leases.state(index),
                        leases.changedAt(index) + extra,
                        leases.deadline(index) + extra);
            }
        }
    }

    // ---- progress

    /** Empty while the committed offset tells all. */
    synchronized Optional<OpenMessages> standing() {
        follow();
        if (size() == 0) {
            return Optional.empty();
        }
        int waiting = leases.putOff() + shelf.size() - shelf.ready();
        int returned = leases.count(State.READY) + leases.count(State.WAITING) + shelf.ready();
        long oldest = leases.size() == 0 ? next : leases.offset(leases.first());
        return Optional.of(
                new OpenMessages(
                        next,
                        size() - waiting - returned,
                        waiting,
                        returned,
                        Math.min(oldest, shelf.first())));
    }

    /** The ranges between the leases. None if they are orderly: all from the first one on comes again. */
    synchronized List<CopyRange> finished() {
        follow();
        return hasOrderlyLeases()
                ? List.of()
                : shelf.gaps(leases, queue.queueId(), committed, next);
    }

    /** Empty if the message was not popped yet. */
    synchronized Optional<LeaseState> lease(long offset) {
        follow();
        int index = leases.find(offset);
        if (index == Leases.NONE) {
            return offset < next && !shelf.has(offset)
                    ? Optional.of(LeaseState.ENDED)
                    : Optional.empty();
        }
        if (!leases.wasPopped(index)) {
            return Optional.empty();
        }
        return Optional.of(
                new LeaseState(
                        false,
                        leases.attempts(index),
                        leases.state(index) == State.PUT_OFF ? leases.deadline(index) : 0,
                        leases.grant(index).dropsExpired() ? Redelivery.PUSH_CONSUMER_RETRIES : 0));
    }
}
