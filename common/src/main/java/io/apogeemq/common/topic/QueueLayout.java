package io.apogeemq.common.topic;

import java.util.Map;
import java.util.Optional;

/** The attribute {@code queue.type}: how a topic stores batches. It prints as the attribute's value. */
public enum QueueLayout {
    /** Each message is a record. */
    PLAIN,
    /** Each batch is a record. */
    PACKED;

    /** The attributes that give a new topic this layout. */
    public Map<String, String> attributes() {
        return this == PLAIN ? Map.of() : Map.of(TopicConfig.ATTRIBUTE_QUEUE_TYPE, toString());
    }

    /** Which messages a search by key or id misses; empty if none. */
    public Optional<String> limitOfIndex() {
        return this == PLAIN
                ? Optional.empty()
                : Optional.of(
                        "is packed (queue.type=BatchCQ), so a key or id finds only messages that were sent alone");
    }

    @Override
    public String toString() {
        return this == PLAIN ? "SimpleCQ" : TopicConfig.QUEUE_TYPE_PACKED;
    }
}
