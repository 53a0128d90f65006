package io.apogeemq.broker.copyjob;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.redrive.RedriveFeature;
import io.apogeemq.broker.send.AckPolicy;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicFeature;
import java.util.Optional;
import java.util.function.Supplier;

/** Copies ranges of queues. */
public final class CopyJobFeature {
    public CopyJobFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            DelayFeature delays,
            PullFeature pulls,
            Supplier<AckPolicy> acks,
            Optional<CopyJobFeature> before) {
        new RedriveFeature(host, topics, delays, acks);
    }
}
