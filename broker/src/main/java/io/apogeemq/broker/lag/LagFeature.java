package io.apogeemq.broker.lag;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;

/** Tells how far groups are behind. */
public final class LagFeature {
    public LagFeature(
            FeatureHost host,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            StatsFeature stats,
            DelayFeature delays,
            PullFeature pulls) {}
}
