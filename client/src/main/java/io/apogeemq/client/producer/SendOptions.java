package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.ClientConfigException;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of one send.
 *
 * @param timeout timeout of the send with all attempts; empty: the producer's
 * @param selector selects the queue for all attempts; empty: a lite topic, light queue or message group
 *     does, and for other messages the producer selects queues and retries at other brokers
 */
public record SendOptions(Optional<Duration> timeout, Optional<QueueSelector> selector) {
    /** The producer's timeout and queue selection. */
    public static final SendOptions DEFAULT = new SendOptions(Optional.empty(), Optional.empty());

    private static final Duration ENDLESS = Duration.ofDays(365); // its deadline does not overflow

    public SendOptions {
        requireNonNull(timeout, "timeout");
        requireNonNull(selector, "selector");
        if (timeout.isPresent() && (timeout.get().isZero() || timeout.get().isNegative())) {
            throw new ClientConfigException(
                    "timeout '" + timeout.get() + "' of a send must be positive");
        }
        timeout = timeout.map(Durations::bounded);
    }

    Duration timeoutOr(Duration usual) {
        Duration wanted = timeout.orElse(usual);
        return wanted.compareTo(ENDLESS) < 0 ? wanted : ENDLESS;
    }

    /** A copy with another timeout. */
    public SendOptions withTimeout(Duration newTimeout) {
        return new SendOptions(Optional.of(newTimeout), selector);
    }

    /** A copy with a queue selector. */
    public SendOptions withSelector(QueueSelector newSelector) {
        return new SendOptions(timeout, Optional.of(newSelector));
    }
}
