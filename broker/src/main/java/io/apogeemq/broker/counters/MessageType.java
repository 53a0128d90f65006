package io.apogeemq.broker.counters;

/** The kinds of messages that RocketMQ's metrics tell apart. */
public enum MessageType {
    NORMAL,
    DELAY,
    /** Has a sharding key. */
    FIFO,
    PRIORITY,
    TRANSACTION
}
