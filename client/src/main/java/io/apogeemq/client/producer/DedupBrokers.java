package io.apogeemq.client.producer;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which broker names de-duplicate which topics, as their latest receipts say. Routes don't carry the
 * attributes of a topic.
 *
 * <p>Threads: safe for any thread. Hot path: one or two lookups, no allocation.
 */
final class DedupBrokers {
    private final Map<String, Set<String>> byTopic = new ConcurrentHashMap<>();

    /** Notes what a receipt said. */
    void answered(String topic, String brokerName, boolean deduplicates) {
        if (deduplicates == deduplicates(topic, brokerName)) {
            return;
        }
        Set<String> names = byTopic.computeIfAbsent(topic, any -> ConcurrentHashMap.newKeySet());
        if (deduplicates) {
            names.add(brokerName);
        } else {
            names.remove(brokerName);
        }
    }

    /** False before the first receipt of that broker for the topic. */
    boolean deduplicates(String topic, String brokerName) {
        Set<String> names = byTopic.get(topic);
        return names != null && names.contains(brokerName);
    }
}
