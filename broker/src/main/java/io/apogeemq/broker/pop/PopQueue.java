package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.CommitResult;
import io.apogeemq.broker.offset.CommittedOffsets;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * One group's place in one queue: the next offset to pop, and the leases below it.
 *
 * <p>The group's committed offset is the first message that is not acknowledged. So whatever knows nothing of
 * leases (a pull, an older slave, a copy job, a lost file) repeats messages and skips none. If somebody else moves
 * that offset, the leases follow: forwards, those that it passes end; backwards or by a reset, all do. Leases lie
 * below it only after {@link #handOver}.
 *
 * <pre>
 * OUT ──change──▶ PUT_OFF, GIVEN_BACK          an ack ends any state but ENDING
 * OUT, PUT_OFF ──time over──▶ ENDING ──▶ copied to a retry topic or the dead letters
 *                                    └─▶ READY, if orderly or no copy can be made
 * GIVEN_BACK ──time over──▶ READY ──pop──▶ OUT
 * PUT_OFF, GIVEN_BACK ◀──▶ the {@link Shelf}
 * WAITING ──the lease before it in its key ends──▶ READY
 * </pre>
 *
 * <p>If the group is ordered by key, a message gets its lease when the {@link LookAhead} reads it, and is retried in
 * place like an orderly one. {@link Lines} knows who waits for whom, {@link Expiry} the rules for leases whose
 * time is over, and {@link LeaseRow} the recorded form.
 *
 * <p>Threads: guarded by its monitor, which is not held while messages are read. So an ack in time always counts.
 */
final class PopQueue {
    /** In place of an offset: orderly leases are open, or the queue is closed. */
    static final long BLOCKED = -2;

    private static final int CHARGE_STEP_BYTES = 4096;
    private static final int[] ALL_NEW = {};

    /** A move makes no more leases in the heap. It is more than a usual look-ahead. */
    private static final int MAX_READY = 8192;

    /** What a receipt was good for. */
    enum Validity {
        /** It held the message. */
        VALID,
        /** The message was popped, and has no lease any more. */
        DONE,
        /** The message is somebody else's, or nobody's. */
        STALE,
        /** Nobody can tell until the {@link Shelver} has fetched the lease. */
        SHELVED
    }

    /** Where pops and the {@link LeaseKeeper} find a queue. */
    interface Home {
        /** The queue may have something for a waiting pop. */
        void offer(PopQueue queue);

        /** The queue has leases, or changes to record. */
        default void watch(PopQueue queue) {}
    }

    private final PopTopic owner;
    private final Home home;
    private final TopicMark mark;
    private final String topic;
    private final int queueId;
    private final CommittedOffsets offsets;

    // guarded by this
    private final Leases leases;
    private final OrderlyAttempts orderly = new OrderlyAttempts();
    private final LeasePages pages = new LeasePages();
    private final Shelf shelf = new Shelf(pages);
    private volatile Lines lines = Lines.NONE; // read without the lock by isByKey
    private long next = ConsumerOffsets.NO_OFFSET;
    private long committed = ConsumerOffsets.NO_OFFSET; // as this queue has last seen or set it
    private Charge charge = Charge.NONE; // null: stopped
    private int resets;
    private int counted; // leases that the limits know of
    private int countedAside; // the others
    private long firstDeadline = Long.MAX_VALUE; // none is earlier
    private boolean isChanged;
    private boolean isWatched;
    private boolean isClosed;
    private long awaitedSinceMillis; // 0 unless pops wait for the archive

    PopQueue(PopTopic owner, TopicMark mark, int queueId, ConsumerOffsets offsets) {
        this.owner = owner;
        this.home = owner;
        this.mark = mark;
        this.topic = owner.storedTopic(mark);
        this.queueId = queueId;
        this.offsets = offsets;
        this.resets = offsets.resets(owner.group(), topic, queueId);
        this.leases = new Leases();
    }

    /** For a channel of the owner's topic. */
    PopQueue(PopTopic owner, String lightQueue, ChannelQueue channel) {
        this.owner = owner;
        this.mark = TopicMark.ORIGINAL;
        this.topic = lightQueue;
        this.queueId = 0;
        this.offsets = channel;
        this.home = channel;
        this.leases = new Leases(Leases.CHANNEL_CAPACITY);
    }

    boolean isChannel() {
        return home != owner;
    }

    void offer() {
        home.offer(this);
    }

    synchronized int leaseCount() {
        return leases.size() + shelf.size();
    }

    PopTopic owner() {
        return owner;
    }

    TopicMark mark() {
        return mark;
    }

    /** The one that stores the messages. */
    String topic() {
        return topic;
    }

    int queueId() {
        return queueId;
    }

    // ---- pops

    /** Where new messages begin: an offset, {@link ConsumerOffsets#NO_OFFSET} or {@link #BLOCKED}. */
    synchronized long next(boolean isOrderly) {
        follow();
        return isClosed || (isOrderly && leaseCount() > 0) ? BLOCKED : next;
    }

    /** Notes that a pop lacks the next message, and returns for how many milliseconds pops have done so. */
    synchronized long noteAwaited(long now) {
        awaitedSinceMillis = awaitedSinceMillis == 0 ? now : awaitedSinceMillis;
        return now - awaitedSinceMillis;
    }

    synchronized void noteArrived() {
        awaitedSinceMillis = 0;
    }

    /** Gives a group without an offset its first one. */
    synchronized void startAt(long offset) {
        if (next(false) == ConsumerOffsets.NO_OFFSET) {
            offsets.commit(owner.group(), topic, queueId, offset);
        }
    }

    /** Where a pop reads: at {@link #next}, or at the first open message if it {@link #rewinds}. */
    synchronized long readFrom(Grant grant) {
        return rewinds(grant) ? leases.offset(leases.first()) : next(grant.isOrderly());
    }

    /**
     * Whether a pop gets all from the first open message on, also what is acknowledged behind it. Otherwise that
     * message would be the last one to take effect.
     */
    synchronized boolean rewinds(Grant grant) {
        if (!grant.isOrderly()) {
            return false;
        }
        follow();
        return hasReturned(true, grant.attemptId()) && leases.grant(leases.first()).isOrderly();
    }

    /** The leases that a pop replaces, so that they need no room within the limits. */
    synchronized int replacedBy(Grant grant) {
        return rewinds(grant) ? leases.size() : 0;
    }

    /**
     * Leases messages that were read from {@link #readFrom} on.
     *
     * @param end where the next read begins
     * @return the earlier deliveries of each; empty if all are new, null if another pop was faster
     */
    synchronized int[] leaseOrNull(long from, long[] found, long end, Grant grant) {
        if (!lines.serves(grant.order()) || readFrom(grant) != from || !followsReset(from)) {
            return null;
        }
        int[] attempts = ALL_NEW;
        if (grant.isOrderly()) {
            boolean isRewound = leases.size() > 0;
            int[] counted = orderly.deliver(found, leases, isRewound && isOf(grant.attemptId()));
            attempts = isRewound ? counted : ALL_NEW;
            endLeases(from, Long.MAX_VALUE);
        }
        for (int i = 0; i < found.length; i++) {
            int index = leases.add(found[i], grant);
            if (attempts.length > 0) {
                leases.setAttempts(index, attempts[i]);
            }
        }
        next = end;
        firstDeadline = Math.min(firstDeadline, grant.deadline());
        settle();
        return attempts;
    }

    private boolean followsReset(long from) {
        if (offsets.isResetPending(owner.group(), topic, queueId)
                && offsets.commit(owner.group(), topic, queueId, from) != CommitResult.STORED) {
            resets--; // it came while this queue was following it: follow again
            return false;
        }
        return true;
    }

    /** Whether open messages are due for a pop. */
    synchronized boolean hasReturned(boolean isOrderly, String attemptId) {
        int ready = leases.count(State.READY);
        return isOrderly
                ? leases.size() > 0 && (ready == leases.size() || isRepeatOf(attemptId))
                : ready > 0;
    }

    /** Whether the open leases are those of an orderly pop whose answer seems to be lost. */
    synchronized boolean isRepeatOf(String attemptId) {
        return leases.size() > leases.count(State.READY)
                && leases.count(State.ENDING) == 0
                && isOf(attemptId);
    }

    private boolean isOf(String attemptId) {
        return !attemptId.isEmpty() && attemptId.equals(leases.grant(leases.first()).attemptId());
    }

    /** Leases the first messages that have returned, no more than {@code span} offsets apart. */
    synchronized List<Leased> leaseAgain(Grant grant, int max, int span) {
        follow();
        List<Leased> taken = new ArrayList<>();
        if (!lines.serves(grant.order()) || !hasReturned(grant.isOrderly(), "") || rewinds(grant)) {
            return taken;
        }
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            boolean isFull =
                    taken.size() == max
                            || (!taken.isEmpty()
                                    && leases.offset(index) - taken.get(0).offset() >= span);
            if (isFull) {
                break;
            } else if (leases.state(index) == State.READY) {
                leases.grant(index, grant);
                lines.popped(leases.offset(index), grant.popTime());
                taken.add(Leased.of(leases, index, 0, Leased.Outcome.RETURNED, lines));
            }
        }
        firstDeadline = Math.min(firstDeadline, grant.deadline());
        settle();
        return taken;
    }

    /** Whether a pop would find something, if the store has the messages from {@code begin} to below {@code end}. */
    synchronized boolean hasWork(Ask ask, long begin, long end) {
        if (!canAdapt(ask.order())) {
            return false;
        }
        int waiting = leases.count(State.WAITING);
        boolean mayRead =
                switch (ask.order()) {
                    case NONE -> true;
                    case QUEUE -> leaseCount() == 0;
                    case KEY -> waiting < ask.lookAhead();
                };
        return (mayRead && (next == ConsumerOffsets.NO_OFFSET ? begin : next) < end)
                || hasReturned(ask.isOrderly(), ask.attemptId())
                || (waiting > 0 && !ask.isByKey());
    }

    // ---- order by key

    boolean isByKey() {
        return lines instanceof KeyLines;
    }

    /** Begins or ends the order by key, and returns whether a pop in this order may take messages. */
    synchronized boolean adapt(Order order) {
        if (!canAdapt(order)) {
            return false;
        }
        if (order != Order.KEY) {
            endLines();
        } else if (!isByKey()) {
            if (hasOrderlyLeases()) {
                rewind();
            }
            rewindToShelf(); // its keys are not known
            beginLines();
        }
        return true;
    }

    /** A switch between the order of the queue and that of its keys waits until no consumer has a message. */
    private boolean canAdapt(Order order) {
        follow();
        boolean isSwitch =
                isByKey() ? order == Order.QUEUE : order == Order.KEY && hasOrderlyLeases();
        return !isClosed && (!isSwitch || leases.isNothingOut());
    }

    synchronized boolean hasOutFor(String attemptId) {
        return leases.firstOutFor(attemptId, leases.first()) != Leases.NONE;
    }

    /** Takes back the messages of a pop whose answer seems to be lost. No attempt counts. */
    synchronized void takeBackAttempt(String attemptId) {
        for (int index = leases.firstOutFor(attemptId, leases.first());
                index != Leases.NONE;
                index = leases.firstOutFor(attemptId, leases.after(index))) {
            takeBack(leases.offset(index), leases.grant(index).popTime());
        }
    }

    synchronized long firstWithoutKey() {
        return lines.firstWithoutKey();
    }

    synchronized void setKey(long offset, long key) {
        if (lines.firstWithoutKey() == offset) {
            lines.join(leases.find(offset), key);
        }
    }

    /** How many more keys to read for a pop: none if enough is ready. */
    synchronized int roomAhead(int wanted, int lookAhead) {
        return leases.count(State.READY) >= wanted ? 0 : lookAhead - leases.count(State.WAITING);
    }

    /**
     * Puts messages that were read from {@link #next} on into their lines, as far as the look-ahead has room.
     *
     * @param end where the next read begins
     * @return false if another pop was faster, or a key has to be fetched from the shelf
     */
    synchronized boolean lineUp(long from, long[] found, long[] keys, long end, int lookAhead) {
        if (next(false) != from
                || !lines.serves(Order.KEY)
                || mayHaveShelved(keys)
                || !followsReset(from)) {
            return false;
        }
        int taken = 0;
        for (; taken < found.length && leases.count(State.WAITING) < lookAhead; taken++) {
            lines.join(leases.addUnpopped(found[taken]), keys[taken]);
        }
        next = taken < found.length ? found[taken] : end;
        settle();
        return true;
    }

    synchronized List<KeyHold> oldestHolds(int max, int lookAhead) {
        follow();
        return lines.oldestHolds(max, lookAhead);
    }

    private boolean hasOrderlyLeases() {
        int first = leases.firstFrom(committed);
        return first != Leases.NONE && leases.grant(first).isOrderly();
    }

    private void beginLines() {
        lines = new KeyLines(leases);
        leases.noteChangesIn(pages);
        notePages();
    }

    private void endLines() {
        if (isByKey()) {
            leases.endWaiting();
            lines = Lines.NONE;
            leases.noteChangesIn(null);
            notePages();
        }
    }

    private void notePages() {
        if (leaseCount() > 0) {
            pages.noteAll(leases);
            noteChange();
        }
    }

    /** Ends the lease of a message that is no longer stored. */
    synchronized void forget(long offset) {
        follow();
        endLeases(offset, offset + 1);
        settle();
    }

    // ---- the shelf

    synchronized int putOffInHeap() {
        return leases.putOff();
    }

    synchronized int inHeap(State state) {
        return leases.count(state);
    }

    synchronized List<ShelfPage> shelfPages(Predicate<ShelfPage> isWanted) {
        return shelf.pages(isWanted);
    }

    synchronized boolean mayHaveShelved(long[] keys) {
        return !shelf.pages(it -> it.mayHaveAny(keys)).isEmpty();
    }

    /** The leases that are put off beyond a time, and that no other message waits for. */
    synchronized List<Shelved> shelvable(long dueAfter) {
        follow();
        return alone(it -> leases.state(it).isPutOff() && leases.deadline(it) > dueAfter);
    }

    private List<Shelved> alone(IntPredicate isWanted) {
        List<Shelved> found = new ArrayList<>();
        for (int index : leases.indexesFrom(committed).filter(isWanted).toArray()) {
            OptionalLong key = lines.keyIfAlone(leases.offset(index));
            if (key.isPresent() && !leases.grant(index).isOrderly()) {
                found.add(Shelved.of(leases, index, key.getAsLong()));
            }
        }
        return found;
    }

    synchronized void shelve(long dueAfter) {
        shelve(shelvable(dueAfter));
    }

    private void shelve(List<Shelved> leaving) {
        shelf.add(leaving, isByKey());
        leaving.forEach(it -> remove(leases.find(it.offset())));
        leases.shrink();
        noteChange();
    }

    synchronized void changePage(ShelfPage page, Consumer<ShelfPage> change) {
        shelf.change(page, change);
        noteChange();
    }

    /** Brings leases of a page back into the heap; false if this is not its content. */
    synchronized boolean unshelve(
            ShelfPage page, List<Shelved> content, Predicate<Shelved> isWanted) {
        List<Shelved> all = page.ownOf(content);
        if (all.size() != page.count()) {
            return false;
        }
        List<Shelved> taken = shelf.take(page, all, isWanted, isByKey());
        long withoutKey = lines.firstWithoutKey();
        leases.insert(taken);
        for (Shelved lease : taken) {
            firstDeadline = Math.min(firstDeadline, lease.deadline());
            if (withoutKey < 0 || lease.offset() < withoutKey) {
                lines.join(leases.find(lease.offset()), lease.key());
            }
        }
        noteChange();
        if (page.isReady()) {
            offer();
        }
        return true;
    }

    /** The same for a page whose content is lost. Without its keys, only reading the queue again keeps their order. */
    synchronized void unshelveLost(ShelfPage page, Predicate<Shelved> isWanted, long now) {
        if (isByKey() && page.count() > 0) {
            rewindToShelf();
            offer();
        } else {
            unshelve(
                    page,
                    Arrays.stream(page.offsets())
                            .mapToObj(it -> Shelved.guessed(it, page.due(), now))
                            .toList(),
                    isWanted);
        }
    }

    /** The messages below an offset are no longer stored. */
    synchronized void forgetShelvedBelow(long offset) {
        follow();
        if (offset > shelf.first()) {
            shelf.remove(0, offset);
            settle();
        }
    }

    /** Has all from the first shelved message on come again. */
    private void rewindToShelf() {
        if (shelf.size() > 0) {
            next = shelf.first();
            endLeases(next, Long.MAX_VALUE);
            settle();
        }
    }

    // ---- receipts

    /** Whether a receipt holds its message, or only the shelf can tell. */
    synchronized boolean mayHold(long offset, long popTime) {
        Validity validity = validity(leases.find(offset), offset, popTime);
        return validity == Validity.VALID || validity == Validity.SHELVED;
    }

    /** Hot. */
    synchronized Validity acknowledge(long offset, long popTime) {
        follow();
        int index = leases.find(offset);
        Validity validity = validity(index, offset, popTime);
        if (validity == Validity.VALID) {
            Grant grant = leases.grant(index);
            remove(index);
            settle();
            if (grant.dropsExpired()) {
                grant.prefetcher().acknowledged();
            }
            if (lines.orderOf(grant).isUnblocked(leases)) {
                offer();
            }
        }
        return validity;
    }

    /**
     * Sets another deadline.
     *
     * @return the pop time of the new receipt; empty if the old one holds no message
     */
    synchronized OptionalLong change(
            long offset, long popTime, long now, long deadline, boolean isGivenBack) {
        follow();
        int index = leases.find(offset);
        if (validity(index, offset, popTime) != Validity.VALID) {
            return OptionalLong.empty();
        }
        long changedAt = Math.max(now, leases.changedAt(index));
        // The attempt of a ready message is counted already.
        boolean isFree = isGivenBack || leases.state(index) == State.READY;
        State state =
                !isFree
                        ? State.PUT_OFF
                        : deadline > now ? State.GIVEN_BACK : lines.returned(offset);
        leases.change(index, state, changedAt, deadline);
        firstDeadline = Math.min(firstDeadline, deadline);
        settle();
        if (state == State.READY) {
            offer();
        }
        Grant grant = leases.grant(index);
        return OptionalLong.of(grant.isOrderly() ? grant.popTime() : changedAt);
    }

    /** Ends the leases that are held for a connection, after a second for its last acks. No attempt counts. */
    synchronized void giveBackHeld(Connection holder, long now) {
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            Grant grant = leases.grant(index);
            if (leases.state(index) == State.OUT && holder.equals(grant.holder())) {
                change(leases.offset(index), grant.popTime(), now, now + 1000, true);
            }
        }
    }

    /** Takes back a message that did not leave the broker. */
    void takeBack(long offset, long popTime) {
        change(offset, popTime, popTime, popTime, true);
    }

    private Validity validity(int index, long offset, long popTime) {
        if (index == Leases.NONE) {
            return shelf.has(offset)
                    ? Validity.SHELVED
                    : offset < next ? Validity.DONE : Validity.STALE;
        }
        State state = leases.state(index);
        return leases.hasReceipt(index, popTime) && state != State.ENDING && state != State.WAITING
                ? Validity.VALID
                : Validity.STALE;
    }

    // ---- the end of leases

    /**
     * Finds leases whose time is over. The caller must {@link #end} each of them.
     *
     * @param isPulled whether nobody pops any more, so that ready messages must leave, too
     */
    synchronized List<Leased> expire(long now, boolean isPulled, int max) {
        follow();
        if (isPulled && isByKey()) {
            rewind();
        }
        if (now < firstDeadline && !(isPulled && leases.count(State.READY) > 0)) {
            return List.of();
        }
        int ready = leases.count(State.READY);
        var expiry = new Expiry(leases, lines, orderly, now, isPulled);
        firstDeadline = expiry.run(max);
        if (expiry.hasChanged()) {
            noteChange();
        }
        if (leases.count(State.READY) > ready) {
            offer();
        }
        return expiry.ending();
    }

    /** @param hasLeft whether the message is copied or gone; if not, it is popped from here again */
    synchronized void end(long offset, boolean hasLeft) {
        follow();
        int index = leases.find(offset);
        if (index == Leases.NONE || leases.state(index) != State.ENDING) {
            return; // a reset came between
        }
        Order order = lines.orderOf(leases.grant(index));
        if (hasLeft) {
            remove(index);
        } else {
            leases.setState(index, lines.returned(offset));
        }
        settle();
        if (order != Order.NONE || !hasLeft) {
            offer();
        }
    }

    /** Whether a lease that {@link #expire} has returned is still to be ended. A reset drops it. */
    synchronized boolean isEnding(long offset) {
        follow();
        int index = leases.find(offset);
        return index != Leases.NONE && leases.state(index) == State.ENDING;
    }

    /**
     * Lets pulls go on behind all that was popped; open leases stay. Orderly ones end instead and are pulled again,
     * in order. Call under the lock of the journal, and record the queue before releasing it.
     */
    synchronized void handOver() {
        follow();
        rewindToShelf(); // below the committed offset, a release without a shelf would lose it

        if (isByKey() || hasOrderlyLeases()) {
            rewind();
        } else if (leases.firstFrom(committed) != Leases.NONE) {
            commit(next);
            settle();
        }
    }

    /** Has all from the first open message on come again. */
    private void rewind() {
        endLeases(committed, next);
        next = committed;
        endLines();
        settle();
    }

    /** Makes ready leases of the next messages of a retry topic, for {@link #expire} to move. */
    synchronized void collect(long begin, long end, int max) {
        startAt(begin);
        if (isByKey()) {
            rewind();
        }
        if (next(false) < 0 || next >= end || leases.size() >= max) {
            return;
        }
        offsets.commit(owner.group(), topic, queueId, committed); // follows a reset
        for (next = Math.max(next, begin); next < end && leases.size() < max; next++) {
            leases.setState(leases.add(next, Grant.NOBODY), State.READY);
        }
        settle();
    }

    /** The group or the topic is gone. */
    synchronized void close() {
        isClosed = true;
        endLeases(0, Long.MAX_VALUE);
        noteChange();
        stopCharging();
    }

    synchronized void stopCharging() {
        if (charge != null) {
            charge.release();
            charge = null;
        }
    }

    synchronized void chargeAnew() {
        if (charge != null) {
            charge.release();
            charge = owner.payer().chargeAnyway(Holding.LEASES, bytes());
        }
    }

    private long bytes() {
        long others = lines.bytes(next) + shelf.bytes();
        return leases.bytes()
                + (others + CHARGE_STEP_BYTES - 1) / CHARGE_STEP_BYTES * CHARGE_STEP_BYTES;
    }

    /** The arrays of the leases seldom change their size. */
    private void chargeForLeases() {
        if (charge != null && charge.bytes() != bytes()) {
            chargeAnew();
        }
    }

    // ---- the committed offset

    /** Follows what others have done to the committed offset. */
    private void follow() {
        int resetsNow = offsets.resets(owner.group(), topic, queueId);
        long now = offsets.committed(owner.group(), topic, queueId);
        if (now == committed && resetsNow == resets) {
            return;
        }
        int before = leaseCount();
        if (now < committed || resetsNow != resets) {
            endLeases(0, Long.MAX_VALUE);
            next = now;
        } else {
            endLeases(committed, now);
            next = Math.max(next, now);
        }
        committed = now;
        resets = resetsNow;
        if (leaseCount() != before) {
            noteChange();
        }
    }

    private void endLeases(long from, long to) {
        shelf.remove(from, to);
        for (int index = leases.firstFrom(from);
                index != Leases.NONE && leases.offset(index) < to;
                index = leases.after(index)) {
            remove(index);
        }
    }

    private void remove(int index) {
        long offset = leases.offset(index);
        leases.remove(index);
        lines.leave(offset);
    }

    /** Call after each change: commits up to the first lease. */
    private void settle() {
        int first = leases.firstFrom(committed);
        commit(Math.min(shelf.first(), first == Leases.NONE ? next : leases.offset(first)));
        noteChange();
    }

    /** If a reset or a pull is faster, the next {@link #follow} finds that. */
    private void commit(long offset) {
        if (offset > committed
                && offsets.commit(owner.group(), topic, queueId, offset) == CommitResult.STORED) {
            committed = offset;
        }
    }

    private void noteChange() {
        isChanged = true;
        chargeForLeases();
        int limited = leases.size() - leases.putOff();
        int aside = leases.putOff() + shelf.size();
        if (limited != counted || aside != countedAside) {
            owner.countLeases(limited - counted, aside - countedAside);
            counted = limited;
            countedAside = aside;
        }
        if (!isWatched) {
            isWatched = true;
            home.watch(this);
        }
    }

    // ---- the journal

    /** The queue, if it has changed since the last call. */
    synchronized Optional<LeaseRow> takeChange() {
        follow();
        if (!isChanged) {
            return Optional.empty();
        }
        isChanged = false;
        var cell =
                new OffsetRow.Cell(
                        queueId, committed, offsets.isResetPending(owner.group(), topic, queueId));
        return Optional.of(
                new LeaseRow(
                        cell,
                        LeaseRow.encode(committed, next, leases, shelf, isByKey()),
                        pages.take(leases, shelf, isByKey())));
    }

    /** The last change did not reach the journal. */
    synchronized void keepChange(LeaseRow row) {
        pages.noteUnrecorded(row.pages());
        noteChange();
    }

    /** Stops being watched if nothing is left to end or to record. */
    synchronized void restIfIdle() {
        if (!isChanged && leaseCount() == 0) {
            isWatched = false;
            leases.shrink();
            endLines();
            chargeForLeases();
            owner.unwatch(this);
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
        if (!isIntact || next > end || offsets.isResetPending(owner.group(), topic, queueId)) {
            endLeases(0, Long.MAX_VALUE);
            committed = ConsumerOffsets.NO_OFFSET;
            next = ConsumerOffsets.NO_OFFSET;
        }
        firstDeadline = 0;
        follow();
        noteChange();
        return isIntact;
    }

    /** Empty while the committed offset tells all. */
    synchronized Optional<OpenMessages> standing() {
        follow();
        if (leaseCount() == 0) {
            return Optional.empty();
        }
        int waiting = leases.putOff() + shelf.size() - shelf.ready();
        int returned = leases.count(State.READY) + leases.count(State.WAITING) + shelf.ready();
        long oldest = leases.size() == 0 ? next : leases.offset(leases.first());
        return Optional.of(
                new OpenMessages(
                        next,
                        leaseCount() - waiting - returned,
                        waiting,
                        returned,
                        Math.min(oldest, shelf.first())));
    }

    /** The ranges between the leases. None if they are orderly: all from the first one on comes again. */
    synchronized List<CopyRange> finished() {
        follow();
        return hasOrderlyLeases() ? List.of() : shelf.gaps(leases, queueId, committed, next);
    }

    /** Acknowledges a range without receipts. Messages before it that were never popped get ready leases. */
    synchronized void finish(long from, long to) {
        if (next(false) < 0 || !followsReset(committed)) {
            return;
        }
        if (isByKey() && next < from && leases.size() + from - next > MAX_READY) {
            return; // without their keys they can't be shelved, so the range comes again
        }
        for (; next < from; next++) {
            if (leases.count(State.READY) >= MAX_READY) {
                shelve(alone(it -> leases.state(it) == State.READY));
            }
            leases.setState(leases.add(next, Grant.NOBODY), State.READY);
        }
        endLeases(from, to);
        next = Math.max(next, to);
        settle();
        owner.offer(this);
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

    /** Under the older name, a retry topic may also hold the retries of another group: see {@link PopRetryTopics}. */
    EntryFilter ownOf(EntryFilter wanted) {
        return mark() == TopicMark.RETRY_V1
                ? wanted.and((properties, length) -> !isForeign(properties, length))
                : wanted;
    }

    boolean isForeign(byte[] properties, int length) {
        return mark() == TopicMark.RETRY_V1
                && PopRetries.isForeign(topic(), owner().topic(), properties, length);
    }
}
