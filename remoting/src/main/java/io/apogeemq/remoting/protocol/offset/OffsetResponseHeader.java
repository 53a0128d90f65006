package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the replies to QUERY_CONSUMER_OFFSET (14), SEARCH_OFFSET_BY_TIMESTAMP (29),
 * GET_MAX_OFFSET (30) and GET_MIN_OFFSET (31).
 *
 * <p>Source: wire spec, requests-core, "Offsets".
 */
public record OffsetResponseHeader(long offset) implements BoundHeader {}
