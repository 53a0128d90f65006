package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.CommittedOffsets;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.List;

/**
 * One group's place in one queue, from which pops lease messages. Its {@link Ledger} has the leases. Their later steps are
 * in {@link Receipts}, {@link Endings} and {@link Shelving}.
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
 * <p>Threads: any. Each step holds the monitor of the ledger.
 */
final class PopQueue {
    /** In place of an offset: orderly leases are open, or the queue is closed. */
    static final long BLOCKED = -2;

    private static final int[] ALL_NEW = {};

    /** Where pops and the {@link LeaseKeeper} find a queue. */
    interface Home {
        /** The queue may have something for a waiting pop. */
        void offer(PopQueue queue);

        /** The queue has leases, or changes to record. */
        default void watch(PopQueue queue) {}

        /** Puts what has changed into the next record, unless that reads the queue itself. */
        default void describe() {}
    }

    private final PopTopic owner;
    private final Home home;
    private final TopicMark mark;
    private final String topic;
    private final int queueId;
    private final Ledger ledger;
    private final Receipts receipts;

    // guarded by ledger
    private final Leases leases;
    private final OrderlyAttempts orderly = new OrderlyAttempts();
    private long awaitedSinceMillis; // 0 unless pops wait for the archive

    PopQueue(PopTopic owner, TopicMark mark, int queueId, ConsumerOffsets offsets) {
        this(owner, owner, mark, owner.storedTopic(mark), queueId, offsets);
    }

    /** For a channel of the owner's topic. */
    PopQueue(PopTopic owner, String lightQueue, ChannelQueue channel) {
        this(owner, channel, TopicMark.ORIGINAL, lightQueue, 0, channel);
    }

    private PopQueue(
            PopTopic owner,
            Home home,
            TopicMark mark,
            String topic,
            int queueId,
            CommittedOffsets offsets) {
        this.owner = owner;
        this.home = home;
        this.mark = mark;
        this.topic = topic;
        this.queueId = queueId;
        this.leases = isChannel() ? new Leases(Leases.CHANNEL_CAPACITY) : new Leases();
        this.ledger = new Ledger(this, offsets, leases);
        this.receipts = new Receipts(this, ledger);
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

    boolean isChannel() {
        return home != owner;
    }

    void offer() {
        home.offer(this);
    }

    void watch() {
        home.watch(this);
    }

    void describe() {
        home.describe();
    }

    Ledger ledger() {
        return ledger;
    }

    Receipts receipts() {
        return receipts;
    }

    Endings endings() {
        return new Endings(this, ledger, orderly);
    }

    Shelving shelving() {
        return new Shelving(this, ledger);
    }

    KeyQueue byKey() {
        return new KeyQueue(this, ledger);
    }

    /** Where new messages begin: an offset, {@link ConsumerOffsets#NO_OFFSET} or {@link #BLOCKED}. */
    long next(boolean isOrderly) {
        synchronized (ledger) {
            ledger.follow();
            return ledger.isClosed() || (isOrderly && ledger.size() > 0) ? BLOCKED : ledger.next();
        }
    }

    /** Notes that a pop lacks the next message, and returns for how many milliseconds pops have done so. */
    long noteAwaited(long now) {
        synchronized (ledger) {
            awaitedSinceMillis = awaitedSinceMillis == 0 ? now : awaitedSinceMillis;
            return now - awaitedSinceMillis;
        }
    }

    void noteArrived() {
        synchronized (ledger) {
            awaitedSinceMillis = 0;
        }
    }

    /** Where a pop reads: at {@link #next}, or at the first open message if it {@link #rewinds}. */
    long readFrom(Grant grant) {
        synchronized (ledger) {
            return rewinds(grant) ? leases.offset(leases.first()) : next(grant.isOrderly());
        }
    }

    /**
     * Whether a pop gets all from the first open message on, also what is acknowledged behind it. Otherwise that
     * message would be the last one to take effect.
     */
    boolean rewinds(Grant grant) {
        synchronized (ledger) {
            if (!grant.isOrderly()) {
                return false;
            }
            ledger.follow();
            return hasReturned(true, grant.attemptId()) && leases.grant(leases.first()).isOrderly();
        }
    }

    /** The leases that a pop replaces, so that they need no room within the limits. */
    int replacedBy(Grant grant) {
        synchronized (ledger) {
            return rewinds(grant) ? leases.size() : 0;
        }
    }

    /**
     * Leases messages that were read from {@link #readFrom} on.
     *
     * @param end where the next read begins
     * @return the earlier deliveries of each; empty if all are new, null if another pop was faster
     */
    int[] leaseOrNull(long from, long[] found, long end, Grant grant) {
        synchronized (ledger) {
            if (!ledger.lines().serves(grant.order())
                    || readFrom(grant) != from
                    || !ledger.followsReset(from)) {
                return null;
            }
            int[] attempts = ALL_NEW;
            if (grant.isOrderly()) {
                boolean isRewound = leases.size() > 0;
                int[] counted =
                        orderly.deliver(found, leases, isRewound && isOf(grant.attemptId()));
                attempts = isRewound ? counted : ALL_NEW;
                ledger.endLeases(from, Long.MAX_VALUE);
            }
            for (int i = 0; i < found.length; i++) {
                int index = leases.add(found[i], grant);
                if (attempts.length > 0) {
                    leases.setAttempts(index, attempts[i]);
                }
            }
            ledger.setNext(end);
            ledger.noteDeadline(grant.deadline());
            ledger.settle();
            return attempts;
        }
    }

    /** Whether open messages are due for a pop. */
    boolean hasReturned(boolean isOrderly, String attemptId) {
        synchronized (ledger) {
            int ready = leases.count(State.READY);
            return isOrderly
                    ? leases.size() > 0 && (ready == leases.size() || isRepeatOf(attemptId))
                    : ready > 0;
        }
    }

    /** Whether the open leases are those of an orderly pop whose answer seems to be lost. */
    boolean isRepeatOf(String attemptId) {
        synchronized (ledger) {
            return leases.size() > leases.count(State.READY)
                    && leases.count(State.ENDING) == 0
                    && isOf(attemptId);
        }
    }

    private boolean isOf(String attemptId) {
        return !attemptId.isEmpty() && attemptId.equals(leases.grant(leases.first()).attemptId());
    }

    /** Leases the first messages that have returned, no more than {@code span} offsets apart. */
    List<Leased> leaseAgain(Grant grant, int max, int span) {
        synchronized (ledger) {
            ledger.follow();
            List<Leased> taken = new ArrayList<>();
            if (!ledger.lines().serves(grant.order())
                    || !hasReturned(grant.isOrderly(), "")
                    || rewinds(grant)) {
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
                    ledger.lines().popped(leases.offset(index), grant.popTime());
                    taken.add(Leased.of(leases, index, 0, Leased.Outcome.RETURNED, ledger.lines()));
                }
            }
            ledger.noteDeadline(grant.deadline());
            ledger.settle();
            return taken;
        }
    }

