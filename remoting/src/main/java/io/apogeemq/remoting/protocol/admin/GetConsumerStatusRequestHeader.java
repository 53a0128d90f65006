package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223) and of GET_CONSUMER_STATUS_FROM_CLIENT
 * (221).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GetConsumerStatusRequestHeader(
        String topic, String group, String clientId) // a client id; empty: all members
        implements CommandHeader {

    public GetConsumerStatusRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(clientId, "clientId");
    }

    public static GetConsumerStatusRequestHeader read(HeaderFields in) {
        return new GetConsumerStatusRequestHeader(
                in.requireString("topic"),
                in.requireString("group"),
                in.stringOr("clientAddr", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("group", group);
        out.putUnlessEmpty("clientAddr", clientId);
    }
}
