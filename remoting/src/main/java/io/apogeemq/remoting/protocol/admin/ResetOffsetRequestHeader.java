package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of INVOKE_BROKER_TO_RESET_OFFSET (222) and of its push to consumers,
 * RESET_CONSUMER_CLIENT_OFFSET (220).
 *
 * <p>Source: wire spec, requests-admin, "INVOKE_BROKER_TO_RESET_OFFSET".
 */
public record ResetOffsetRequestHeader(
        String topic,
        String group,
        @Wire.Default(-1) int queueId, // -1: all queues
        @Wire.Default(-1) @Wire.Sparse long offset, // with queueId only
        @Wire.Default(-1) long timestamp, // -1: to the end
        @Wire.Name("isForce") boolean force)
        implements BoundHeader {}
