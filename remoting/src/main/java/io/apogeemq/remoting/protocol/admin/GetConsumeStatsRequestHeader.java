package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_CONSUME_STATS (208).
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUME_STATS".
 */
public record GetConsumeStatsRequestHeader(
        String consumerGroup,
        @Wire.Sparse String topic,
        @Wire.Sparse String topicList) // joined with ';', 5.4 only
        implements BoundHeader {}
