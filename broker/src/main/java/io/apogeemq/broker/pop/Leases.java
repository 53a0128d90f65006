package io.apogeemq.broker.pop;

import io.apogeemq.broker.state.Varints;
import io.apogeemq.remoting.transport.Connection;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The popped and unacknowledged messages of one queue, sorted by offset, in flat arrays: a pop and an ack allocate
 * nothing. A removal leaves a gap, which is closed when room is needed. An index is valid until the next {@link #add}.
 *
 * <pre>
 * encoded, each number a zigzag varint
 *   count, then for each lease: offset, pop time and deadline as differences from the lease before;
 *   time of the last change - pop time; attempts; state * 2 + (1 if orderly)
 * </pre>
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class Leases {
    static final int NONE = -1;

    /** A place in the arrays, with its share of grants and of the recorded row. */
    static final int PLACE_BYTES = 72;

    /** The order is part of the format. */
    enum State {
        /** With a consumer. */
        OUT,
        /** A consumer has changed the time, usually to have it again later. */
        PUT_OFF,
        /** The same, but no attempt is counted when the time is over. */
        GIVEN_BACK,
        /** For the next pop. */
        READY,
        /** The time is over, and the message is being copied. */
        ENDING,
        /** Behind an open message of its key: see {@link KeyLines}. Recorded as {@link #READY}, like the one before. */
        WAITING;

        boolean isPutOff() {
            return this == PUT_OFF || this == GIVEN_BACK;
        }

        State recorded() {
            return this == ENDING || this == WAITING ? READY : this;
        }
    }

    /**
     * What all leases of one pop have in common.
     *
     * @param holder null unless they are held
     * @param prefetcher null unless the consumer is one
     * @param keyHolder the consumer's address; empty unless its group is ordered by key
     */
    record Grant(
            long popTime,
            long deadline,
            Order order,
            String attemptId,
            GatewayLink holder,
            Prefetcher prefetcher,
            String keyHolder) {
        /** Of messages that no pop has got yet. */
        static final Grant NOBODY = new Grant(0, 0, Order.NONE, "");

        Grant(long popTime, long deadline, Order order, String attemptId) {
            this(popTime, deadline, order, attemptId, null, null, "");
        }

        boolean isOrderly() {
            return order == Order.QUEUE;
        }

        long invisibleMillis() {
            return deadline - popTime;
        }

        boolean isHeldFor(Connection connection) {
            return holder != null && holder.connection().equals(connection);
        }

        boolean dropsExpired() {
            return prefetcher != null;
        }
    }

    private static final State[] STATES = State.values();
    private static final int MIN_CAPACITY = 64;

    /** Most channels have one lease. The price of the other places pays for their queue. */
    static final int CHANNEL_CAPACITY = 8;

    private static final long UNPOPPED = -1; // as the time of the last change

    // The numbers of one lease
    private static final int OFFSET = 0;
    private static final int DEADLINE = 1;
    private static final int CHANGED_AT = 2;
    private static final int ATTEMPTS = 3;
    private static final int NUMBERS = 4;

    // Most queues are idle, and share these.
    private static final long[] NO_NUMBERS = {};
    private static final Grant[] NO_GRANTS = {};
    private static final State[] NO_STATES = {};

    private long[] numbers = NO_NUMBERS;
    private Grant[] grants = NO_GRANTS;
    private State[] states = NO_STATES; // null: a gap
    private final int[] counts = new int[STATES.length];
    private int head;
    private int tail;
    private int size;
    private long checksum;
    private LeasePages pages; // null unless they are recorded in pages

    /** Reports all later changes; null ends that. */
    void noteChangesIn(LeasePages pagesOrNull) {
        pages = pagesOrNull;
    }

    private void changed(int index) {
        if (pages != null) {
            pages.note(offset(index));
        }
    }

    private final int minCapacity;

    Leases() {
        this(MIN_CAPACITY);
    }

    Leases(int minCapacity) {
        this.minCapacity = minCapacity;
    }

    int size() {
        return size;
    }

    /** The sum of {@link #checksumOf} over all leases. It tells whether recorded pages belong together. */
    long checksum() {
        return checksum;
    }

    /** Part of the format. */
    static long checksumOf(long offset) {
        long spread = (offset + 1) * 0x9E3779B97F4A7C15L;
        return (spread ^ (spread >>> 29)) * spread;
    }

    long bytes() {
        return (long) states.length * PLACE_BYTES;
    }

    int count(State state) {
        return counts[state.ordinal()];
    }

    int putOff() {
        return count(State.PUT_OFF) + count(State.GIVEN_BACK);
    }

    /** Whether no consumer has a message. */
    boolean isNothingOut() {
        return size == count(State.READY) + count(State.WAITING);
    }

    /** Adds a lease behind all others, as {@link State#OUT}, and returns its index. */
    int add(long offset, Grant grant) {
        while (tail > head && states[tail - 1] == null) {
            tail--; // after a rewind these gaps have later offsets
        }
        if (tail == states.length) {
            closeGaps(0);
        }
        return set(tail++, offset, grant);
    }

    /** Adds leases between the others. They come in the order of their offsets. */
    void insert(List<Shelved> more) {
        if (tail + more.size() > states.length) {
            closeGaps(more.size());
        }
        int[] places = more.stream().mapToInt(it -> search(it.offset())).toArray();
        int end = tail;
        tail += more.size();
        for (int i = more.size() - 1; i >= 0; i--) {
            int from = places[i];
            int to = from + i + 1;
            System.arraycopy(
                    numbers, from * NUMBERS, numbers, to * NUMBERS, (end - from) * NUMBERS);
            System.arraycopy(grants, from, grants, to, end - from);
            System.arraycopy(states, from, states, to, end - from);
            Shelved lease = more.get(i);
            int index = set(to - 1, lease.offset(), lease.grant());
            change(index, lease.state(), lease.changedAt(), lease.deadline());
            setAttempts(index, lease.attempts());
            end = from;
        }
    }

    private int set(int index, long offset, Grant grant) {
        numbers[index * NUMBERS + OFFSET] = offset;
        numbers[index * NUMBERS + ATTEMPTS] = 0;
        states[index] = State.OUT;
        counts[State.OUT.ordinal()]++;
        size++;
        checksum += checksumOf(offset);
        grant(index, grant);
        return index;
    }

    /** Adds a message that no pop has got yet, as {@link State#READY}. No receipt holds it. */
    int addUnpopped(long offset) {
        int index = add(offset, Grant.NOBODY);
        change(index, State.READY, UNPOPPED, 0);
        return index;
    }

    boolean wasPopped(int index) {
        return changedAt(index) != UNPOPPED;
    }

    /** Gives the message to another pop. */
    void grant(int index, Grant grant) {
        grants[index] = grant;
        change(index, State.OUT, grant.popTime(), grant.deadline());
    }

    void change(int index, State state, long now, long deadline) {
        numbers[index * NUMBERS + CHANGED_AT] = now;
        setDeadline(index, deadline);
        setState(index, state);
    }

    void remove(int index) {
        checksum -= checksumOf(offset(index));
        changed(index);
        counts[states[index].ordinal()]--;
        states[index] = null;
        grants[index] = null;
        if (--size == 0) {
            head = 0;
            tail = 0;
        }
        while (head < tail && states[head] == null) {
            head++;
        }
    }

    /** Frees the memory of leases that have left. */
    void shrink() {
        if (size == 0) {
            numbers = NO_NUMBERS;
            grants = NO_GRANTS;
            states = NO_STATES;
        } else {
            closeGaps(0);
        }
    }

    /** The index of the lease of a message, or {@link #NONE}. */
    int find(long offset) {
        int index = search(offset);
        return index < tail && offset(index) == offset && states[index] != null ? index : NONE;
    }

    int first() {
        return size == 0 ? NONE : head;
    }

    /** The first lease at or behind an offset, or {@link #NONE}. */
    int firstFrom(long offset) {
        return after(search(offset) - 1);
    }

    IntStream indexesFrom(long offset) {
        return IntStream.iterate(firstFrom(offset), it -> it != NONE, this::after);
    }

    /** The lease behind an index, or {@link #NONE}. */
    int after(int index) {
        for (int next = Math.max(head, index + 1); next < tail; next++) {
            if (states[next] != null) {
                return next;
            }
        }
        return NONE;
    }

    /** The first lease from an index on that the pop with this id has got, or {@link #NONE}. */
    int firstOutFor(String attemptId, int from) {
        int index = attemptId.isEmpty() || count(State.OUT) == 0 ? NONE : from;
        while (index != NONE
                && !(state(index) == State.OUT && attemptId.equals(grant(index).attemptId()))) {
            index = after(index);
        }
        return index;
    }

    void endWaiting() {
        for (int index = first(); index != NONE; index = after(index)) {
            if (state(index) == State.WAITING) {
                setState(index, State.READY);
            }
        }
    }

    long offset(int index) {
        return numbers[index * NUMBERS + OFFSET];
    }

    Grant grant(int index) {
        return grants[index];
    }

    State state(int index) {
        return states[index];
    }

    void setState(int index, State state) {
        if (pages != null && state.recorded() != states[index].recorded()) {
            changed(index);
        }
        counts[states[index].ordinal()]--;
        counts[state.ordinal()]++;
        states[index] = state;
    }

    long deadline(int index) {
        return numbers[index * NUMBERS + DEADLINE];
    }

    void setDeadline(int index, long deadline) {
        numbers[index * NUMBERS + DEADLINE] = deadline;
        changed(index);
    }

    /** Deliveries from this place that were not acknowledged. The record counts those before it was copied here. */
    int attempts(int index) {
        return (int) numbers[index * NUMBERS + ATTEMPTS];
    }

    void setAttempts(int index, int attempts) {
        numbers[index * NUMBERS + ATTEMPTS] = attempts;
        changed(index);
    }

    /** Each change makes a receipt with a later time. All of them count, so a change can be repeated. */
    boolean hasReceipt(int index, long popTime) {
        return popTime >= grants[index].popTime() && popTime <= changedAt(index);
    }

    long changedAt(int index) {
        return numbers[index * NUMBERS + CHANGED_AT];
    }

    private int search(long offset) {
        if (head == tail || offset(head) >= offset) {
            return head; // most acks come in order
        }
        int low = head;
        int high = tail;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offset(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Afterwards at least a third is free, so each lease is moved a constant number of times on average. */
    private void closeGaps(int more) {
        int needed = size + more;
        int capacity = Math.max(minCapacity, needed * 2);
        boolean fits =
                states.length >= Math.max(minCapacity, needed + needed / 2)
                        && states.length <= capacity * 4;
        long[] newNumbers = fits ? numbers : new long[capacity * NUMBERS];
        Grant[] newGrants = fits ? grants : new Grant[capacity];
        State[] newStates = fits ? states : new State[capacity];
        int to = 0;
        for (int from = head; from < tail; from++) {
            if (states[from] != null) {
                System.arraycopy(numbers, from * NUMBERS, newNumbers, to * NUMBERS, NUMBERS);
                newGrants[to] = grants[from];
                newStates[to++] = states[from];
            }
        }
        Arrays.fill(newGrants, to, newGrants.length, null);
        numbers = newNumbers;
        grants = newGrants;
        states = newStates;
        head = 0;
        tail = to;
    }

    int countBetween(long from, long to) {
        int count = 0;
        int end = search(to);
        for (int index = search(from); index < end; index++) {
            count += states[index] == null ? 0 : 1;
        }
        return count;
    }

    /**
     * Writes those from one offset to below another, and returns their number. What is known of consumers is left out:
     * their connections end with this broker.
     */
    int write(Varints.Writer out, long from, long to) {
        int begin = search(from);
        int end = search(to);
        int count = countBetween(from, to);
        out.put(count);
        long offset = 0;
        long popTime = 0;
        long deadline = 0;
        for (int index = begin; index < end; index++) {
            if (states[index] == null) {
                continue;
            }
            Grant grant = grants[index];
            State state = states[index].recorded();
            out.put(offset(index) - offset)
                    .put(grant.popTime() - popTime)
                    .put(deadline(index) - deadline);
            out.put(changedAt(index) - grant.popTime()).put(attempts(index));
            out.put(state.ordinal() * 2L + (grant.isOrderly() ? 1 : 0));
            offset = offset(index);
            popTime = grant.popTime();
            deadline = deadline(index);
        }
        return count;
    }

    /**
     * Takes what {@link #write} has written, behind the leases that are here.
     *
     * @param attemptId of the orderly leases
     * @throws RuntimeException if it is damaged
     */
    void read(Varints.Reader in, String attemptId) {
        long offset = 0;
        long popTime = 0;
        long deadline = 0;
        for (long left = in.next(); left > 0; left--) {
            long step = in.next();
            if (step < 0 || offset + step < 0 || (size > 0 && offset + step <= offset(tail - 1))) {
                throw new IllegalArgumentException("the leases are not in order");
            }
            offset += step;
            popTime += in.next();
            deadline += in.next();
            long changedAt = popTime + in.next();
            int attempts = Math.toIntExact(in.next());
            int flags = Math.toIntExact(in.next());
            Grant grant =
                    flags % 2 == 1
                            ? new Grant(popTime, deadline, Order.QUEUE, attemptId)
                            : new Grant(popTime, deadline, Order.NONE, "");
            int index = add(offset, grant);
            change(
                    index,
                    STATES[Objects.checkIndex(flags / 2, State.ENDING.ordinal())],
                    changedAt,
                    deadline);
            setAttempts(index, Math.max(0, attempts));
        }
    }
}
