package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Whether a replica set on nodes takes sends while a node is in trouble. */
enum SetService {
    /** It lacks a master, or the copies that it needs for a send. */
    STOPPED,
    /** Its sends wait for a member that is still in sync, but confirms nothing. */
    STALLED,
    /** No leader of the controllers tells who is in sync. */
    UNKNOWN,
    SERVING;

    /** @param isDown whether nothing answers on the node of an address */
    static SetService of(
            String set,
            ClusterSnapshot cluster,
            NodeLayout layout,
            List<NodeFault> faults,
            Predicate<String> isDown) {
        Optional<SyncStateData.Group> group = cluster.group(set);
        List<BrokerFacts> running =
                cluster.brokers().stream()
                        .filter(
                                it ->
                                        it.node().brokerName().equals(set)
                                                && !it.settings().isSilent())
                        .toList();
        boolean hasMaster =
                running.stream()
                        .filter(it -> it.node().isMaster() && !cluster.isReplaced(it.about()))
                        .anyMatch(
                                it ->
                                        !RefusedSends.saysItLacksCopies(it)
                                                && running.size() >= neededCopies(it, layout));
        if (!hasMaster) {
            return STOPPED;
        }
        if (group.isEmpty()) {
            return UNKNOWN;
        }
        String master = NodeLayout.hostOf(group.get().masterAddress());
        Predicate<String> isLost =
                isDown.or(
                        address ->
                                faults.stream()
                                        .anyMatch(
                                                it ->
                                                        it.blocks(
                                                                master,
                                                                NodeLayout.hostOf(address))));
        return group.get().recordedSet().stream().anyMatch(it -> isLost.test(it.brokerAddress()))
                ? STALLED
                : SERVING;
    }

    /** A master may not have noticed yet that its slaves are gone, or not tell this user. */
    private static int neededCopies(BrokerFacts master, NodeLayout layout) {
        return master.value(ReplicationKeys.MIN_IN_SYNC_REPLICAS) instanceof Integer own
                ? own
                : layout.now().minInSyncReplicas();
    }
}
