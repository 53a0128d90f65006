package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_MIN_OFFSET (31) and GET_EARLIEST_MSG_STORETIME (32).
 *
 * <p>Source: wire spec, requests-core, "GET_MAX_OFFSET".
 */
public record QueueHeader(String topic, int queueId) implements BoundHeader {}
