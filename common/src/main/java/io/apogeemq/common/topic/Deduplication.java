package io.apogeemq.common.topic;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * How a topic recognises repeated sends.
 *
 * @param window how long after a message was stored its repeats are recognised
 */
public record Deduplication(Duration window, By by) {
    /** Attribute: the window, such as {@code 10m}. A topic without it stores every send. */
    public static final String WINDOW = "dedup.window";

    /** Attribute: {@code id}, the default, or {@code key}. */
    public static final String BY = "dedup.by";

    /** What identifies a message. */
    public enum By {
        /** Its unique id, together with its content. */
        ID,
        /** Its keys, whatever its content. */
        KEY
    }

    public Deduplication {
        requireNonNull(window, "window");
        requireNonNull(by, "by");
    }

    /** Empty if the topic stores every send, as retry and dead-letter topics always do. */
    public static Optional<Deduplication> of(TopicConfig topic) {
        if (TopicName.isRetry(topic.topicName()) || TopicName.isDeadLetter(topic.topicName())) {
            return Optional.empty(); // a message returns to them under the same id
        }
        Map<String, String> attributes = topic.attributes();
        By by = TopicAttributes.DEDUP_BY.in(attributes).orElse("").equals("key") ? By.KEY : By.ID;
        return TopicAttributes.DEDUP_WINDOW.in(attributes).map(it -> new Deduplication(it, by));
    }
}
