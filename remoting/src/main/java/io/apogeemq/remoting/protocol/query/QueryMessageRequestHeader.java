package io.apogeemq.remoting.protocol.query;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;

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
        implements BoundHeader {
    /** Whether a request wants only what is in the topic already, and means its time range exactly. */
    public static boolean wantsStored(HeaderFields in) {
        return in.booleanOr("stored", false);
    }

    /** This header, with the field of {@link #wantsStored}. RocketMQ ignores it. */
    public CommandHeader asStored() {
        return out -> {
            write(out);
            out.put("stored", true);
        };
    }

    /** The same search from another time on. */
    public QueryMessageRequestHeader since(long millis) {
        return new QueryMessageRequestHeader(
                topic, key, maxNum, millis, endTimestamp, uniqueKeyQuery, indexType);
    }
}
