package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_TOPICS_BY_CLUSTER (224).
 *
 * <p>Source: wire spec, requests-namesrv, section 10.
 */
public record GetTopicsByClusterRequestHeader(String cluster) implements BoundHeader {}
