package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.node.ClusterPlan;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers of a cluster, as NameServers, brokers and controllers know each other. Immutable.
 *
 * @param topics of each NameServer, if several answer
 * @param gone of each NameServer that answers
 * @param nodes those whose NameServers answer
 * @param silentNodes why the NameServers of the other nodes don't answer, by the node's name
 * @param settings of each broker of the registry, in its order
 */
public record Topology(
        Registry registry,
        List<Asked<Set<String>>> topics,
        List<Asked<GoneBrokers>> gone,
        List<NodeState> nodes,
        Map<String, String> silentNodes,
        List<Asked<Map<String, String>>> settings,
        List<Quorum> controllers) {

    /** Empty unless these are the servers of nodes. */
    public Optional<NodeLayout> layout() {
        return NodeLayout.of(nodes, registry.brokers());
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
        told().flatMap(it -> it.names().stream())
                .sorted(Comparator.comparingLong(GoneBrokers.Name::goneMillis))
                .forEach(it -> lost.putIfAbsent(it.brokerName(), it));
        registry.brokers().forEach(it -> lost.remove(it.brokerName()));
        return lost;
    }

    /** The replica sets that a NameServer or controller knows, also those that are down, except those known to be in another cluster. */
    public Set<String> replicaSets(String cluster) {
        Map<String, String> clusters = new TreeMap<>();
        controllers.stream()
                .flatMap(it -> it.elections().answer().stream())
                .flatMap(it -> it.replicasInfoTable().keySet().stream())
                .forEach(name -> clusters.put(name, cluster));
        waiting().keySet().forEach(name -> clusters.put(name, cluster));
        lost().forEach((name, gone) -> clusters.put(name, gone.cluster()));
        registry.brokers().forEach(it -> clusters.put(it.brokerName(), it.cluster()));
        clusters.values().removeIf(it -> !it.equals(cluster));
        return Set.copyOf(clusters.keySet());
    }

    /** The brokers that wait for a role, by the name of a replica set that has no registered member. */
    SortedMap<String, List<WaitingBroker>> waiting() {
        SortedMap<String, List<WaitingBroker>> waiting =
                told().flatMap(it -> it.waiting().stream())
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
        told().flatMap(it -> it.waiting().stream()).forEach(it -> byAddress.put(it.address(), it));
        registry.brokers().forEach(it -> byAddress.remove(it.address()));
        Set<String> unserved = waiting().keySet();
        return byAddress.values().stream()
                .filter(it -> !unserved.contains(it.brokerName()))
                .toList();
    }

    private Stream<GoneBrokers> told() {
        return gone.stream().flatMap(it -> it.answer().stream());
    }
}
