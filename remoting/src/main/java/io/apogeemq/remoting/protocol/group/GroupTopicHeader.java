package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of QUERY_CONSUME_TIME_SPAN (303) and QUERY_SUBSCRIPTION_BY_CONSUMER (345).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GroupTopicHeader(String group, String topic) implements CommandHeader {

    public GroupTopicHeader {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(topic, "topic");
    }

    public static GroupTopicHeader read(HeaderFields in) {
        return new GroupTopicHeader(in.requireString("group"), in.requireString("topic"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("group", group);
        out.put("topic", topic);
    }
}
