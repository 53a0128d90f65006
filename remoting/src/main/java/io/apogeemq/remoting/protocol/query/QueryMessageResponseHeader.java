package io.apogeemq.remoting.protocol.query;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to QUERY_MESSAGE (12).
 *
 * <p>Source: wire spec, requests-core, "QUERY_MESSAGE".
 */
public record QueryMessageResponseHeader(
        long indexLastUpdateTimestamp, long indexLastUpdatePhyoffset) implements BoundHeader {}
