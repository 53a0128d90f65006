package io.apogeemq.remoting.protocol.timer;

import java.nio.ByteBuffer;

/**
 * How far a master's timers are: the parts of the reply to GET_TIMER_CHECK_POINT (60) that are valid
 * on other brokers.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1.
 *
 * @param second timers that were due before it are delivered, if they were taken in
 * @param queueOffset the timer topic is taken in up to here
 */
public record TimerCheckpoint(long second, long queueOffset) {
    private static final int MASTER_QUEUE_OFFSET_AT = 24;

    public static TimerCheckpoint read(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        return new TimerCheckpoint(in.getLong(0) / 1000, in.getLong(MASTER_QUEUE_OFFSET_AT));
    }
}
