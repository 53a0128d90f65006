package io.apogeemq.console.roster;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Membership;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses from the {@link ClusterWatch} the brokers that a page asks.
 *
 * <p>Threads: safe for any thread.
 */
public final class Roster {

    /** Long enough for an election. After that the user may choose to go on. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** For so long pages name the sets that a change has missed, and offer to go on without them. */
    private static final Duration MEMORY = Duration.ofMinutes(10);

    /** The names of the sets that a {@link ReplicaSetInventory} has missed. */
    private record Count(List<String> missing, long atNanos) {}

    private final AdminClient admin;
    private final Fanout fanout;
    private final ClusterWatch survey;
    private volatile Count latest = new Count(List.of(), 0);

    public Roster(AdminClient admin, Fanout fanout) {
        this.admin = admin;
        this.fanout = fanout;
        this.survey = new ClusterWatch(admin, fanout);
    }

    public ClusterWatch survey() {
        return survey;
    }

    /** The threads by which brokers are asked. */
    public Fanout fanout() {
        return fanout;
    }

    /** Masters and slaves that the NameServers list now. */
    public List<BrokerNode> registered() {
        return survey.members().listed();
    }

    /** Call before a change. It finds the replica sets that left before this console saw them, and waits briefly for missing ones. */
    public void recount(boolean isPartAccepted) {
        ReplicaSetInventory inventory =
                ReplicaSetInventory.await(
                        admin, fanout, isPartAccepted ? Duration.ZERO : PATIENCE, all -> all);
        admin.followMasters(inventory.present());
        survey.forgetLosses();
        List<String> missing =
                inventory.missing().stream().map(ReplicaSetInventory.Missing::name).toList();
        latest = new Count(missing, admin.connections().clock().nanoTime());
    }

    /** The master of each broker name, or else its first slave. */
    public Lineup all() {
        Membership members = survey.members();
        Count count = latest;
        Set<String> left = new HashSet<>(survey.down());
        members.departed().forEach(it -> left.add(it.node().brokerName()));
        if (admin.connections().clock().nanoTime() - count.atNanos < MEMORY.toNanos()) {
            left.addAll(count.missing);
        }
        members.listed().forEach(it -> left.remove(it.brokerName()));
        left.removeAll(survey.retired());
        SortedMap<String, String> missing = new TreeMap<>();
        left.forEach(name -> missing.put(name, "broker '" + name + "' has left the cluster"));
        return new Lineup(fanout, Registry.onePerSet(members.listed()), missing, survey.frozen());
    }

    /**
     * The same for the brokers of a topic. Any that has left may have been one of them.
     *
     * <p>It is an error if no registered broker has the topic.
     */
    public Lineup of(String topic) {
        Lineup all = all();
        Set<String> names =
                admin.topics().route(topic).brokerDatas().stream()
                        .map(BrokerData::brokerName)
                        .collect(Collectors.toSet());
        return all.where(broker -> names.contains(broker.brokerName()));
    }
}
