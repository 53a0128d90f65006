package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of UPDATE_AND_GET_GROUP_FORBIDDEN (353).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress".
 *
 * @param readable {@code true} or {@code false}; empty to ask without a change
 */
public record UpdateGroupForbiddenRequestHeader(String group, String topic, String readable)
        implements CommandHeader {

    public UpdateGroupForbiddenRequestHeader {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(readable, "readable");
    }

    public static UpdateGroupForbiddenRequestHeader read(HeaderFields in) {
        return new UpdateGroupForbiddenRequestHeader(
                in.requireString("group"), in.requireString("topic"), in.stringOr("readable", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("group", group);
        out.put("topic", topic);
        out.putUnlessEmpty("readable", readable);
    }
}
