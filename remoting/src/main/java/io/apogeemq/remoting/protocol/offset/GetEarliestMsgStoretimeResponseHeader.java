package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_EARLIEST_MSG_STORETIME (32).
 *
 * <p>Source: wire spec, requests-core, "GET_MAX_OFFSET".
 */
public record GetEarliestMsgStoretimeResponseHeader(long timestamp) // ms; -1: the queue is empty
        implements BoundHeader {}
