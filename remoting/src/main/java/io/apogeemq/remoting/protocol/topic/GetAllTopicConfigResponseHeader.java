package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_ALL_TOPIC_CONFIG (21).
 *
 * <p>Source: wire spec, requests-ha-controller, section 1.
 */
public record GetAllTopicConfigResponseHeader(@Wire.Default int totalTopicNum)
        implements BoundHeader {}
