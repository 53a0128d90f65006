package io.apogeemq.broker.growth;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.broker.transaction.TransactionFeature;
import java.util.Optional;

/** Records the steps by which topics and brokers grow and shrink. */
public final class GrowthFeature {
    public GrowthFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            StatsFeature stats,
            DelayFeature delays,
            TransactionFeature transactions,
            Optional<GrowthFeature> before) {}
}
