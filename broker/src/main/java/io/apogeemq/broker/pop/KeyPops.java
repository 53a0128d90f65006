package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pop.Leases.State;
import java.util.List;

/**
 * What a pop does to a {@link PopQueue} if its group or that queue is ordered by key.
 *
 * <p>Threads: any; each step takes the monitor of the queue.
 */
final class KeyPops {
    private KeyPops() {}

    /**
     * Begins or ends the order by key, as the group's attribute is now. Between it and the order of the queue, the
     * switch waits until no consumer has a message.
     *
     * @return whether the pop may take messages
     */
    static boolean adapt(PopQueue queue, Ask ask) {
        synchronized (queue) {
            if (!canAdapt(queue, ask)) {
                return false;
            }
            if (ask.isByKey() && !queue.isByKey()) {
                if (queue.hasOrderlyLeases()) {
                    queue.rewind();
                }
                queue.beginLines();
            } else if (!ask.isByKey() && queue.isByKey()) {
                queue.endLines();
            }
            return true;
        }
    }

    private static boolean canAdapt(PopQueue queue, Ask ask) {
        if (queue.next(false) == PopQueue.BLOCKED) {
            return false;
        }
        boolean changesOrder =
                ask.isByKey()
                        ? !queue.isByKey() && queue.hasOrderlyLeases()
                        : queue.isByKey() && ask.isOrderly();
        return !changesOrder || queue.leases().isNothingOut();
    }

    /**
     * Whether a pop would find something.
     *
     * @param end of the queue in the store
     */
    static boolean hasWork(PopQueue queue, Ask ask, long begin, long end) {
        synchronized (queue) {
            if (!canAdapt(queue, ask)) {
                return false;
            }
            long next = queue.next(false);
            int waiting = queue.leases().count(State.WAITING);
            boolean isFull = ask.isByKey() && waiting >= ask.lookAhead();
            return queue.leases().count(State.READY) > 0
                    || (!ask.isByKey() && waiting > 0)
                    || (!isFull && (next == ConsumerOffsets.NO_OFFSET ? begin : next) < end);
        }
    }

    static boolean hasOutFor(PopQueue queue, String attemptId) {
        synchronized (queue) {
            return firstOutFor(queue.leases(), attemptId, queue.leases().first()) != Leases.NONE;
        }
    }

    /** Takes back the messages of a pop whose answer seems to be lost. No attempt counts. */
    static void takeBackAttempt(PopQueue queue, String attemptId) {
        synchronized (queue) {
            Leases leases = queue.leases();
            for (int index = firstOutFor(leases, attemptId, leases.first());
                    index != Leases.NONE;
                    index = firstOutFor(leases, attemptId, leases.after(index))) {
                queue.takeBack(leases.offset(index), leases.grant(index).popTime());
            }
        }
    }

    private static int firstOutFor(Leases leases, String attemptId, int from) {
        int index = attemptId.isEmpty() || leases.count(State.OUT) == 0 ? Leases.NONE : from;
        while (index != Leases.NONE
                && !(leases.state(index) == State.OUT
                        && attemptId.equals(leases.grant(index).attemptId()))) {
            index = leases.after(index);
        }
        return index;
    }

    /** The offset of the first lease whose key has to be read; negative if there is none. */
    static long firstWithoutKey(PopQueue queue) {
        synchronized (queue) {
            KeyLines lines = queue.linesOrNull();
            return lines == null || lines.knowsAllKeys()
                    ? -1
                    : queue.leases().offset(lines.firstWithoutKey());
        }
    }

    static void setKey(PopQueue queue, long offset, long key) {
        synchronized (queue) {
            if (firstWithoutKey(queue) == offset) {
                queue.linesOrNull().join(queue.leases().find(offset), key);
            }
        }
    }

    /** How many more keys to read for a pop: none if enough is ready. */
    static int roomAhead(PopQueue queue, int wanted, int lookAhead) {
        synchronized (queue) {
            Leases leases = queue.leases();
            return leases.count(State.READY) >= wanted
                    ? 0
                    : lookAhead - leases.count(State.WAITING);
        }
    }

    /**
     * Puts messages that were read from {@link PopQueue#next} on into the lines of their keys, as far as the
     * look-ahead has room.
     *
     * @param end where the next read begins
     * @return false if another pop was faster
     */
    static boolean lineUp(
            PopQueue queue, long from, long[] found, long[] keys, long end, int lookAhead) {
        synchronized (queue) {
            Leases leases = queue.leases();
            KeyLines lines = queue.linesOrNull();
            if (queue.next(false) != from
                    || lines == null
                    || !lines.knowsAllKeys()
                    || !queue.followsReset(from)) {
                return false;
            }
            int taken = 0;
            for (; taken < found.length && leases.count(State.WAITING) < lookAhead; taken++) {
                lines.join(leases.addUnpopped(found[taken]), keys[taken]);
            }
            queue.advanceTo(taken < found.length ? found[taken] : end);
            return true;
        }
    }

    static List<KeyHold> oldestHolds(PopQueue queue, int max, int lookAhead) {
        synchronized (queue) {
            queue.follow();
            return queue.isByKey() ? queue.linesOrNull().oldestHolds(max, lookAhead) : List.of();
        }
    }
}
