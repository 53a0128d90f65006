package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of DELETE_TOPIC_IN_NAMESRV (216).
 *
 * <p>Source: wire spec, requests-namesrv, section 11.
 */
public record DeleteTopicInNamesrvRequestHeader(
        String topic, String clusterName) // empty: in every cluster
        implements CommandHeader {

    public DeleteTopicInNamesrvRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(clusterName, "clusterName");
    }

    public static DeleteTopicInNamesrvRequestHeader read(HeaderFields in) {
        return new DeleteTopicInNamesrvRequestHeader(
                in.requireString("topic"), in.stringOr("clusterName", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.putUnlessEmpty("clusterName", clusterName);
    }
}
