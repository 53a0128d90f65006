package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_TOPIC_STATS_INFO (202), DELETE_TOPIC_IN_BROKER (215), REGISTER_TOPIC_IN_NAMESRV
 * (217) and QUERY_TOPIC_CONSUME_BY_WHO (300).
 *
 * <p>Source: wire spec, requests-admin, and requests-namesrv, section 11.
 */
public record TopicHeader(String topic) implements BoundHeader {}
