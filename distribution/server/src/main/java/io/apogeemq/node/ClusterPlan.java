package io.apogeemq.node;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What runs on which node, and on which port. Every node has a NameServer, a gateway and a console. Immutable.
 *
 * <p>Until a {@link Plan} is recorded, all follows from a node's position in the list. The first three have a controller,
 * and the n-th node leads the n-th replica set. Nodes copy each other's sets in blocks of three. The last block also takes
 * the one or two nodes that are left over.
 *
 * <p>Errors: {@link IllegalArgumentException} with a sentence for the operator.
 *
 * @param nodes host names or addresses
 * @param controllerIds by the name of each node that has a controller
 */
public record ClusterPlan(
        List<String> nodes, List<ReplicaSet> sets, Map<String, String> controllerIds)
        implements BoundBody {
    public static final int NAME_SERVER_PORT = 9876;
    public static final int CONTROLLER_PORT = 9878;
    public static final int GRPC_PORT = 8081;
    public static final int CONSOLE_PORT = 8280;
    public static final int METRICS_PORT = 5557;

    /** Replica sets are named by letters. */
    public static final int MAX_NODES = 26;

    /** The members of a replica set, if there are as many nodes. */
    public static final int COPIES = 3;

    /** The replica sets are named {@code broker-a} and so on, unless a new cluster takes another prefix. */
    public static final String USUAL_PREFIX = "broker";

    /** As a regular expression. */
    static final String PREFIX = "[A-Za-z0-9][A-Za-z0-9-]{0,39}";

    private static final int FIRST_BROKER_PORT = 10_911;
    private static final int PORTS_PER_SET = 10;
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST =
            Pattern.compile("\\p{Alnum}[\\w.-]{0,252}|(\\p{XDigit}{0,4}:){2,7}\\p{XDigit}{0,4}");
    private static final Pattern SET_NAME = Pattern.compile(PREFIX + "-[a-z]");
    private static final Pattern CONTROLLER_ID = Pattern.compile("n\\d{1,9}");
    private static final Pattern WILDCARD = Pattern.compile("[0.:]+");

    /**
     * The brokers of one name.
     *
     * @param port for clients; the next one is for replication
     * @param nodes where they run; the first should lead
     * @param model the set whose users, rules and settings it begins with; empty if the cluster began with it
     */
    public record ReplicaSet(
            String brokerName, int port, List<String> nodes, @Wire.Sparse String model)
            implements BoundBody {
        public ReplicaSet {
            nodes = List.copyOf(nodes);
            if (!SET_NAME.matcher(brokerName).matches()) { // it names a folder
                throw new IllegalArgumentException("'" + brokerName + "' is no replica set");
            }
        }

        static ReplicaSet numbered(String prefix, int index, List<String> nodes, String model) {
            return new ReplicaSet(
                    setName(prefix, index),
                    FIRST_BROKER_PORT + index * PORTS_PER_SET,
                    nodes,
                    model);
        }

        String prefix() {
            return brokerName.substring(0, brokerName.lastIndexOf('-'));
        }

        ReplicaSet on(List<String> others) {
            return new ReplicaSet(brokerName, port, others, model);
        }

        ReplicaSet plus(String node) {
            return on(Stream.concat(nodes.stream(), Stream.of(node)).toList());
        }

        ReplicaSet minus(String node) {
            return on(nodes.stream().filter(it -> !it.equals(node)).toList());
        }

        ReplicaSet ledBy(String node) {
            return on(Stream.concat(Stream.of(node), minus(node).nodes.stream()).toList());
        }

        public String preferredNode() {
            return nodes.get(0);
        }

        public String address(String node) {
            return node + ':' + port;
        }
    }

    public ClusterPlan {
        nodes = checked(nodes);
        sets = List.copyOf(sets);
        controllerIds = Map.copyOf(controllerIds);
        for (ReplicaSet set : sets) {
            if (set.nodes.isEmpty() || !nodes.containsAll(set.nodes) || set.port > MAX_PORT) {
                throw new IllegalArgumentException(
                        set.brokerName + " needs members on the nodes, and a port");
            }
        }
        if (!nodes.containsAll(controllerIds.keySet())
                || !controllerIds.values().stream().allMatch(CONTROLLER_ID.asMatchPredicate())) {
            throw new IllegalArgumentException("a controller needs a node, and an id such as n0");
        }
    }

    /** The same with other names of the replica sets. */
    public ClusterPlan(List<String> nodes, int replicaSets, String prefix) {
        this(
                nodes,
                setsByPosition(checked(nodes), replicaSets, prefix),
                controllersByPosition(nodes));
    }

    /** Each node leads one replica set. */
    public ClusterPlan(List<String> nodes) {
        this(nodes, nodes.size(), USUAL_PREFIX);
    }

    /** Splits {@code mq1,mq2,mq3}. */
    public static List<String> split(String nodes) {
        return Stream.of(nodes.split("[,;\\s]+")).filter(node -> !node.isEmpty()).toList();
    }

    /** The name of a replica set, counted from 0. */
    public static String setName(String prefix, int index) {
        return prefix + '-' + (char) ('a' + index);
    }

    /** What the prefix should be, if it is wrong. */
    public static Optional<String> expectedOfPrefix(String prefix) {
        return prefix.matches(PREFIX)
                ? Optional.empty()
                : Optional.of(
                        "up to 40 letters, digits and hyphens, which don't begin with a hyphen");
    }

    /** What the list should be, if it is wrong. */
    static Optional<String> expectedOf(List<String> nodes) {
        Set<String> seen = new HashSet<>();
        for (String node : nodes) {
            if (!HOST.matcher(node).matches() || WILDCARD.matcher(node).matches()) {
                return Optional.of("host names or addresses without a port, not '" + node + "'");
            }
            if (!seen.add(node.toLowerCase(Locale.ROOT))) {
                return Optional.of("each node once, but '" + node + "' is repeated");
            }
        }
        if (nodes.size() == 2) {
            return Optional.of("one node or at least three, since two stop when either fails");
        }
        return nodes.isEmpty() || nodes.size() > MAX_NODES
                ? Optional.of("one node, or 3 to " + MAX_NODES)
                : Optional.empty();
    }

    private static List<String> checked(List<String> nodes) {
        Optional<String> expected = expectedOf(nodes);
        if (expected.isPresent()) {
            throw new IllegalArgumentException("expected " + expected.get());
        }
        return List.copyOf(nodes);
    }

    private static List<ReplicaSet> setsByPosition(List<String> nodes, int count, String prefix) {
        if (count < 1 || count > nodes.size()) {
            throw new IllegalArgumentException(
                    "expected at least one replica set, and at most one for each node");
        }
        return IntStream.range(0, count).mapToObj(index -> setAt(nodes, index, prefix)).toList();
    }

    private static ReplicaSet setAt(List<String> nodes, int index, String prefix) {
        int copies = Math.min(COPIES, nodes.size());
        int lastBlock = (nodes.size() / copies - 1) * copies;
        int first = Math.min(index - index % copies, lastBlock);
        List<String> block =
                nodes.subList(first, first == lastBlock ? nodes.size() : first + copies);
        return ReplicaSet.numbered(
                prefix,
                index,
                IntStream.range(0, copies)
                        .mapToObj(copy -> block.get((index - first + copy) % block.size()))
                        .toList(),
                "");
    }

    private static Map<String, String> controllersByPosition(List<String> nodes) {
        return IntStream.range(0, Math.min(COPIES, nodes.size()))
                .boxed()
                .collect(Collectors.toMap(nodes::get, index -> "n" + index));
    }

    ClusterPlan withNodes(List<String> others) {
        return new ClusterPlan(others, sets, controllerIds);
    }

    ClusterPlan withControllers(Map<String, String> ids) {
        return new ClusterPlan(nodes, sets, ids);
    }

    /** In place of the set of that name. */
    ClusterPlan with(ReplicaSet changed) {
        return new ClusterPlan(
                nodes,
                sets.stream()
                        .map(it -> it.brokerName.equals(changed.brokerName) ? changed : it)
                        .toList(),
                controllerIds);
    }

    ClusterPlan renamed(UnaryOperator<String> name) {
        return new ClusterPlan(
                nodes.stream().map(name).toList(),
                sets.stream().map(it -> it.on(it.nodes.stream().map(name).toList())).toList(),
                controllerNodes().stream().collect(Collectors.toMap(name, controllerIds::get)));
    }

    /** Of the names of all replica sets. */
    public String prefix() {
        return sets.isEmpty() ? USUAL_PREFIX : sets.get(0).prefix();
    }

    public int replicaSets() {
        return sets.size();
    }

    public Optional<ReplicaSet> set(String brokerName) {
        return sets.stream().filter(it -> it.brokerName.equals(brokerName)).findAny();
    }

    public Set<String> brokerNames() {
        return sets().stream().map(ReplicaSet::brokerName).collect(Collectors.toSet());
    }

    /** The sets of which the node has a broker. */
    public List<ReplicaSet> setsOn(String node) {
        return sets().stream().filter(set -> set.nodes().contains(node)).toList();
    }

    /** A majority of the copies. One node that becomes three gets its controllers when the copies are made. */
    public int minInSyncReplicas() {
        return controllerIds.size() < COPIES ? 1 : COPIES / 2 + 1;
    }

    public List<String> controllerNodes() {
        return nodes.stream().filter(controllerIds::containsKey).toList();
    }

    /** Empty for a node without a controller. */
    public Optional<String> controllerId(String node) {
        return Optional.ofNullable(controllerIds.get(node));
    }

    /** {@code host:port} by id. */
    public Map<String, String> controllerAddresses() {
        Map<String, String> addresses = new TreeMap<>();
        controllerIds.forEach((node, id) -> addresses.put(id, controllerOf(node)));
        return addresses;
    }

    public static String controllerOf(String node) {
        return node + ':' + CONTROLLER_PORT;
    }

    /** As {@code controllerDLegerPeers} has them. */
    public String controllerPeers() {
        return addresses(
                controllerNodes().stream()
                        .map(node -> controllerId(node).orElseThrow() + '-' + node),
                CONTROLLER_PORT);
    }

    /** {@code host:port;host:port}. */
    public String controllers() {
        return addresses(controllerNodes().stream(), CONTROLLER_PORT);
    }

    /** {@code host:port;host:port}. */
    public String nameServers() {
        return addresses(nodes.stream(), NAME_SERVER_PORT);
    }

    /** {@code host:port;host:port}. */
    public String grpcEndpoints() {
        return addresses(nodes.stream().map(ClusterPlan::inUrl), GRPC_PORT);
    }

    public static String nameServerOf(String node) {
        return node + ':' + NAME_SERVER_PORT;
    }

    public static boolean isLoopback(String node) {
        return node.matches("127(\\.\\d+){3}|::1|localhost");
    }

    /** The node as the host of a URL, where an IPv6 address has brackets. */
    public static String inUrl(String node) {
        return node.contains(":") ? '[' + node + ']' : node;
    }

    private static String addresses(Stream<String> hosts, int port) {
        return hosts.map(host -> host + ':' + port).collect(Collectors.joining(";"));
    }
}
