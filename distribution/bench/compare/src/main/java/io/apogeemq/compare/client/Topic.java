package io.apogeemq.compare.client;

import java.io.Serializable;
import java.time.Duration;

/** A topic of a scenario. Its kind decides how messages are sent to it. */
public record Topic(String name, Kind kind) implements Serializable {
    static final Duration DELAY = Duration.ofSeconds(1);

    public enum Kind {
        NORMAL,
        DELAY,
        TRANSACTION,
        /** Stores whole batches, as every topic of Kafka does. */
        PACKED,
        /** The same, and the producer compresses them. */
        ZSTD
    }
}
