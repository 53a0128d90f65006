package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of GET_LAG (30050). Answers come in pages, ordered by group and topic.
 *
 * @param group empty: all
 * @param topic empty: all
 * @param afterGroup with {@code afterTopic} the last row of the page before; empty for the first
 */
public record GetLagRequestHeader(String group, String topic, String afterGroup, String afterTopic)
        implements CommandHeader {

    /** Asks for the first page. */
    public static GetLagRequestHeader of(String group, String topic) {
        return new GetLagRequestHeader(group, topic, "", "");
    }

    /** Asks for the page behind a row. */
    public GetLagRequestHeader after(TopicLag last) {
        return new GetLagRequestHeader(group, topic, last.group(), last.topic());
    }

    public static GetLagRequestHeader read(HeaderFields in) {
        return new GetLagRequestHeader(
                in.stringOr("group", ""),
                in.stringOr("topic", ""),
                in.stringOr("afterGroup", ""),
                in.stringOr("afterTopic", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("group", group);
        out.putUnlessEmpty("topic", topic);
        out.putUnlessEmpty("afterGroup", afterGroup);
        out.putUnlessEmpty("afterTopic", afterTopic);
    }
}
