package io.apogeemq.client.rebalance;

import io.apogeemq.common.topic.MessageQueue;
import java.util.Map;
import java.util.Set;

/**
 * Takes and releases queues as the rebalancer assigns them: a consumer.
 *
 * <p>Threads: called on the rebalancer's thread; may block for a few requests.
 */
public interface Assignee {

    /** The topics to rebalance. */
    Set<String> topics();

    /**
     * Replaces the queues of each given topic: releases removed queues and takes new ones. Other
     * topics are unchanged. Must be implemented, unless the deprecated form is.
     *
     * @return false if some queues could not be taken yet and need a retry
     */
    default boolean assign(Map<String, Set<MessageQueue>> shares) {
        boolean isComplete = true;
        for (Map.Entry<String, Set<MessageQueue>> share : shares.entrySet()) {
            isComplete &= assign(share.getKey(), share.getValue());
        }
        return isComplete;
    }

    /**
     * @deprecated use {@link #assign(Map)}
     */
    @Deprecated
    default boolean assign(String topic, Set<MessageQueue> queues) {
        return assign(Map.of(topic, queues));
    }
}
