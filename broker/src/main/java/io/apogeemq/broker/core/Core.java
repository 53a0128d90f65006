package io.apogeemq.broker.core;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicFeature;
import java.util.Optional;

/**
 * The tables and counters that nearly every feature uses, and the host that runs it. A feature gets
 * any other feature as an argument of its own, so that {@code BrokerTerm} shows who needs whom.
 *
 * @param masterAcks empty on a slave
 */
public record Core(
        FeatureHost host,
        StateFeature state,
        StatsFeature stats,
        TopicFeature topics,
        GroupFeature groups,
        OffsetFeature offsets,
        DeliveryNotes notes,
        Optional<AckPolicy> masterAcks) {
    /** Begins a feature's declaration of what it holds for topics and groups. */
    public Holdings.Declaration holds(String... tablesAndTopics) {
        return state.holdings().in(tablesAndTopics);
    }

    public Progress progress() {
        return offsets.progress();
    }

    /** Only a master has one. */
    public AckPolicy acks() {
        return masterAcks.orElseThrow();
    }
}
