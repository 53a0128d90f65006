package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of UNREGISTER_CLIENT (35).
 *
 * <p>Source: wire spec, requests-core, "UNREGISTER_CLIENT".
 */
public record UnregisterClientRequestHeader(
        String clientId, String producerGroup, String consumerGroup) implements CommandHeader {

    public UnregisterClientRequestHeader {
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(producerGroup, "producerGroup");
        Objects.requireNonNull(consumerGroup, "consumerGroup");
    }

    public static UnregisterClientRequestHeader read(HeaderFields in) {
        return new UnregisterClientRequestHeader(
                in.requireString("clientID"),
                in.stringOr("producerGroup", ""),
                in.stringOr("consumerGroup", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("clientID", clientId);
        out.putUnlessEmpty("producerGroup", producerGroup);
        out.putUnlessEmpty("consumerGroup", consumerGroup);
    }
}
