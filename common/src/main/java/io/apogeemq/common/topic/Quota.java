package io.apogeemq.common.topic;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits of messages and bytes a second on one broker: for the sends to a topic, or the reads of a
 * group. Both keep it in their attributes.
 *
 * @param messagesPerSecond or {@link #UNLIMITED}
 * @param bytesPerSecond or {@link #UNLIMITED}
 */
public record Quota(long messagesPerSecond, long bytesPerSecond) {
    public static final long UNLIMITED = 0;
    public static final long MAX_MESSAGES_PER_SECOND = 100_000_000;
    public static final long MAX_BYTES_PER_SECOND = 1L << 40;
    public static final Quota NONE = new Quota(UNLIMITED, UNLIMITED);

    /** Attribute: messages a second. A batch counts by its messages. */
    public static final String MESSAGES = "quota.messagesPerSecond";

    /** Attribute: bytes a second, such as {@code 65536} or {@code 10MiB}. */
    public static final String BYTES = "quota.bytesPerSecond";

    /** The names of its attributes. */
    public static final List<String> ATTRIBUTES = List.of(MESSAGES, BYTES);

    public Quota {
        if (messagesPerSecond < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "a quota of "
                            + messagesPerSecond
                            + " messages and "
                            + bytesPerSecond
                            + " bytes a second is negative");
        }
    }

    /** The quota of a topic or group. An invalid value, as from an edited file, sets no limit. */
    public static Quota of(Map<String, String> attributes) {
        return new Quota(
                TopicAttributes.MESSAGE_QUOTA.in(attributes).orElse(UNLIMITED),
                TopicAttributes.BYTE_QUOTA.in(attributes).orElse(UNLIMITED));
    }

    /** What is wrong with the value of one of its attributes. */
    public static Optional<String> problem(String key, String value) {
        return TopicAttributes.SCHEMA.problem(key, value);
    }

    public boolean isUnlimited() {
        return equals(NONE);
    }
}
