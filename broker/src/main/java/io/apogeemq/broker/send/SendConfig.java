package io.apogeemq.broker.send;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Settings of sends.
 *
 * @param regionId sent to producers and stored in every message
 * @param traceOn whether clients may send traces
 * @param maxMessageBytes maximum size of a body
 * @param waitsForFlush whether messages are acknowledged only after a flush
 * @param ackTimeout how long a producer waits for a flush or for replicas
 * @param delayLevels number of delay levels
 * @param longestDelay how far ahead a delivery time may be
 */
public record SendConfig(
        String regionId,
        boolean traceOn,
        int maxMessageBytes,
        boolean waitsForFlush,
        Duration ackTimeout,
        int delayLevels,
        Duration longestDelay) {

    public SendConfig {
        requireNonNull(regionId, "regionId");
        requireNonNull(ackTimeout, "ackTimeout");
        requireNonNull(longestDelay, "longestDelay");
        if (maxMessageBytes <= 0) {
            throw new IllegalArgumentException(
                    "maxMessageBytes '" + maxMessageBytes + "' must be above zero");
        }
    }
}
