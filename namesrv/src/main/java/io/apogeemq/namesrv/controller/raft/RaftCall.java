package io.apogeemq.namesrv.controller.raft;

/** The calls between members, by their names on the wire. */
enum RaftCall {
    VOTE,
    APPEND,
    SNAPSHOT,
    START_ELECTION,

    /** Ours, with JSON in both directions: see {@link Divergence}. */
    COMPARE;

    boolean isFromLeader() {
        return this != VOTE && this != COMPARE;
    }
}
