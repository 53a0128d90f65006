package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.topic.QueuePermission;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Finds the clusters in which no master is writable. Immutable. */
final class ClosedClusterSurvey {
    private final Inspections inspections;

    ClosedClusterSurvey(Inspections inspections) {
        this.inspections = inspections;
    }

    /** Each broker has a topic with its own name. A healthy cluster costs one request. */
    Set<String> gather(Registry registry) {
        Map<String, Boolean> isClosed = new HashMap<>();
        for (BrokerNode broker : registry.brokers()) {
            if (broker.isMaster() && isClosed.getOrDefault(broker.cluster(), true)) {
                isClosed.put(broker.cluster(), isClosed(registry.reachable().get(0), broker));
            }
        }
        isClosed.values().removeIf(it -> !it);
        return Set.copyOf(isClosed.keySet());
    }

    private boolean isClosed(String nameServer, BrokerNode master) {
        return Asked.of(nameServer, () -> inspections.routeAt(nameServer, master.brokerName()))
                .answer()
                .flatMap(route -> route)
                .filter(
                        route ->
                                route.queueDatas().stream()
                                        .noneMatch(it -> QueuePermission.isWritable(it.perm())))
                .isPresent();
    }
}
