package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Replacements;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What should run on which node. It names also the brokers that the NameServers have forgotten. Immutable.
 *
 * @param sets those that are known to exist
 * @param progress empty if the plan is done, or the node whose controller leads has not told it
 */
public record NodeLayout(
        Plan plan, List<ReplicaSet> sets, Optional<PlanProgress> progress, ZoneSafety zoneSafety) {
    /** Empty unless a node has answered. */
    public static Optional<NodeLayout> of(NodeInventory inventory, List<BrokerNode> brokers) {
        List<NodeState> nodes = inventory.states();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        if (inventory.recorded().isPresent()) {
            Plan plan = inventory.recorded().get();
            return Optional.of(
                    new NodeLayout(
                            plan,
                            plan.now().sets(),
                            nodes.stream()
                                    .flatMap(it -> it.progress().stream())
                                    .findFirst()
                                    .filter(it -> !plan.isDone()),
                            ZoneSafety.of(plan, plan.now().sets(), nodes)));
        }
        // The nodes may differ in replicaSets.
        List<String> names = inventory.names();
        String prefix =
                inventory.plan().map(it -> it.now().prefix()).orElse(ClusterPlan.USUAL_PREFIX);
        var written = new ClusterPlan(names, names.size(), prefix);
        Set<String> known = inventory.replicaSets();
        brokers.forEach(it -> known.add(it.brokerName()));
        Plan plan = Plan.unrecorded(written, Replacements.NONE);
        List<ReplicaSet> sets =
                written.sets().stream().filter(it -> known.contains(it.brokerName())).toList();
        return Optional.of(
                new NodeLayout(plan, sets, Optional.empty(), ZoneSafety.of(plan, sets, nodes)));
    }

    public ClusterPlan now() {
        return plan.now();
    }

    /** The nodes on which a set counts, without those that are still getting their copy. */
    public List<String> settledNodes(ReplicaSet set) {
        int copies = now().controllerIds().size() < ClusterPlan.COPIES ? 1 : ClusterPlan.COPIES;
        return set.nodes().stream().limit(copies).toList();
    }

    /** The sets that count on a node. */
    public List<ReplicaSet> setsOn(String node) {
        return sets.stream().filter(it -> settledNodes(it).contains(node)).toList();
    }

    /** Whether a node joins or leaves, and nothing depends on it. */
    public boolean isSpare(String node) {
        return (plan.joining().contains(node) || plan.leaving().contains(node))
                && setsOn(node).isEmpty()
                && now().controllerId(node).isEmpty();
    }

    /** Whether a server is that of a former node. */
    public boolean isRemoved(String address) {
        return plan.isRecorded()
                && plan.knows(hostOf(address))
                && !now().nodes().contains(hostOf(address));
    }

    /** Whether a broker is a member that the plan has dropped. It may still run for a while. */
    public boolean hasMovedAway(String address) {
        String node = hostOf(address);
        return plan.isRecorded()
                && plan.knows(node)
                && sets.stream()
                        .anyMatch(
                                it ->
                                        it.address(node).equals(address)
                                                && !it.nodes().contains(node));
    }

    /** Whether a broker is a new member that is getting its copy. */
    public boolean isCopying(String address) {
        String node = hostOf(address);
        return sets.stream()
                .filter(it -> it.address(node).equals(address))
                .anyMatch(it -> it.nodes().contains(node) && !settledNodes(it).contains(node));
    }

    /** The node in the address of a server. */
    public static String hostOf(String address) {
        return HostAndPort.hostOf(address);
    }
}
