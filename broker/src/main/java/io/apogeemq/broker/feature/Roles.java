package io.apogeemq.broker.feature;

/** The brokers that serve a request. The others refuse it and point to their master. */
public enum Roles {
    ANY_ROLE,
    MASTER,
    /** The broker that slaves copy from: a master, or one that was made a slave and still has id 0. */
    FOLLOWED
}
