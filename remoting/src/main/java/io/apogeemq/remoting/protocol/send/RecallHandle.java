package io.apogeemq.remoting.protocol.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Objects;
import java.util.Optional;

/**
 * Names a message that waits for its time of delivery, so that its sender can cancel it.
 *
 * <pre>
 * URL-safe Base64 of: v1 topic brokerName dueMillis uniqueKey
 * </pre>
 *
 * Source: wire spec, requests-core, "RECALL_MESSAGE".
 *
 * @param dueMillis time of delivery, milliseconds since 1970
 * @param uniqueKey id of the message
 */
public record RecallHandle(String topic, String brokerName, long dueMillis, String uniqueKey) {
    private static final String VERSION = "v1";
    private static final int WORDS = 5;

    public RecallHandle {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(uniqueKey, "uniqueKey");
    }

    /** The handle of a stored timer. RocketMQ rounds the time in a handle down, so it has one millisecond more. */
    public static RecallHandle ofTimer(
            String topic, String brokerName, long dueMillis, String uniqueKey) {
        return new RecallHandle(topic, brokerName, dueMillis + 1, uniqueKey);
    }

    /** Parses the text; empty if it is not a handle. */
    public static Optional<RecallHandle> parse(String text) {
        try {
            String[] words = new String(Base64.getUrlDecoder().decode(text), UTF_8).split(" ", -1);
            return words.length == WORDS && words[0].equals(VERSION)
                    ? Optional.of(
                            new RecallHandle(
                                    words[1], words[2], Long.parseLong(words[3]), words[4]))
                    : Optional.empty();
        } catch (IllegalArgumentException e) { // not Base64, or no number
            return Optional.empty();
        }
    }

    /** The text for clients. */
    public String text() {
        String words = String.join(" ", VERSION, topic, brokerName, "" + dueMillis, uniqueKey);
        return Base64.getUrlEncoder().encodeToString(words.getBytes(UTF_8));
    }
}
