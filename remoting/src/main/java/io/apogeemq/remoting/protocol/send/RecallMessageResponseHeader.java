package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of the reply to RECALL_MESSAGE (370).
 *
 * <p>Source: wire spec, requests-core, "RECALL_MESSAGE".
 */
public record RecallMessageResponseHeader(
        String msgId, // unique key of the cancelled message
        String regionId)
        implements CommandHeader {

    public RecallMessageResponseHeader {
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(regionId, "regionId");
    }

    public static RecallMessageResponseHeader read(HeaderFields in) {
        return new RecallMessageResponseHeader(
                in.stringOr("msgId", ""), in.stringOr("MSG_REGION", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("msgId", msgId);
        out.putUnlessEmpty("MSG_REGION", regionId);
    }
}
