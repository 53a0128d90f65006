package io.apogeemq.common.topic;

import java.util.Map;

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

    @Override
    public String toString() {
        return this == PLAIN ? "SimpleCQ" : TopicConfig.QUEUE_TYPE_PACKED;
    }
}
