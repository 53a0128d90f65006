package io.apogeemq.namesrv.route;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Edits a {@link TopicIndex}, and remembers which topics each broker name has in it. So a broker's
 * registration or departure costs as much as its own topics, not as those of the whole cluster.
 *
 * <p>Threads: confined to the registry thread.
 */
final class TopicsByBroker {
    /** Most brokers have a handful of combinations of queue counts and permissions. */
    private static final int MAX_SHARED = 32;

    private final Map<String, OfBroker> brokers = new HashMap<>();

    private static final class OfBroker {
        final Set<String> topics = new HashSet<>();
        final Map<TopicOnBroker, TopicOnBroker> shared = new HashMap<>();
        long digest;
    }

    /** A copy, which stays as it is during edits. */
    List<String> of(String brokerName) {
        OfBroker broker = brokers.get(brokerName);
        return broker == null ? List.of() : List.copyOf(broker.topics);
    }

    /** Whether the broker's topics would have the digest that the changes name. */
    boolean wouldMatch(String brokerName, TopicChanges changes, TopicIndex index) {
        OfBroker broker = brokers.get(brokerName);
        long digest = broker == null ? 0 : broker.digest;
        for (String topic : changes.deleted()) {
            digest -= digestOf(index.find(topic), brokerName);
        }
        for (TopicConfig topic : changes.changed().topics().values()) {
            digest -= digestOf(index.find(topic.topicName()), brokerName);
            digest += TopicChanges.digestOf(topic.topicName(), QueueData.of(brokerName, topic));
        }
        return digest == changes.digest();
    }

    private static long digestOf(Optional<TopicPlacement> topic, String brokerName) {
        return topic.flatMap(it -> it.on(brokerName).map(here -> here.digest(it.topic())))
                .orElse(0L);
    }

    /** Adds a topic to a broker, or replaces its queues there. */
    void put(String topic, TopicOnBroker queues, TopicIndex.Edit index) {
        OfBroker broker = brokers.computeIfAbsent(queues.brokerName(), name -> new OfBroker());
        if (broker.shared.size() > MAX_SHARED) {
            broker.shared.clear();
        }
        TopicOnBroker shared = broker.shared.computeIfAbsent(queues, first -> first);
        TopicPlacement placed =
                index.find(topic)
                        .map(known -> known.with(shared))
                        .orElseGet(() -> TopicPlacement.of(topic, shared));
        broker.digest += shared.digest(topic) - digestOf(index.find(topic), queues.brokerName());
        index.put(placed);
        broker.topics.add(placed.topic()); // one copy of the name for all brokers
    }

    /** Removes a topic from a broker, if it is there. */
    void remove(String topic, String brokerName, TopicIndex.Edit index) {
        OfBroker broker = brokers.get(brokerName);
        if (broker == null || !broker.topics.remove(topic)) {
            return;
        }
        broker.digest -= digestOf(index.find(topic), brokerName);
        if (broker.topics.isEmpty()) {
            brokers.remove(brokerName);
        }
        index.find(topic)
                .flatMap(placed -> placed.without(brokerName))
                .ifPresentOrElse(index::put, () -> index.remove(topic));
    }
}
