package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leased.Outcome;
import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One pass over the leases of a queue, for those whose time is over. Each is renewed, returns to the queue, or
 * begins to end.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class Expiry {
    private static final long MAX_HOLD_MILLIS = Duration.ofHours(3).toMillis();

    private final Leases leases;
    private final Lines lines;
    private final OrderlyAttempts orderly;
    private final long now;
    private final boolean isLeft;
    private final List<Leased> ending = new ArrayList<>();
    private boolean hasChanged;

    Expiry(Leases leases, Lines lines, OrderlyAttempts orderly, long now, boolean isLeft) {
        this.leases = leases;
        this.lines = lines;
        this.orderly = orderly;
        this.now = now;
        this.isLeft = isLeft;
    }

    /** Stops when {@code max} leases are ending. Returns when the next pass is due. */
    long run(int max) {
        long firstDeadline = Long.MAX_VALUE;
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            if (ending.size() == max) {
                return now;
            }
            boolean isReady = leases.state(index).recorded() == State.READY;
            if (isReady ? isLeft : leases.deadline(index) <= now && !renews(index)) {
                expireLease(index);
            } else if (!isReady) {
                firstDeadline = Math.min(firstDeadline, leases.deadline(index));
            }
        }
        return firstDeadline;
    }

    List<Leased> ending() {
        return ending;
    }

    boolean hasChanged() {
        return hasChanged;
    }

    private boolean renews(int index) {
        Grant grant = leases.grant(index);
        long more = isHeld(leases, index, now) ? grant.holder().renew(grant.invisibleMillis()) : 0;
        if (more > 0) {
            leases.setDeadline(index, now + more);
            hasChanged = true;
        }
        return more > 0;
    }

    /** Whether a lease lasts for as long as its gateway is heard. */
    static boolean isHeld(Leases leases, int index, long now) {
        Grant grant = leases.grant(index);
        return leases.state(index) == State.OUT
                && grant.holder() != null
                && grant.holder().connection().isOpen()
                && now - grant.popTime() < MAX_HOLD_MILLIS;
    }

    /** Of orderly messages only the first can become a dead letter: the others may not have had their turn. */
    private void expireLease(int index) {
        Outcome outcome = outcome(index);
        Order order = lines.orderOf(leases.grant(index));
        if (outcome == Outcome.LAPSED) {
            leases.grant(index).prefetcher().lapsed();
        }
        if (outcome == Outcome.LAPSED && order == Order.KEY) { // no copy could count it
            boolean counts =
                    Redelivery.countsLapse(
                            leases.attempts(index),
                            leases.grant(index).popTime(),
                            leases.deadline(index));
            outcome = counts ? Outcome.FAILED : Outcome.RETURNED;
        }
        if (outcome == Outcome.FAILED) {
            leases.setAttempts(index, leases.attempts(index) + 1);
        }
        int failures = leases.attempts(index);
        boolean mayLeave = outcome != Outcome.RETURNED;
        if (leases.grant(index).isOrderly()) {
            mayLeave &= index == leases.first();
            failures = mayLeave ? orderly.fail(leases.offset(index)) : 0;
        }
        leases.setState(
                index, mayLeave || isLeft ? State.ENDING : lines.returned(leases.offset(index)));
        if (mayLeave || isLeft) {
            ending.add(Leased.of(leases, index, failures, outcome, lines));
        }
        hasChanged = true;
    }

    private Outcome outcome(int index) {
        return switch (leases.state(index)) {
            case OUT -> leases.grant(index).dropsExpired() ? Outcome.LAPSED : Outcome.FAILED;
            case PUT_OFF -> Outcome.FAILED;
            case GIVEN_BACK, READY, ENDING, WAITING -> Outcome.RETURNED;
        };
    }
}
