package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of QUERY_CONSUMER_OFFSET (14).
 *
 * <p>Source: wire spec, requests-core, "Offsets".
 */
public record QueryConsumerOffsetRequestHeader(
        String consumerGroup,
        String topic,
        int queueId,
        @Wire.Default(flag = true) boolean setZeroIfNotFound)
        implements BoundHeader {}
