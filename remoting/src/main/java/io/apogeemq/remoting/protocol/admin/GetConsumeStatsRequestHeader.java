package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_CONSUME_STATS (208).
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUME_STATS".
 */
public record GetConsumeStatsRequestHeader(
        String consumerGroup, String topic, String topicList) // joined with ';', 5.4 only
        implements CommandHeader {

    public GetConsumeStatsRequestHeader {
        Objects.requireNonNull(consumerGroup, "consumerGroup");
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(topicList, "topicList");
    }

    public static GetConsumeStatsRequestHeader read(HeaderFields in) {
        return new GetConsumeStatsRequestHeader(
                in.requireString("consumerGroup"),
                in.stringOr("topic", ""),
                in.stringOr("topicList", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
        out.putUnlessEmpty("topic", topic);
        out.putUnlessEmpty("topicList", topicList);
    }
}
