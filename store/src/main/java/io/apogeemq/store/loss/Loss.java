package io.apogeemq.store.loss;

/**
 * A part of the log with messages that producers may rely on, and that consumers can't get.
 *
 * @param number counts the losses of one store, from 1
 * @param from with {@code to}, physical offsets
 * @param lastCrc for {@link Cause#NOT_ON_MASTER}, the checksum of the last record
 */
public record Loss(
        long number,
        Cause cause,
        State state,
        long from,
        long to,
        int lastCrc,
        long foundMillis,
        Tally messages) {

    /** The names are stored. */
    public enum Cause {
        /** Records are damaged, or their file is missing. */
        DAMAGE,
        /** The log ends earlier than it did. */
        LOST_END,
        /** The master lacks the end of this replica's log. */
        NOT_ON_MASTER,
        /** Repaired records have no place in their queues any more. */
        DISPLACED,
        /** This log became the master's by force. Only the former master knows what it lacks. */
        FORCED
    }

    /** The names are stored. */
    enum State {
        /** Replication may still bring the records back. */
        SUSPECTED,
        REPORTED,
        /** Acknowledged or harmless. It is kept so that the same evidence raises nothing again. */
        CLOSED
    }

    Loss in(State next) {
        return new Loss(number, cause, next, from, to, lastCrc, foundMillis, messages);
    }

    /** What is left of it. */
    Loss part(long begin, long end, Tally left) {
        return new Loss(
                number,
                cause,
                left.isNothing() ? State.CLOSED : state,
                begin,
                end,
                lastCrc,
                foundMillis,
                left);
    }

    boolean covers(long begin, long end) {
        return from <= begin && end <= to;
    }
}
