package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_LAG (30050). Answers come in pages, ordered by group and topic.
 *
 * @param group empty: all
 * @param topic empty: all
 * @param afterGroup with {@code afterTopic} the last row of the page before; empty for the first
 * @param isBrief whether the sums of topics are enough. Then only filtered topics need their queues, without times
 */
public record GetLagRequestHeader(
        @Wire.Sparse String group,
        @Wire.Sparse String topic,
        @Wire.Sparse String afterGroup,
        @Wire.Sparse String afterTopic,
        @Wire.Name("brief") @Wire.Sparse boolean isBrief)
        implements BoundHeader {
    /** With all queues. */
    public GetLagRequestHeader(String group, String topic, String afterGroup, String afterTopic) {
        this(group, topic, afterGroup, afterTopic, false);
    }

    /** Asks for the first page. */
    public static GetLagRequestHeader of(String group, String topic) {
        return new GetLagRequestHeader(group, topic, "", "");
    }

    /** Asks for the page behind a row. */
    public GetLagRequestHeader after(TopicLag last) {
        return new GetLagRequestHeader(group, topic, last.group(), last.topic(), isBrief);
    }
}
