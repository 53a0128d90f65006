package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.remoting.transport.Connection;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * What consumers do with the leases that they have in one queue.
 *
 * <p>Threads: any. Each step holds the monitor of the {@link Ledger}.
 */
final class Receipts {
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

    private final PopQueue queue;
    private final Ledger ledger;
    private final Leases leases;

    Receipts(PopQueue queue, Ledger ledger) {
        this.queue = queue;
        this.ledger = ledger;
        this.leases = ledger.leases();
    }

    /** Whether a receipt holds its message, or only the shelf can tell. */
    boolean mayHold(long offset, long popTime) {
        synchronized (ledger) {
            Validity validity = validity(leases.find(offset), offset, popTime);
            return validity == Validity.VALID || validity == Validity.SHELVED;
        }
    }

    /** Whether the consumer of an orderly pop has yet to decide about one of its messages. */
    boolean hasOutOf(long popTime) {
        synchronized (ledger) {
            return leases.count(State.OUT) > 0 && leases.grant(leases.first()).popTime() == popTime;
        }
    }

    /** Hot. */
    Validity acknowledge(long offset, long popTime) {
        synchronized (ledger) {
            ledger.follow();
            int index = leases.find(offset);
            Validity validity = validity(index, offset, popTime);
            if (validity == Validity.VALID) {
                Grant grant = leases.grant(index);
                ledger.remove(index);
                ledger.settle();
                if (grant.dropsExpired()) {
                    grant.prefetcher().acknowledged();
                }
                if (ledger.lines().orderOf(grant).isUnblocked(leases)) {
                    queue.offer();
                }
            }
            return validity;
        }
    }

    /**
     * Sets another deadline.
     *
     * @return the pop time of the new receipt; empty if the old one holds no message
     */
    OptionalLong change(long offset, long popTime, long now, long deadline, boolean isGivenBack) {
        synchronized (ledger) {
            ledger.follow();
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
                            : deadline > now ? State.GIVEN_BACK : ledger.lines().returned(offset);
            leases.change(index, state, changedAt, deadline);
            ledger.noteDeadline(deadline);
            ledger.settle();
            if (state == State.READY) {
                queue.offer();
            }
            Grant grant = leases.grant(index);
            return OptionalLong.of(grant.isOrderly() ? grant.popTime() : changedAt);
        }
    }

    /** Ends the leases that are held for a connection, after a second for its last acks. No attempt counts. */
    void giveBackHeld(Connection holder, long now) {
        synchronized (ledger) {
            for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
                Grant grant = leases.grant(index);
                if (leases.state(index) == State.OUT && grant.isHeldFor(holder)) {
                    change(leases.offset(index), grant.popTime(), now, now + 1000, true);
                }
            }
        }
    }

    /** Renews held leases early, since nobody will do that when they are due. */
    void renewHeld(Predicate<Grant> which, long now) {
        synchronized (ledger) {
            for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
                Grant grant = leases.grant(index);
                if (which.test(grant) && Expiry.isHeld(leases, index, now)) {
                    leases.setDeadline(index, now + grant.invisibleMillis());
                    ledger.noteChange();
                }
            }
        }
    }

    /** Takes back a message that did not leave the broker. */
    void takeBack(long offset, long popTime) {
        change(offset, popTime, popTime, popTime, true);
    }

    boolean hasOutFor(String attemptId) {
        synchronized (ledger) {
            return leases.firstOutFor(attemptId, leases.first()) != Leases.NONE;
        }
    }

    /** Takes back the messages of a pop whose answer seems to be lost. No attempt counts. */
    void takeBackAttempt(String attemptId) {
        synchronized (ledger) {
            for (int index = leases.firstOutFor(attemptId, leases.first());
                    index != Leases.NONE;
                    index = leases.firstOutFor(attemptId, leases.after(index))) {
                takeBack(leases.offset(index), leases.grant(index).popTime());
            }
        }
    }

    private Validity validity(int index, long offset, long popTime) {
        if (index == Leases.NONE) {
            return ledger.shelf().has(offset)
                    ? Validity.SHELVED
                    : offset < ledger.next() ? Validity.DONE : Validity.STALE;
        }
        State state = leases.state(index);
        return leases.hasReceipt(index, popTime) && state != State.ENDING && state != State.WAITING
                ? Validity.VALID
                : Validity.STALE;
    }
}
