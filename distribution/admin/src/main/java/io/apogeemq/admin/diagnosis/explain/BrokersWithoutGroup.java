package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.MissingGroup;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.MissingGroups;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import java.util.List;
import java.util.Set;

/** Brokers that have a topic of the group, and turn its members away because they lack the group. */
final class BrokersWithoutGroup implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        Set<String> consumed =
                group.connected().isPresent()
                        ? group.subscriptions().keySet()
                        : group.routes().keySet();
        for (BrokerView broker : group.brokers()) {
            String name = broker.node().brokerName();
            if (!group.refusing().contains(name)) {
                continue;
            }
            List<String> topics =
                    consumed.stream()
                            .filter(it -> !TopicName.isRetry(it))
                            .flatMap(it -> group.placements(it).stream())
                            .filter(it -> it.queues().brokerName().equals(name))
                            .filter(it -> QueuePermission.isReadable(it.queues().perm()))
                            .map(GroupFacts.Placement::topic)
                            .toList();
            if (!topics.isEmpty()) {
                findings.add(
                        MissingGroups.finding(
                                new MissingGroup(broker.node(), group.name()),
                                topics,
                                topics.stream().mapToLong(broker::behind).sum()));
            }
        }
    }
}
