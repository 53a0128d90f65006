package io.apogeemq.remoting.protocol.timer;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of LIST_TIMERS (30004), a request that only ApogeeMQ has.
 *
 * @param topic that the messages are for; empty: all
 * @param fromSecond first due second, since 1970; 0: the next one
 * @param most maximum number of messages in the answer; the broker may return fewer
 * @param withDelayLevels whether messages with a delay level are listed too
 */
public record ListTimersRequestHeader(
        @Wire.Sparse String topic,
        @Wire.Default long fromSecond,
        @Wire.Default(Integer.MAX_VALUE) int most,
        boolean withDelayLevels)
        implements BoundHeader {

    public ListTimersRequestHeader(String topic, long fromSecond, int most) {
        this(topic, fromSecond, most, false);
    }
}
