package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * The progress of a group in one queue.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUME_STATS".
 */
@Wire.Default
public record QueueProgress(
        long brokerOffset, // end of the queue
        long consumerOffset,
        long lastTimestamp, // ms, store time of the last consumed message
        long pullOffset) // unknown to 4.x
        implements BoundBody {

    /** Number of messages left to consume. */
    public long behind() {
        return Math.max(0, brokerOffset - consumerOffset);
    }
}
