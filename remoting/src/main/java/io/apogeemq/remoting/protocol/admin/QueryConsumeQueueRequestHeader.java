package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of QUERY_CONSUME_QUEUE (321).
 *
 * <p>Source: wire spec, requests-admin, "QUERY_CONSUME_QUEUE".
 *
 * @param consumerGroup the group whose filter is tried on each entry; empty: none
 */
public record QueryConsumeQueueRequestHeader(
        String topic, int queueId, long index, int count, @Wire.Sparse String consumerGroup)
        implements BoundHeader {}
