package io.apogeemq.remoting.protocol.query;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of QUERY_MESSAGE (12): by key or by unique key.
 *
 * <p>Source: wire spec, requests-core, "QUERY_MESSAGE".
 */
public record QueryMessageRequestHeader(
        String topic,
        String key,
        int maxNum,
        long beginTimestamp,
        long endTimestamp,
        @Wire.Name("_UNIQUE_KEY_QUERY") boolean uniqueKeyQuery,
        @Wire.Sparse String indexType) // K, U or T; 5.4 only
        implements BoundHeader {}
