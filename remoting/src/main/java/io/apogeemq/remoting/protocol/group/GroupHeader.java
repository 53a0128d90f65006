package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of QUERY_TOPICS_BY_CONSUMER (343) and GET_SUBSCRIPTIONGROUP_CONFIG (352).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress" and "Others".
 */
public record GroupHeader(String group) implements CommandHeader {

    public GroupHeader {
        Objects.requireNonNull(group, "group");
    }

    public static GroupHeader read(HeaderFields in) {
        return new GroupHeader(in.requireString("group"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("group", group);
    }
}
