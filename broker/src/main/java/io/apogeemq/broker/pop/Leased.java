package io.apogeemq.broker.pop;

import io.apogeemq.broker.pop.Leases.Grant;

/**
 * A message that is leased again, or whose lease ends.
 *
 * @param failures those of the attempts that count towards a dead letter
 * @param isInOrder whether a retry must come from its own queue
 */
record Leased(
        long offset, int attempts, int failures, Grant grant, Outcome outcome, boolean isInOrder) {
    /** Why a lease ends. */
    enum Outcome {
        /** Its consumer has given it back, or it has none. */
        RETURNED,
        /** Its time is over, and its consumer may have dropped it unseen. No attempt is counted yet. */
        LAPSED,
        FAILED
    }

    static Leased of(Leases leases, int index, int failures, Outcome outcome, Lines lines) {
        Grant grant = leases.grant(index);
        return new Leased(
                leases.offset(index),
                leases.attempts(index),
                failures,
                grant,
                outcome,
                lines.orderOf(grant) != Order.NONE);
    }

    boolean hasExpired() {
        return outcome != Outcome.RETURNED;
    }
}
