package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONSUME_MESSAGE_DIRECTLY (309).
 *
 * <p>Source: wire spec, requests-core, "Broker-to-consumer calls".
 */
public record ConsumeMessageDirectlyRequestHeader(
        String consumerGroup,
        @Wire.Sparse String clientId,
        @Wire.Sparse String msgId, // offset id
        @Wire.Sparse String brokerName,
        @Wire.Sparse String topic,
        @Wire.Default int topicSysFlag,
        @Wire.Default int groupSysFlag)
        implements BoundHeader {}
