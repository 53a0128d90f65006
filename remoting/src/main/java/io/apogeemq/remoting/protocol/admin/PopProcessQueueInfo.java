package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * State of one popped queue inside a consumer.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_RUNNING_INFO".
 */
@Wire.Default
public record PopProcessQueueInfo(
        int waitAckCount,
        @Wire.Name("droped") boolean dropped, // spelled so on the wire
        long lastPopTimestamp)
        implements BoundBody {}
