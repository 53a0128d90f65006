package io.apogeemq.remoting.protocol.lag;

/** What a broker sees to be wrong with a group, without asking its members. The worst come first. */
public enum Symptom {
    /** A broker of its topics lacks the group. Tools find that by comparing the brokers. */
    MISSING,
    /** The group's settings forbid it to consume. */
    DISABLED,
    /** Nearly all that it gets comes back. */
    FAILING,
    DUPLICATE_IDS,
    DIFFERENT_SUBSCRIPTIONS,
    /** Messages wait in queues that it may not read. */
    UNREADABLE,
    /** An offset stands still while messages wait. */
    STALLED,
    /** No member is connected, and messages have waited for a while. */
    NO_MEMBER,
    /** Nothing else is wrong, and yet its backlog grows or hardly shrinks. */
    TOO_SLOW;

    /** Whether messages may still flow. */
    public boolean isMild() {
        return this == STALLED || this == TOO_SLOW;
    }
}
