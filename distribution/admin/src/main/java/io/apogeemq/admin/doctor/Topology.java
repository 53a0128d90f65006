package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.GoneSets;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers of a cluster, as NameServers, brokers and controllers know each other. Immutable.
 *
 * @param topics of each NameServer, if several answer
 * @param gone of each NameServer that answers
 * @param settings of each broker of the registry, in its order
 */
public record Topology(
        Registry registry,
        List<Asked<Set<String>>> topics,
        GoneSets gone,
        NodeInventory inventory,
        List<Asked<Map<String, String>>> settings,
        List<Quorum> controllers) {

    /** In place of the cluster of a replica set, if no server tells it. */
    public static final String ANY_CLUSTER = "";

    /** Those whose NameServers answer. */
    public List<NodeState> nodes() {
        return inventory.states();
    }

    /** Empty unless these are the servers of nodes. */
    public Optional<NodeLayout> layout() {
        return NodeLayout.of(inventory, registry.brokers());
    }

    /** Whether all brokers tell this user only about its own topics and groups. */
    boolean isLimited() {
        return settings.stream().anyMatch(Asked::isWithheld)
                && settings.stream().noneMatch(it -> it.answer().isPresent());
    }

    /** The nodes whose controllers are members of their group. While they move, more of them run. */
    List<String> voters(NodeLayout layout) {
        List<String> planned = layout.now().controllerNodes();
        if (layout.plan().isDone()) {
            return planned;
        }
        List<String> peers =
                controllers.stream().flatMap(it -> it.peersOfLeader().stream()).toList();
        return planned.stream()
                .filter(it -> peers.isEmpty() || peers.contains(ClusterPlan.controllerOf(it)))
                .toList();
    }

    /** The replica sets that have lost their last member, by name. */
    public SortedMap<String, GoneBrokers.Name> lost() {
        SortedMap<String, GoneBrokers.Name> lost = new TreeMap<>();
        gone.names()
                .sorted(Comparator.comparingLong(GoneBrokers.Name::goneMillis))
                .forEach(it -> lost.putIfAbsent(it.brokerName(), it));
        registry.brokers().forEach(it -> lost.remove(it.brokerName()));
        return lost;
    }

    /**
     * The cluster of each replica set that any NameServer, controller or node knows, also of those that are down, by name.
     *
     * @param clusterOf a set that controllers know and no NameServer lists; empty if it is none of ours
     */
    public SortedMap<String, String> replicaSets(
            Function<SyncStateData.Group, Optional<String>> clusterOf) {
        SortedMap<String, String> clusters = new TreeMap<>();
        Set<String> named = inventory.replicaSets();
        layout().ifPresent(all -> all.sets().forEach(it -> named.add(it.brokerName())));
        named.addAll(waiting().keySet());
        named.forEach(it -> clusters.put(it, ANY_CLUSTER));
        for (Quorum quorum : controllers) {
            var unlisted = quorum.sets();
            unlisted.keySet().removeIf(registry::lists);
            unlisted.forEach(
                    (name, set) -> clusterOf.apply(set).ifPresent(it -> clusters.put(name, it)));
        }
        lost().forEach((name, it) -> clusters.put(name, it.cluster()));
        registry.brokers().forEach(it -> clusters.put(it.brokerName(), it.cluster()));
        return clusters;
    }

    /** The names of those, except the ones known to be in another cluster. */
    Set<String> replicaSetsIn(String cluster) {
        SortedMap<String, String> all = replicaSets(any -> Optional.of(ANY_CLUSTER));
        all.values().retainAll(List.of(cluster, ANY_CLUSTER));
        return all.keySet();
    }

    /** The brokers that the controllers know, also those that are down. */
    public Stream<SyncStateData.Replica> replicas() {
        return controllers.stream()
                .flatMap(it -> it.sets().values().stream())
                .flatMap(SyncStateData.Group::members);
    }

    /** The brokers that wait for a role, by the name of a replica set that has no registered member. */
    SortedMap<String, List<WaitingBroker>> waiting() {
        SortedMap<String, List<WaitingBroker>> waiting =
                waitingBrokers()
                        .collect(
                                Collectors.groupingBy(
                                        WaitingBroker::brokerName,
                                        TreeMap::new,
                                        Collectors.toList()));
        registry.brokers().forEach(it -> waiting.remove(it.brokerName()));
        return waiting;
    }

    /** The brokers that wait for a role while other members of their replica set serve. */
    List<WaitingBroker> leftOut() {
        Map<String, WaitingBroker> byAddress = new TreeMap<>();
        waitingBrokers().forEach(it -> byAddress.put(it.address(), it));
        registry.brokers().forEach(it -> byAddress.remove(it.address()));
        Set<String> unserved = waiting().keySet();
        return byAddress.values().stream()
                .filter(it -> !unserved.contains(it.brokerName()))
                .toList();
    }

    private Stream<WaitingBroker> waitingBrokers() {
        return Asked.answers(gone.answers()).flatMap(it -> it.waiting().stream());
    }
}
