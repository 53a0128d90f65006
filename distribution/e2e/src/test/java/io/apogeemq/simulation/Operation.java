package io.apogeemq.simulation;

/** What can happen to a topic and its group. {@link OperationScripts} plays each. */
enum Operation {
    RETRY,
    DEAD_LETTER,
    REDRIVE,
    RESET,
    SKIP,
    EXPAND,
    MOVE,
    DRAIN,
    DIVERT,
    RETENTION,
    ARCHIVE,
    BACKUP,
    FAILOVER,
    DELETION
}
