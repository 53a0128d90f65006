package io.apogeemq.broker.budget;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupCharges;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.topic.TopicCharges;
import io.apogeemq.broker.topic.TopicConfigs;
import java.time.Duration;
import java.util.Map;

/**
 * Measures topics, groups and offsets once a minute. Users get back what they paid for deleted ones, and
 * the server pays for those that it has loaded, or that super users have made.
 *
 * <p>Threads: an admin thread measures; the monitor keeps it from charging after the stop.
 */
public final class BudgetFeature {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final FeatureHost host;
    private final TopicConfigs topics;
    private final GroupConfigs groups;
    private final ConsumerOffsets offsets;
    private final BrokerStats stats;
    private final BroadcastFeature broadcasts;
    private boolean isClosed;

    public BudgetFeature(Core core, BroadcastFeature broadcasts) {
        this.broadcasts = broadcasts;
        this.host = core.host();
        this.topics = core.topics().configs();
        this.groups = core.groups().configs();
        this.offsets = core.offsets().committed();
        this.stats = core.stats().counters();
        groups.charges().neverRefuse((group, topic) -> offsets.queueIdBound(group, topic) > 0);
        topics.charges().countReaders(topic -> offsets.groupsOf(topic).size());
        topics.charges().neverRefuse(offsets::hasGroup);
        host.onStart(() -> host.admin().execute(this::settle));
        host.every(INTERVAL, "memory-budget", this::settle, host.admin());
        host.onStop("memory budget", this::close);
    }

    private synchronized void settle() {
        if (isClosed) {
            return;
        }
        long ofTopics =
                (long) topics.size() * TopicCharges.TOPIC_BYTES
                        + (long) stats.inflows().size() * TopicCharges.COUNTERS_BYTES
                        + host.store().queueCounts().values().stream().mapToLong(it -> it).sum()
                                * TopicCharges.QUEUE_BYTES;
        topics.charges().settle(host.machine().budget(), this::isTopic, ofTopics);
        long ofGroups =
                groups.table().groups().values().stream().mapToLong(GroupCharges::bytes).sum()
                        + offsets.places() * GroupCharges.OFFSET_BYTES
                        + stats.outflows().values().stream().mapToLong(Map::size).sum()
                                * GroupCharges.COUNTERS_BYTES;
        groups.charges()
                .settle(
                        host.machine().budget(),
                        group ->
                                groups.names().contains(group)
                                        || broadcasts.has(group)
                                        || (GroupConfigs.isOfLightQueues(group)
                                                && offsets.hasGroup(group)),
                        topic -> isTopic(topic) || offsets.hasTopic(topic),
                        ofGroups);
    }

    private boolean isTopic(String name) {
        return topics.find(name).isPresent();
    }

    private synchronized void close() {
        isClosed = true;
        topics.charges().close();
        groups.charges().close();
    }
}