    /** Whether a pop would find something, if the store has the messages from {@code begin} to below {@code end}. */
    boolean hasWork(Ask ask, long begin, long end) {
        synchronized (ledger) {
            if (!canAdapt(ask.order())) {
                return false;
            }
            int waiting = leases.count(State.WAITING);
            boolean mayRead =
                    switch (ask.order()) {
                        case NONE -> true;
                        case QUEUE -> ledger.size() == 0;
                        case KEY -> waiting < ask.lookAhead();
                    };
            return (mayRead
                            && (ledger.next() == ConsumerOffsets.NO_OFFSET ? begin : ledger.next())
                                    < end)
                    || hasReturned(ask.isOrderly(), ask.attemptId())
                    || (waiting > 0 && !ask.isByKey());
        }
    }

    /** Begins or ends the order by key, and returns whether a pop in this order may take messages. */
    boolean adapt(Order order) {
        synchronized (ledger) {
            if (!canAdapt(order)) {
                return false;
            }
            if (order != Order.KEY) {
                ledger.endLines();
            } else if (!ledger.isByKey()) {
                if (ledger.hasOrderlyLeases()) {
                    ledger.rewind();
                }
                if (ledger.shelf().size() > 0) {
                    return false; // its keys are not known
                }
                ledger.beginLines();
            }
            return true;
        }
    }

    /** A switch between the order of the queue and that of its keys waits until no consumer has a message. */
    private boolean canAdapt(Order order) {
        ledger.follow();
        boolean isSwitch =
                ledger.isByKey()
                        ? order == Order.QUEUE
                        : order == Order.KEY && ledger.hasOrderlyLeases();
        return !ledger.isClosed() && (!isSwitch || leases.isNothingOut());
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
