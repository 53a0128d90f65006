package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import java.util.Objects;

/**
 * Header of DELETE_TOPIC_IN_NAMESRV (216).
 *
 * <p>Source: wire spec, requests-namesrv, section 11.
 */
public record DeleteTopicInNamesrvRequestHeader(
        String topic, @Wire.Sparse String clusterName) // empty: in every cluster
        implements BoundHeader {

    public DeleteTopicInNamesrvRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(clusterName, "clusterName");
    }
}
