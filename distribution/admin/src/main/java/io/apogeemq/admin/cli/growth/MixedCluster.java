package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.node.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
 * @param problems why some broker can't take part, each with its remedy
 */
public record MixedCluster(
        List<String> nodeSets,
        List<BrokerNode> brokers,
        List<BrokerNode> oldBrokers,
        List<String> problems) {

    /** The option that names the old replica sets whose master is lost. */
    public static final String IGNORE_MASTER = "ignoreMaster";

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
                    .ifPresent(it -> problems.add(whyMissing(admin, address, it, sets)));
        }
        Set<String> led = new TreeSet<>(names(call, IGNORE_MASTER));
        others.stream().filter(BrokerNode::isMaster).forEach(it -> led.add(it.brokerName()));
        for (BrokerNode other : others) {
            String name = other.brokerName();
            if (!led.contains(name)) {
                problems.add(lacksMaster(name, "broker '" + name + "' has no master"));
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
        return new MixedCluster(
                sets,
                brokers,
                others.stream().filter(it -> named.contains(it.address())).toList(),
                problems.stream().distinct().toList());
    }

    /** A problem with its remedy. */
    public static String lacksMaster(String brokerName, String evidence) {
        return "%s; start its master, or wait for the election. If the master is lost, --%s %s gives up what only the master had"
                .formatted(evidence, IGNORE_MASTER, brokerName);
    }

    private static String whyMissing(
            AdminClient admin, String address, String nameServer, List<String> sets) {
        Asked<Map<String, String>> settings =
                Asked.of(address, () -> admin.cluster().brokerConfig(address));
        String name = settings.answer().map(it -> it.get("brokerName")).orElse(null);
        if (name == null) {
            return "the old broker %s can't be asked (%s); start it. If it is gone for good, remove it from %s in the context, which gives up what only that broker had"
                    .formatted(address, settings.problem(), Context.OLD_BROKERS);
        }
        if (sets.contains(name)) {
            return "the old broker %s is named '%s', as a replica set of the nodes is; create the nodes anew with 'initCluster --clusterName NAME --replicaSetPrefix PREFIX'"
                    .formatted(address, name);
        }
        return "broker '%s' has not registered as %s with %s; give it that NameServer, which takes up to three minutes, and put its IP address into the nodes' adminAddresses"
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
