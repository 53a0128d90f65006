package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.State;
import java.util.List;

/**
 * The steps by which the {@link LookAhead} puts the messages of one queue into their {@link KeyLines}.
 *
 * <p>Threads: any. Each step holds the monitor of the {@link Ledger}.
 */
final class KeyQueue {
    private final PopQueue queue;
    private final Ledger ledger;
    private final Leases leases;

    KeyQueue(PopQueue queue, Ledger ledger) {
        this.queue = queue;
        this.ledger = ledger;
        this.leases = ledger.leases();
    }

    long firstWithoutKey() {
        synchronized (ledger) {
            return ledger.lines().firstWithoutKey();
        }
    }

    void setKey(long offset, long key) {
        synchronized (ledger) {
            if (ledger.lines().firstWithoutKey() == offset) {
                ledger.lines().join(leases.find(offset), key);
            }
        }
    }

    /** How many more keys to read for a pop: none if enough is ready. */
    int roomAhead(int wanted, int lookAhead) {
        synchronized (ledger) {
            return leases.count(State.READY) >= wanted
                    ? 0
                    : lookAhead - leases.count(State.WAITING);
        }
    }

    /**
     * Puts messages that were read from {@link PopQueue#next} on into their lines, as far as the look-ahead has room.
     *
     * @param end where the next read begins
     * @return false if another pop was faster, or a key has to be fetched from the shelf
     */
    boolean lineUp(long from, long[] found, long[] keys, long end, int lookAhead) {
        synchronized (ledger) {
            if (queue.next(false) != from
                    || !ledger.lines().serves(Order.KEY)
                    || queue.shelving().mayHaveAny(keys)
                    || !ledger.followsReset(from)) {
                return false;
            }
            int taken = 0;
            for (; taken < found.length && leases.count(State.WAITING) < lookAhead; taken++) {
                ledger.lines().join(leases.addUnpopped(found[taken]), keys[taken]);
            }
            ledger.setNext(taken < found.length ? found[taken] : end);
            ledger.settle();
            return true;
        }
    }

    List<KeyHold> oldestHolds(int max, int lookAhead) {
        synchronized (ledger) {
            ledger.follow();
            return ledger.lines().oldestHolds(max, lookAhead);
        }
    }
}
