package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of QUERY_CONSUME_QUEUE (321).
 *
 * <p>Source: wire spec, requests-admin, "QUERY_CONSUME_QUEUE".
 *
 * @param consumerGroup the group whose filter is tried on each entry; empty: none
 */
public record QueryConsumeQueueRequestHeader(
        String topic, int queueId, long index, int count, String consumerGroup)
        implements CommandHeader {

    public QueryConsumeQueueRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(consumerGroup, "consumerGroup");
    }

    public static QueryConsumeQueueRequestHeader read(HeaderFields in) {
        return new QueryConsumeQueueRequestHeader(
                in.requireString("topic"),
                in.requireInt("queueId"),
                in.requireLong("index"),
                in.requireInt("count"),
                in.stringOr("consumerGroup", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("queueId", queueId);
        out.put("index", index);
        out.put("count", count);
        out.putUnlessEmpty("consumerGroup", consumerGroup);
    }
}
