package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The replica sets that any server of a snapshot knows, also those that have left the routes. */
public record KnownSets(ClusterSnapshot cluster) {
    /** In place of the cluster of a replica set, if no server tells it. */
    public static final String ANY_CLUSTER = "";

    /**
     * The sorted names of those that are neither registered nor retired. Only NameServers are asked, so it needs no right on a broker.
     *
     * @param isMeant by the name of a set's cluster; sets whose cluster nobody tells always count
     */
    public List<String> down(Predicate<String> isMeant) {
        SortedMap<String, String> down = ofNameServers();
        down.keySet().removeAll(cluster.gone().retired());
        down.keySet().removeIf(cluster.registry()::lists);
        down.values().removeIf(it -> !it.equals(ANY_CLUSTER) && !isMeant.test(it));
        return List.copyOf(down.keySet());
    }

    /** The sorted names of the sets that have registered members, but no master. */
    public List<String> withoutMaster(Predicate<String> isMeant) {
        return Registry.onePerSet(cluster.registry().brokers()).stream()
                .filter(it -> !it.isMaster() && isMeant.test(it.cluster()))
                .map(BrokerNode::brokerName)
                .filter(it -> !cluster.gone().retired().contains(it))
                .toList();
    }

    private SortedMap<String, String> ofNameServers() {
        SortedMap<String, String> clusters = new TreeMap<>();
        Set<String> named = cluster.inventory().replicaSets();
        cluster.layout().ifPresent(all -> all.sets().forEach(it -> named.add(it.brokerName())));
        named.addAll(waiting().keySet());
        named.forEach(it -> clusters.put(it, ANY_CLUSTER));
        lost().forEach((name, it) -> clusters.put(name, it.cluster()));
        cluster.registry().brokers().forEach(it -> clusters.put(it.brokerName(), it.cluster()));
        return clusters;
    }

    /** The replica sets that have lost their last member, by name. */
    public SortedMap<String, GoneBrokers.Name> lost() {
        SortedMap<String, GoneBrokers.Name> lost = new TreeMap<>();
        cluster.gone()
                .names()
                .sorted(Comparator.comparingLong(GoneBrokers.Name::goneMillis))
                .forEach(it -> lost.putIfAbsent(it.brokerName(), it));
        cluster.registry().brokers().forEach(it -> lost.remove(it.brokerName()));
        return lost;
    }

    /**
     * The cluster of each replica set that any NameServer, controller or node knows, also of those that are down, by name.
     *
     * @param clusterOf a set that controllers know and no NameServer lists; empty if it is none of ours
     */
    public SortedMap<String, String> all(
            Function<SyncStateData.Group, Optional<String>> clusterOf) {
        SortedMap<String, String> clusters = ofNameServers();
        for (Quorum quorum : cluster.controllers()) {
            var unlisted = quorum.sets();
            unlisted.keySet()
                    .removeIf(
                            name -> !clusters.getOrDefault(name, ANY_CLUSTER).equals(ANY_CLUSTER));
            unlisted.forEach(
                    (name, set) -> clusterOf.apply(set).ifPresent(it -> clusters.put(name, it)));
        }
        return clusters;
    }

    /** The names of the sets in a cluster, and of those whose cluster nobody tells. */
    public Set<String> in(String name) {
        SortedMap<String, String> all = all(any -> Optional.of(ANY_CLUSTER));
        all.values().retainAll(List.of(name, ANY_CLUSTER));
        return all.keySet();
    }

    /** The brokers that the controllers know, also those that are down. */
    public Stream<SyncStateData.Replica> replicas() {
        return cluster.controllers().stream()
                .flatMap(it -> it.sets().values().stream())
                .flatMap(SyncStateData.Group::members);
    }

    /** The brokers that wait for a role, by the name of a replica set that has no registered member. */
    public SortedMap<String, List<WaitingBroker>> waiting() {
        SortedMap<String, List<WaitingBroker>> waiting =
                waitingBrokers()
                        .collect(
                                Collectors.groupingBy(
                                        WaitingBroker::brokerName,
                                        TreeMap::new,
                                        Collectors.toList()));
        cluster.registry().brokers().forEach(it -> waiting.remove(it.brokerName()));
        return waiting;
    }

    /** The brokers that wait for a role while other members of their replica set serve. */
    public List<WaitingBroker> leftOut() {
        Map<String, WaitingBroker> byAddress = new TreeMap<>();
        waitingBrokers().forEach(it -> byAddress.put(it.address(), it));
        cluster.registry().brokers().forEach(it -> byAddress.remove(it.address()));
        Set<String> unserved = waiting().keySet();
        return byAddress.values().stream()
                .filter(it -> !unserved.contains(it.brokerName()))
                .toList();
    }

    private Stream<WaitingBroker> waitingBrokers() {
        return Asked.answers(cluster.gone().answers()).flatMap(it -> it.waiting().stream());
    }
}
