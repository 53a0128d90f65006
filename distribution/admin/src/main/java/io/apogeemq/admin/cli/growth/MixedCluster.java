package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.growth.Side;
import io.apogeemq.admin.operations.growth.Switch;
import io.apogeemq.admin.operations.growth.SwitchingGroups;
import io.apogeemq.admin.operations.growth.UnmovedClients;
import io.apogeemq.admin.operations.migrate.TopicStates;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.node.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;

/**
 * Nodes, and Apache's brokers that register with them. Only those that the context names are asked anything.
 *
 * @param nodeSets the names of the nodes' replica sets, sorted
 * @param brokers all that are registered
 * @param oldBrokers those of them that the context names, masters and slaves
 * @param obstacles why some broker that runs can't take part, each with its remedy
 * @param outages the old brokers and masters that are down, likewise
 * @param lostSets the old replica sets that have left the routes
 */
public record MixedCluster(
        List<String> nodeSets,
        List<BrokerNode> brokers,
        List<BrokerNode> oldBrokers,
        List<String> obstacles,
        List<String> outages,
        Set<String> lostSets) {

    /** The option that names the old replica sets whose master is lost. */
    public static final String IGNORE_MASTER = Switch.IGNORE_MASTER;

    public static Option ignoreMasterOption() {
        return OptionTexts.repeatable(
                OptionTexts.value(
                        IGNORE_MASTER,
                        "go on without the lost masters of these old broker names, separated by commas"));
    }

    /** The values of a repeatable option. */
    public static List<String> names(Invocation call, String option) {
        return ClusterPlan.split(String.join(",", call.arguments().all(option)));
    }

    /** @throws CommandFailed if the NameServers are not those of nodes */
    public static MixedCluster of(Invocation call) {
        AdminClient admin = call.admin();
        List<BrokerNode> brokers = admin.cluster().brokers();
        ClusterSnapshot cluster = call.snapshot();
        Optional<NodeLayout> layout = cluster.layout();
        if (layout.isEmpty()) {
            throw new CommandFailed(
                    "the NameServers are not those of nodes; add --context with the administrator's folder from initCluster");
        }
        List<String> sets =
                layout.get().sets().stream()
                        .map(ClusterPlan.ReplicaSet::brokerName)
                        .sorted()
                        .toList();
        List<String> named = call.context().map(Context::oldBrokers).orElse(List.of());
        List<String> problems = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        List<String> outages = new ArrayList<>();
        List<BrokerNode> others =
                brokers.stream().filter(it -> !sets.contains(it.brokerName())).toList();
        for (String address : named) {
            Predicate<List<BrokerNode>> lacks =
                    all -> all.stream().noneMatch(it -> it.address().equals(address));
            cluster.registry().answers().stream()
                    .filter(it -> it.answer().filter(lacks).isPresent())
                    .map(Asked::server)
                    .findFirst()
                    .or(() -> Optional.of(call.nameServers()).filter(any -> lacks.test(others)))
                    .ifPresent(
                            it -> {
                                Asked<Map<String, String>> settings =
                                        Asked.of(
                                                address,
                                                () -> admin.cluster().brokerConfig(address));
                                (settings.isSilent() ? silent : problems)
                                        .add(whyMissing(settings, it, sets));
                            });
        }
        Set<String> led = new TreeSet<>(names(call, IGNORE_MASTER));
        others.stream().filter(BrokerNode::isMaster).forEach(it -> led.add(it.brokerName()));
        for (BrokerNode other : others) {
            String name = other.brokerName();
            if (!led.contains(name)) {
                outages.add(lacksMaster(name, "broker '" + name + "' has no master"));
            }

            if (brokers.stream()
                    .anyMatch(
                            it ->
                                    sets.contains(it.brokerName())
                                            && it.cluster().equals(other.cluster()))) {
                problems.add(
                        "broker '%s' is in cluster '%s', as the nodes are, so their topics and passwords would go to it too; create the nodes anew with 'initCluster --clusterName NAME'"
                                .formatted(name, other.cluster()));
            } else if (!named.contains(other.address())) {
                problems.add(
                        "broker '%s' has registered as %s, which is not in the context; if it is yours, add that to %s there"
                                .formatted(name, other.address(), Context.OLD_BROKERS));
            }
        }
        Set<String> lost = new TreeSet<>(cluster.sets().lost().keySet());
        lost.removeAll(sets);
        lost.removeAll(cluster.gone().retired());
        // A broker that is down tells no name, so each master that is given up accounts for one of
        // them.
        long givenUp =
                names(call, IGNORE_MASTER).stream()
                        .distinct()
                        .filter(
                                name ->
                                        lost.contains(name)
                                                || Registry.onePerSet(others).stream()
                                                        .anyMatch(
                                                                it ->
                                                                        it.brokerName().equals(name)
                                                                                && !it.isMaster()))
                        .count();
        if (silent.size() > givenUp || !led.containsAll(lost)) {
            outages.addAll(0, silent);
        }
        return new MixedCluster(
                sets,
                brokers,
                others.stream().filter(it -> named.contains(it.address())).toList(),
                problems.stream().distinct().toList(),
                outages.stream().distinct().toList(),
                lost);
    }

    /** Why something is not known of the old brokers. */
    public List<String> problems() {
        return Stream.concat(obstacles.stream(), outages.stream()).toList();
    }

    /** The master of each old replica set, or else a slave. */
    public List<BrokerNode> oldSets() {
        return Registry.onePerSet(oldBrokers);
    }

    /** The old replica sets that have no master, with or without a slave. */
    public Set<String> withoutMaster() {
        Set<String> names = new TreeSet<>(lostSets);
        oldSets().stream().filter(it -> !it.isMaster()).forEach(it -> names.add(it.brokerName()));
        return names;
    }

    /** @throws NotFoundException while one of the nodes' replica sets has none */
    public List<String> nodeMasters(AdminClient admin) {
        return nodeSets.stream().map(it -> admin.cluster().master(it).address()).toList();
    }

    public SortedMap<String, TopicStates.State> topics(AdminClient admin) {
        return TopicStates.of(admin, oldSets(), nodeMasters(admin), new SystemTopics(brokers));
    }

    public UnmovedClients clients(JobContext call, OldNameServers nameServers) {
        return new UnmovedClients(
                call,
                oldSets().stream().map(BrokerNode::address).toList(),
                nodeMasters(call.admin()),
                nameServers::isOld,
                nameServers::isOurs);
    }

    /** Gives the nodes the groups that no topic has brought along. */
    public void copyGroups(Session session) {
        var old =
                new Side(
                        session.brokers(),
                        "",
                        oldSets().stream().map(BrokerNode::brokerName).toList());
        session.brokers().readFromSlaves(old.names());
        new SwitchingGroups(session, old, old.on(nodeSets.stream())).copyAllSettings();
    }

    /** A problem with its remedy. */
    public static String lacksMaster(String brokerName, String evidence) {
        return "%s; start its master, or wait for the election. If the master is lost, --%s %s gives up what only the master had"
                .formatted(evidence, IGNORE_MASTER, brokerName);
    }

    private static String whyMissing(
            Asked<Map<String, String>> settings, String nameServer, List<String> sets) {
        String address = settings.server();
        String name = settings.answer().map(it -> it.get("brokerName")).orElse(null);
        if (name == null) {
            return "the old broker %s can't be asked (%s); start it. If it is gone for good, remove it from %s in the context, which gives up what only that broker had"
                    .formatted(address, settings.problem(), Context.OLD_BROKERS);
        }
        if (sets.contains(name)) {
            return "the old broker %s is named '%s', as a replica set of the nodes is; create the nodes anew with 'initCluster --clusterName NAME --replicaSetPrefix PREFIX'"
                    .formatted(address, name);
        }
        return "broker '%s' has not registered as %s with %s; run 'mqadmin topicSwitch --prepare', which takes up to three minutes. If that does not help, restart the broker, and add the IP address that the nodes' audit log names to their trustedServerAddresses"
                .formatted(name, address, nameServer);
    }

    /** The masters and slaves of the nodes. */
    public List<BrokerNode> nodeBrokers() {
        return brokers.stream().filter(it -> nodeSets.contains(it.brokerName())).toList();
    }

    /** The addresses of those, and of the NameServers. */
    public List<String> nodeServers(AdminClient admin) {
        return Stream.concat(
                        nodeBrokers().stream().map(BrokerNode::address),
                        admin.nameServers().addresses().stream())
                .toList();
    }
}
