package io.apogeemq.broker.feature;

/** The thread that handles a request. */
public enum RunsOn {
    /** That of the connection: the handler must not block. */
    IO,
    /** One of the admin executor: the handler may wait for the disk. */
    ADMIN,

    /** The same for what another member needs in order to follow. The handler must not wait for a slave. */
    REPLICATION,

    /** The same for what a consumer needs in order to go on. */
    COLD_READ
}
