package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.BrokerState;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Membership;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.node.ClusterPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * All brokers, by cluster, name and id, with those that have left.
 *
 * @param nodes empty unless the brokers run on nodes
 */
public record BrokerDirectory(
        List<Broker> brokers,
        List<Node> nodes,
        Optional<NodeChange> change,
        Optional<ZoneSafety.Verdict> zones) {
    private static final Comparator<Broker> ORDER =
            Comparator.comparing(Broker::cluster)
                    .thenComparing(Broker::brokerName)
                    .thenComparing(broker -> broker.state() == Broker.State.GONE)
                    .thenComparingLong(Broker::brokerId);

    public BrokerDirectory {
        brokers = List.copyOf(brokers);
        nodes = List.copyOf(nodes);
    }

    public static BrokerDirectory read(ClusterWatch survey) {
        Membership members = survey.members();
        List<BrokerState> states = survey.states(members.listed());
        Map<String, BrokerState> masters = new HashMap<>();
        states.stream()
                .filter(it -> it.node().isMaster())
                .forEach(it -> masters.put(it.node().brokerName(), it));
        List<Broker> all = new ArrayList<>();
        states.forEach(it -> all.add(Broker.of(it, masters, members.listedMillis())));
        members.departed()
                .forEach(
                        it ->
                                all.add(
                                        Broker.gone(
                                                it, masters.containsKey(it.node().brokerName()))));
        Optional<NodeLayout> layout = survey.layout(members.listed());
        layout.ifPresent(
                known ->
                        all.removeIf(
                                it ->
                                        it.state() != Broker.State.UP
                                                && (known.hasMovedAway(it.address())
                                                        || known.isCopying(it.address()))));
        layout.ifPresent(it -> all.addAll(unseen(it, all)));
        all.sort(ORDER);
        return new BrokerDirectory(
                all,
                layout.stream()
                        .flatMap(
                                it -> it.now().nodes().stream().map(name -> Node.of(name, it, all)))
                        .toList(),
                layout.flatMap(NodeChange::of),
                layout.flatMap(it -> verdictOn(it.zoneSafety(), all)));
    }

    /** The layout is asked less often than the brokers, so it may not know yet that a node is down. */
    private static Optional<ZoneSafety.Verdict> verdictOn(ZoneSafety safety, List<Broker> all) {
        boolean allAnswer = all.stream().allMatch(it -> it.state() == Broker.State.UP);
        return switch (safety.verdict()) {
            case NO_ZONES -> Optional.empty();
            case SAFE ->
                    Optional.of(allAnswer ? ZoneSafety.Verdict.SAFE : ZoneSafety.Verdict.UNKNOWN);
            default -> Optional.of(safety.verdict());
        };
    }

    /** The brokers that the nodes should run, and that had left before this console looked. */
    private static List<Broker> unseen(NodeLayout layout, List<Broker> seen) {
        String cluster = seen.stream().map(Broker::cluster).findFirst().orElse("");
        List<Broker> unseen = new ArrayList<>();
        for (ClusterPlan.ReplicaSet set : layout.sets()) {
            List<String> addresses =
                    seen.stream()
                            .filter(it -> it.brokerName().equals(set.brokerName()))
                            .map(Broker::address)
                            .filter(it -> !layout.isCopying(it) && !layout.hasMovedAway(it))
                            .toList();
            // A member may be known under its external address, or under the former name of its
            // node.
            List<String> nodes = layout.settledNodes(set);
            nodes.stream()
                    .map(set::address)
                    .filter(it -> !addresses.contains(it))
                    .limit(Math.max(0, nodes.size() - addresses.size()))
                    .forEach(it -> unseen.add(Broker.unseen(cluster, set.brokerName(), it)));
        }
        return unseen;
    }

    /** Those that are silent or gone. */
    public List<Broker> down() {
        return brokers.stream().filter(broker -> broker.state() != Broker.State.UP).toList();
    }

    /** They don't tell it to a user without Get on the cluster. */
    public boolean tellsLoad() {
        return brokers.stream().anyMatch(it -> it.load().isPresent());
    }

    /** Messages stored a second. The copies on slaves do not count. */
    public double inTps() {
        return brokers.stream()
                .filter(Broker::isMaster)
                .flatMap(broker -> broker.load().stream())
                .mapToDouble(Broker.Load::inTps)
                .sum();
    }

    /** Messages delivered a second. */
    public double outTps() {
        return brokers.stream()
                .flatMap(broker -> broker.load().stream())
                .mapToDouble(Broker.Load::outTps)
                .sum();
    }

    /** The used share of the fullest disk. */
    public OptionalDouble fullestDisk() {
        return brokers.stream()
                .flatMap(broker -> broker.load().stream())
                .flatMapToDouble(load -> load.diskRatio().stream())
                .max();
    }

    /** The members of one broker name. */
    public List<Broker> named(String brokerName) {
        return brokers.stream().filter(broker -> broker.brokerName().equals(brokerName)).toList();
    }
}
