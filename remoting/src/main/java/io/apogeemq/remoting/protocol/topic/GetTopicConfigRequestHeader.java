package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_TOPIC_CONFIG (351).
 *
 * <p>Source: wire spec, requests-admin, "GET_TOPIC_CONFIG".
 */
public record GetTopicConfigRequestHeader(String topic, @Wire.Name("lo") boolean withMapping)
        implements BoundHeader {}
