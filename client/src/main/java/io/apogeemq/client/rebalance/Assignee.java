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
     * topics are unchanged.
     *
     * @return false if some queues could not be taken yet and need a retry
     */
    boolean assign(Map<String, Set<MessageQueue>> shares);
}
