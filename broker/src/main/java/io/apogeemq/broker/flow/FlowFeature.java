package io.apogeemq.broker.flow;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.remoting.server.RequestProcessor;

/** Slows producers and consumers down. */
public final class FlowFeature {
    public FlowFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            StatsFeature stats) {}

    /** Lets sends wait before they reach their processor. */
    public RequestProcessor admitting(RequestProcessor sends) {
        return sends;
    }
}
