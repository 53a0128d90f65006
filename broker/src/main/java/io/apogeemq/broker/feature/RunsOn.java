package io.apogeemq.broker.feature;

/** The thread that handles a request. */
public enum RunsOn {
    /** That of the connection: the handler must not block. */
    IO,
    /** One of the admin executor: the handler may wait for the disk. */
    ADMIN
}
