package io.apogeemq.remoting.protocol.query;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;

/**
 * Header of VIEW_MESSAGE_BY_ID (33).
 *
 * <p>Source: wire spec, requests-core, "VIEW_MESSAGE_BY_ID".
 */
public record ViewMessageRequestHeader(
        @Wire.Sparse String topic, long offset) // physical offset of the record in the CommitLog
        implements BoundHeader {

    /** Whether a request asks for the record as it is in the log, and not for a message of a packed batch. */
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
}
