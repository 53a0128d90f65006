package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

/** The result of a registration. */
sealed interface RegistrationOutcome {

    /**
     * Accepted. A slave gets the addresses of its master; both are empty for a master, or if there
     * is none.
     */
    record Accepted(String masterAddr, String masterHaServerAddr) implements RegistrationOutcome {
        static final Accepted WITHOUT_MASTER = new Accepted("", "");

        public Accepted {
            requireNonNull(masterAddr, "masterAddr");
            requireNonNull(masterHaServerAddr, "masterHaServerAddr");
        }
    }

    /** Rejected: the id belongs to a broker with a later term at this address. */
    record Superseded(String holder) implements RegistrationOutcome {}

    /** Rejected: a partial update of a broker without a full registration. */
    record Incomplete() implements RegistrationOutcome {}

    /** Rejected: the changes would not make the routes those of the broker, so it must send all topics. */
    record Differs() implements RegistrationOutcome {}

    /** Too many brokers, or no room for some topics; the other topics were registered. */
    record Full(int topicsLeftOut) implements RegistrationOutcome {}
}
