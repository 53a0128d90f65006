package io.apogeemq.client.producer;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.group.GroupName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The validated settings of a producer.
 *
 * @param sendTimeout timeout of a send with all attempts
 * @param maxRetries maximum retries
 * @param maxMessageBytes maximum size of a body
 * @param linger how long a message waits for others, to leave in one batch with them
 * @param maxBatchMessages maximum messages of a batch that the producer makes
 * @param maxBatchBytes maximum size of such a batch
 * @param traceTopic where sends are traced; empty: nowhere
 */
record ProducerConfig(
        String group,
        Duration sendTimeout,
        int maxRetries,
        int maxMessageBytes,
        OutgoingMessage.Compressing compression,
        boolean avoidSlowBrokers,
        int maxInFlightMessages,
        long maxInFlightBytes,
        Duration linger,
        int maxBatchMessages,
        int maxBatchBytes,
        Optional<String> traceTopic) {

    ProducerConfig {
        Optional<String> problem = GroupName.problem(group);
        if (problem.isPresent()) {
            throw new ClientConfigException(
                    "producer group '" + group + "' cannot be used: " + problem.get());
        }
        if (group.equals(GroupName.DEFAULT_PRODUCER)) {
            throw new ClientConfigException(
                    "producer group '" + group + "' is reserved; give the group a name of its own");
        }
        require(
                "sendTimeout in ms",
                TimeUnit.MILLISECONDS.convert(sendTimeout),
                1,
                Integer.MAX_VALUE);
        require("retries", maxRetries, 0, 16);
        require("maxMessageSize", maxMessageBytes, 1, 1 << 30);
        require("compressAboveBytes", compression.aboveBytes(), 0, Integer.MAX_VALUE);
        require("maxInFlight messages", maxInFlightMessages, 1, 1 << 24);
        require("maxInFlight bytes", maxInFlightBytes, 1, 1L << 40);
        require("linger in ms", TimeUnit.MILLISECONDS.convert(linger), 0, sendTimeout.toMillis());
        require("maxBatch messages", maxBatchMessages, 1, 1 << 16);
        require("maxBatch bytes", maxBatchBytes, 1, 1 << 30);
    }

    private static void require(String setting, long value, long min, long max) {
        if (value < min || value > max) {
            throw new ClientConfigException(
                    setting + " '" + value + "' must be " + min + " to " + max);
        }
    }
}
