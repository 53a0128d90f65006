package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_MIN_OFFSET (31) and GET_EARLIEST_MSG_STORETIME (32).
 *
 * <p>Source: wire spec, requests-core, "GET_MAX_OFFSET".
 */
public record QueueHeader(String topic, int queueId) implements CommandHeader {

    public QueueHeader {
        Objects.requireNonNull(topic, "topic");
    }

    public static QueueHeader read(HeaderFields in) {
        return new QueueHeader(in.requireString("topic"), in.requireInt("queueId"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("queueId", queueId);
    }
}
