package io.apogeemq.console.message;

/**
 * What has become of a message in one group.
 *
 * @param failures how often it failed, since its last redrive
 * @param copyId offset id of its latest retry or dead letter; empty if it has none
 * @param problem why the state is unknown
 */
public record GroupState(String group, State state, int failures, String copyId, String problem) {

    /** The states. */
    public enum State {
        WAITING,
        /** Pulled, and not committed. */
        IN_FLIGHT,
        /** Leased, or acknowledged while an earlier message is not. */
        POPPED,
        /** The group's offset is past it, which a reset can also cause. */
        CONSUMED,
        /** The present subscription leaves it out. */
        FILTERED,
        RETRYING,
        DEAD_LETTER,
        /** Sent again, and not yet consumed. */
        REDRIVEN,
        CONSUMED_AFTER_REDRIVE,
        /** Members keep their own offsets. */
        BROADCASTING,
        UNKNOWN
    }
}
