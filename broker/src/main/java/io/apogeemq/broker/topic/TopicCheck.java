package io.apogeemq.broker.topic;

import io.apogeemq.common.topic.TopicConfig;
import java.util.Optional;

/** A feature's objections to the settings of a topic. It raises one by refusing the request. */
public interface TopicCheck {
    /** Refuses what this broker can't do. May run under the lock of the journal, and must not wait. */
    default void requirePossible(Optional<TopicConfig> present, TopicConfig wanted) {}

    /** Refuses a change that loses messages. Not asked once the administrator has confirmed it; may wait. */
    default void requireHarmless(TopicConfig present, TopicConfig wanted) {}
}
