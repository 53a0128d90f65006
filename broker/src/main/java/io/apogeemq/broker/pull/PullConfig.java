package io.apogeemq.broker.pull;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Settings of pulls.
 *
 * @param maxMessages maximum number of messages per pull
 * @param maxBytes maximum size of a pull; the first message is returned whatever its size
 * @param longPolling whether a pull may wait as long as it requests
 * @param shortPollTime how long it waits otherwise
 * @param maxWait upper limit of the requested wait
 * @param maxParked maximum number of waiting pulls, if the memory budget has room for them
 * @param litePull whether lite pull consumers may pull
 */
public record PullConfig(
        int maxMessages,
        int maxBytes,
        boolean longPolling,
        Duration shortPollTime,
        Duration maxWait,
        int maxParked,
        boolean litePull) {

    /** Above what clients request, below their default request timeout. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(60);

    public PullConfig {
        requireNonNull(shortPollTime, "shortPollTime");
        requireNonNull(maxWait, "maxWait");
        if (maxMessages < 1 || maxBytes < 1 || maxParked < 1) {
            throw new IllegalArgumentException(
                    "a pull needs room: maxMessages '"
                            + maxMessages
                            + "', maxBytes '"
                            + maxBytes
                            + "' and maxParked '"
                            + maxParked
                            + "' must be above zero");
        }
    }

    /** A copy with another limit for waiting pulls. */
    public PullConfig withMaxParked(int number) {
        return new PullConfig(
                maxMessages, maxBytes, longPolling, shortPollTime, maxWait, number, litePull);
    }
}
