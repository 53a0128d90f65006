package io.apogeemq.admin.cluster;

import static io.apogeemq.admin.cluster.KnownSets.ANY_CLUSTER;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replica sets that a change must reach. The routes forget a set with its last member, so this also
 * asks what the NameServers have lost, and what nodes and controllers know. Retired sets don't count.
 *
 * <p>Threads: immutable. Errors: those of the {@link AdminClient} if no NameServer answers.
 *
 * @param brokers the registered masters and slaves, sorted by name and id
 * @param missing the sets without a master that answers, sorted by name
 * @param isOfNodes whether nodes run the cluster, which add a set by themselves
 */
public record ReplicaSetInventory(
        List<BrokerNode> brokers, List<Missing> missing, boolean isOfNodes) {
    /** Long enough for an election, or for a restart with a small store. */
    public static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int ATTEMPTS = 3;

    /**
     * A replica set that can't take a change now.
     *
     * @param cluster empty if no server tells
     * @param isGone whether none of its members is registered
     */
    public record Missing(String name, String cluster, boolean isGone, String problem) {
        /** A sentence without its full stop. */
        public String text() {
            return "replica set '" + name + "' " + problem;
        }
    }

    /** Takes a few requests to each server, in parallel. */
    public static ReplicaSetInventory take(AdminClient admin, Fanout fanout) {
        List<BrokerNode> brokers = new ArrayList<>(admin.cluster().brokers());
        ClusterSnapshot servers = survey(admin, fanout);
        for (BrokerNode other : servers.registry().brokers()) { // of the other NameServers
            if (brokers.stream().noneMatch(it -> isSameMember(it, other))) {
                brokers.add(other);
            }
        }
        brokers.sort(
                Comparator.comparing(BrokerNode::cluster)
                        .thenComparing(BrokerNode::brokerName)
                        .thenComparing(BrokerNode::brokerId));

        var clusters = servers.sets().all(it -> clusterOf(admin, servers, it));
        brokers.forEach(it -> clusters.put(it.brokerName(), it.cluster()));
        clusters.keySet().removeAll(servers.gone().retired());
        List<Missing> missing = new ArrayList<>();
        for (String name : clusters.keySet()) {
            var members = brokers.stream().filter(it -> it.brokerName().equals(name)).toList();
            problemOf(members, servers)
                    .map(it -> new Missing(name, clusters.get(name), members.isEmpty(), it))
                    .ifPresent(missing::add);
        }
        return new ReplicaSetInventory(
                List.copyOf(brokers), List.copyOf(missing), !servers.nodes().isEmpty());
    }

    /** Repeats the inventory of a part, by the client's clock, until no set is missing or the time is over. */
    public static ReplicaSetInventory await(
            AdminClient admin,
            Fanout fanout,
            Duration patience,
            UnaryOperator<ReplicaSetInventory> part) {
        Clock clock = admin.connections().clock();
        long beganNanos = clock.nanoTime();
        ReplicaSetInventory inventory = part.apply(take(admin, fanout));
        while (!inventory.missing.isEmpty() && clock.nanoTime() - beganNanos < patience.toNanos()) {
            clock.awaitEnd(new CompletableFuture<>(), PAUSE);
            inventory = part.apply(take(admin, fanout));
        }
        return inventory;
    }

    /** Of all sets, also the missing ones. */
    public List<String> names() {
        return Stream.concat(
                        brokers.stream().map(BrokerNode::brokerName),
                        missing.stream().map(Missing::name))
                .distinct()
                .toList();
    }

    public List<BrokerNode> masters() {
        return brokers.stream().filter(BrokerNode::isMaster).toList();
    }

    /** The members of the sets that are not missing. */
    public List<BrokerNode> present() {
        return brokers.stream()
                .filter(it -> missing.stream().noneMatch(set -> set.name.equals(it.brokerName())))
                .toList();
    }

    /** One cluster, with the missing sets that may belong to it. */
    public ReplicaSetInventory inCluster(String cluster) {
        return where(
                it -> it.cluster().equals(cluster),
                it -> it.cluster.equals(cluster) || it.cluster.equals(ANY_CLUSTER));
    }

    /** The sets of a topic's route, and those that have left the routes, which may have it too. */
    public ReplicaSetInventory inRoute(Set<String> names) {
        return where(
                it -> names.contains(it.brokerName()), it -> it.isGone || names.contains(it.name));
    }

    /** For what a slave can do as well. */
    public ReplicaSetInventory withSlavesStandingIn() {
        return where(it -> true, Missing::isGone);
    }

    /** Names the missing sets, and the way out. */
    public String problem() {
        return problem(missing);
    }

    /** The same for some of them. */
    public static String problem(List<Missing> sets) {
        String retire =
                ". If a set is gone for good, retire it like this: mqadmin wipeWritePerm -b ";
        Optional<Missing> gone = sets.stream().filter(Missing::isGone).findFirst();
        return sets.stream().map(Missing::text).collect(Collectors.joining("; "))
                + "; try again when it is back"
                + gone.map(it -> retire + ShellQuoting.word(it.name)).orElse("");
    }

    private ReplicaSetInventory where(
            Predicate<BrokerNode> keepsBroker, Predicate<Missing> keepsSet) {
        return new ReplicaSetInventory(
                brokers.stream().filter(keepsBroker).toList(),
                missing.stream().filter(keepsSet).toList(),
                isOfNodes);
    }

    /** A survey that no NameServer has answered would look like a cluster that misses nothing. */
    private static ClusterSnapshot survey(AdminClient admin, Fanout fanout) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ClusterSnapshot servers = ClusterSnapshot.of(admin, fanout);
            if (!servers.gone().answers().stream().allMatch(Asked::isSilent)) {
                return servers;
            }
        }
        throw new MqException(
                ErrorCategory.BUSY,
                "no NameServer tells in time which replica sets are down; try again");
    }

    private static boolean isSameMember(BrokerNode one, BrokerNode other) {
        return one.brokerName().equals(other.brokerName())
                && (one.brokerId() == other.brokerId() || one.address().equals(other.address()));
    }

    /** Empty if the set with these registered members can take a change. */
    private static Optional<String> problemOf(List<BrokerNode> members, ClusterSnapshot servers) {
        if (members.isEmpty()) {
            return Optional.of("has no master, and none of its brokers is registered");
        }
        Optional<BrokerNode> master = members.stream().filter(BrokerNode::isMaster).findFirst();
        if (master.isEmpty()) {
            return Optional.of("has no master");
        }
        return servers.settings().stream()
                .filter(it -> it.server().equals(master.get().address()) && it.isSilent())
                .findFirst()
                .map(it -> "does not answer at " + it.server() + ": " + it.problem());
    }

    /** Controllers may serve several clusters. Empty for a set whose master runs with other NameServers. */
    private static Optional<String> clusterOf(
            AdminClient admin, ClusterSnapshot servers, SyncStateData.Group set) {
        String master = set.masterAddress();
        var cluster = AdminClient.over(admin.connections(), Asked.TIMEOUT).cluster();
        Optional<SortedMap<String, String>> settings =
                set.hasMaster()
                        ? Asked.of(master, () -> cluster.brokerConfig(master)).answer()
                        : Optional.empty();
        if (settings.isEmpty()) {
            return Optional.of(ANY_CLUSTER);
        }
        Set<String> ours =
                Asked.answers(servers.settings())
                        .flatMap(ReplicaSetInventory::nameServers)
                        .collect(Collectors.toSet());
        return settings.filter(it -> ours.isEmpty() || nameServers(it).anyMatch(ours::contains))
                .map(it -> it.getOrDefault("brokerClusterName", ANY_CLUSTER));
    }

    private static Stream<String> nameServers(Map<String, String> settings) {
        return Stream.of(settings.getOrDefault("namesrvAddr", "").split("[;,\\s]+"));
    }
}
