package io.apogeemq.e2e.life;

/** Faults of the product that this journey finds, and that are still to be mended. None may be a loss. */
enum Known {
    /** Connected clients keep the state of a master's earlier terms alive, through {@code Rights.guard}. */
    OLD_TERMS_STAY,
    /** {@code Tails.oldestFirst} keeps the queues of deleted topics. */
    DELETED_QUEUES_STAY,
    /** Retention deletes a log file while a verification reads it. */
    RETENTION_LOOKS_LIKE_DAMAGE,
    /** A node with an emptied disk refuses right passwords until it has copied the users. */
    EMPTY_NODE_BLAMES_THE_PASSWORD,
    /** {@code electMaster} fails although its hand-over has succeeded. */
    ELECTION_IS_CALLED_FAILED;

    void note(Object evidence) {
        LifeIT.say("KNOWN %s: %.600s".formatted(this, evidence));
    }
}
