package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of DELETE_TOPIC_IN_NAMESRV (216).
 *
 * <p>Source: wire spec, requests-namesrv, section 11.
 */
public record DeleteTopicInNamesrvRequestHeader(
        String topic, @Wire.Sparse String clusterName) // empty: in every cluster
        implements BoundHeader {}
