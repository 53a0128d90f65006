package io.apogeemq.broker.flow;

import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.transport.Connection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

/**
 * The gates of the topics that have a quota or have met a shortage. Follows the topic table.
 *
 * <p>Threads: any thread looks up and opens gates; quotas change under the lock of the journal.
 */
final class TopicGates implements TopicChangeListener {
    private final TopicConfigs topics;
    private final Clock clock;
    private final ConcurrentMap<String, TopicGate> gates = new ConcurrentHashMap<>();
    private volatile int quotas; // written under the lock of the journal

    TopicGates(TopicConfigs topics, Clock clock) {
        this.topics = topics;
        this.clock = clock;
    }

    /** Hot. */
    boolean hasQuotas() {
        return quotas > 0;
    }

    TopicGate findOrNull(String topic) {
        return gates.get(topic);
    }

    /** Null if the topic does not exist: names that peers make up must not take memory. */
    TopicGate openOrNull(String topic) {
        TopicGate gate = gates.get(topic);
        return gate != null || topics.find(topic).isEmpty() ? gate : open(topic);
    }

    Stream<SendLane> lanes() {
        return gates.values().stream().flatMap(gate -> gate.lanes().stream());
    }

    Stream<SendLane> lanesOf(Connection connection) {
        return gates.values().stream()
                .map(gate -> gate.laneOrNull(connection))
                .filter(Objects::nonNull);
    }

    @Override
    public void onChanged(List<TopicConfig> changed) {
        changed.forEach(topic -> change(topic.topicName(), Quota.of(topic.attributes())));
    }

    /** The sends that wait go on, and fare like any send to a missing topic. */
    void forget(String topic) {
        change(topic, Quota.NONE);
        gates.remove(topic);
    }

    private void change(String topic, Quota quota) {
        TopicGate gate = quota.isUnlimited() ? gates.get(topic) : open(topic);
        if (gate != null) {
            int before = gate.quota().isUnlimited() ? 0 : 1;
            gate.change(quota, clock.nanoTime());
            quotas = quotas - before + (quota.isUnlimited() ? 0 : 1);
        }
    }

    private TopicGate open(String topic) {
        return gates.computeIfAbsent(topic, name -> new TopicGate(name, clock.nanoTime()));
    }
}
