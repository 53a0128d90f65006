package io.apogeemq.e2e.failover;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** What the controllers of nodes know, without the cost of starting {@code mqadmin}. */
public record ControllersView(AdminClient admin, ClusterPlan plan) {
    /** A slave stays out of the in-sync set for longer after each relapse. */
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private record Answer(String leader, SyncStateData data) {}

    /** Waits until all members are in sync, and each node is well and leads its set. */
    public void awaitWhole() {
        await(
                data ->
                        data.sickNodes().isEmpty()
                                && plan.sets().stream().allMatch(set -> isWhole(set, data)));
    }

    private static boolean isWhole(ClusterPlan.ReplicaSet set, SyncStateData data) {
        SyncStateData.Group group = data.replicasInfoTable().get(set.brokerName());
        return group != null
                && group.inSyncReplicas().size() == set.nodes().size()
                && group.masterAddress().equals(set.address(set.preferredNode()));
    }

    String leader() {
        return await(any -> true).leader;
    }

    /** By the name of the replica set; each election adds one. */
    Map<String, Integer> epochs() {
        Map<String, Integer> epochs = new TreeMap<>();
        await(any -> true)
                .data
                .replicasInfoTable()
                .forEach((set, it) -> epochs.put(set, it.masterEpoch()));
        return epochs;
    }

    private Answer await(Predicate<SyncStateData> wanted) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(MqException.class)
                .until(this::askLeaders, it -> it.size() == 1 && wanted.test(it.get(0).data))
                .get(0);
    }

    private List<Answer> askLeaders() {
        return plan.controllerNodes().stream()
                .filter(it -> admin.controllers().metadata(ClusterPlan.controllerOf(it)).isLeader())
                .map(this::ask)
                .toList();
    }

    private Answer ask(String node) {
        List<String> sets = List.of(SyncStateData.ALL_NAMES);
        return new Answer(node, admin.controllers().groups(ClusterPlan.controllerOf(node), sets));
    }
}
