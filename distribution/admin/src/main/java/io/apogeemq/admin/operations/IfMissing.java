package io.apogeemq.admin.operations;

/** What a command or an action of the console does about a replica set without a master. */
public enum IfMissing {
    /** It waits briefly, changes nothing, and fails. */
    REFUSE,
    /** It waits briefly, works on the other sets, and fails. For what must not be held up, such as revocations. */
    GO_ON,
    /** It asks the other sets at once, and fails. For commands that only read. */
    SHOW,
    /** It works on the other sets and succeeds, because its user has agreed to that. */
    LEAVE_OUT;

    public IfMissing unless(boolean isPartAccepted) {
        return isPartAccepted ? LEAVE_OUT : this;
    }
}
