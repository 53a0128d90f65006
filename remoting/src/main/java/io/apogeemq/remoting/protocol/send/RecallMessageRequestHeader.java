package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of RECALL_MESSAGE (370): cancels a message that is not yet due.
 *
 * <p>Source: wire spec, requests-core, "RECALL_MESSAGE".
 */
public record RecallMessageRequestHeader(String producerGroup, String topic, String recallHandle)
        implements CommandHeader {

    public RecallMessageRequestHeader {
        Objects.requireNonNull(producerGroup, "producerGroup");
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(recallHandle, "recallHandle");
    }

    public static RecallMessageRequestHeader read(HeaderFields in) {
        return new RecallMessageRequestHeader(
                in.stringOr("producerGroup", ""),
                in.requireString("topic"),
                in.requireString("recallHandle"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("producerGroup", producerGroup);
        out.put("topic", topic);
        out.put("recallHandle", recallHandle);
    }
}
