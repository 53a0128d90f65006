package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of a cluster and their newest plan, as they tell them at one moment. A context may be outdated, or name
 * only some nodes. Asking needs no user, since no server knows one until a master runs.
 *
 * <p>Threads: immutable. Errors: a node that fails is one of the answers.
 */
public final class NodeInventory {

    public static final NodeInventory NONE = new NodeInventory(Map.of(), Optional.empty());

    private static final int ROUNDS = 2;
    private static final int FIRST_ROUNDS = 4; // while no node has answered

    private final Map<String, Asked<NodeState>> asked; // by address
    private final SortedMap<String, NodeState> states = new TreeMap<>(); // by name
    private final Optional<Plan> plan;

    private NodeInventory(Map<String, Asked<NodeState>> asked, Optional<Plan> plan) {
        this.asked = asked;
        this.plan = plan;
        Asked.answers(asked.values()).forEach(it -> states.put(it.name(), it));
    }

    /** Asks the client's NameServers once, and the other nodes that those name. */
    public static NodeInventory ask(AdminClient admin, Fanout fanout) {
        Inspections inspections = Asked.inspections(admin);
        var answers = Asked.each(fanout, admin.nameServers().addresses(), inspections::nodeAt);
        return NONE.with(answers).withAbsent(answers, inspections, fanout);
    }

    /** The same for a change. It asks silent nodes again, and the controllers, which have a new plan first. */
    public static NodeInventory askThoroughly(AdminClient admin, Fanout fanout) {
        Inspections inspections = Asked.inspections(admin);
        NodeInventory found = NONE;
        List<String> addresses = admin.nameServers().addresses();
        while (!addresses.isEmpty()) {
            Optional<Plan> before = found.plan;
            // The first handshake of TLS may take too long on a busy machine.
            for (int round = 0; round < (found.states.isEmpty() ? FIRST_ROUNDS : ROUNDS); round++) {
                var answers = Asked.each(fanout, addresses, inspections::nodeAt);
                found = found.with(answers);
                addresses = answers.stream().filter(Asked::isSilent).map(Asked::server).toList();
            }
            if (!found.plan.equals(before)) {
                found = found.withPlanOfControllers(inspections, fanout);
            }
            addresses = found.unasked();
        }
        return found;
    }

    /** A later answer takes the place of an earlier one from the same address. */
    NodeInventory with(List<Asked<NodeState>> answers) {
        Map<String, Asked<NodeState>> all = new LinkedHashMap<>(asked);
        answers.forEach(it -> all.put(it.server(), it));
        Optional<Plan> told = Plan.newestOf(Asked.answers(answers).toList());
        return new NodeInventory(all, newest(told.stream()));
    }

    /** Asks the absent nodes, except those whose NameServers have failed in these earlier answers. */
    NodeInventory withAbsent(
            List<? extends Asked<?>> earlier, Inspections inspections, Fanout fanout) {
        List<String> addresses = absent().stream().map(ClusterPlan::nameServerOf).toList();
        return with(fanout.each(addresses, it -> askAfter(earlier, it, inspections)));
    }

    private static Asked<NodeState> askAfter(
            List<? extends Asked<?>> earlier, String address, Inspections inspections) {
        Supplier<NodeState> question = () -> inspections.nodeAt(address);
        return earlier.stream()
                .filter(it -> it.server().equals(address))
                .findAny()
                .map(it -> it.thenIfAnswered(question))
                .orElseGet(() -> Asked.of(address, question));
    }

    private NodeInventory withPlanOfControllers(Inspections inspections, Fanout fanout) {
        var stored = Asked.each(fanout, ClusterPlan.split(controllers()), inspections::planAt);
        Stream<Plan> recorded =
                Asked.answers(stored)
                        .filter(it -> it.version() > 0)
                        .map(it -> Plan.parse(it.text()));
        return new NodeInventory(asked, newest(recorded));
    }

    private Optional<Plan> newest(Stream<Plan> told) {
        return Stream.concat(plan.stream(), told)
                .reduce((one, other) -> other.isNewerThan(one) ? other : one);
    }

    private List<String> unasked() {
        return absent().stream()
                .map(ClusterPlan::nameServerOf)
                .filter(it -> !asked.containsKey(it))
                .toList();
    }

    /** The newest. It is empty if no node answers. */
    public Optional<Plan> plan() {
        return plan;
    }

    /** Empty until nodes are first added or removed. */
    public Optional<Plan> recorded() {
        return plan.filter(Plan::isRecorded);
    }

    /** Of the nodes that answer, sorted by name. There are none if the NameServers are not those of nodes. */
    public List<NodeState> states() {
        return List.copyOf(states.values());
    }

    public Optional<NodeState> state(String node) {
        return Optional.ofNullable(states.get(node));
    }

    /** Of all nodes, as the recorded plan has them, or else the first node that answered. */
    public List<String> names() {
        return recorded()
                .map(it -> it.now().nodes())
                .or(() -> first().map(NodeState::nodes))
                .orElse(List.of());
    }

    /** Their addresses, from the same source. It needs a node that answers. */
    public String controllers() {
        return recorded()
                .map(it -> it.now().controllers())
                .orElseGet(() -> first().orElseThrow().controllers());
    }

    private Optional<NodeState> first() {
        return Asked.answers(asked.values()).findFirst();
    }

    /** The nodes that have no state. */
    public List<String> absent() {
        return names().stream().filter(it -> !states.containsKey(it)).toList();
    }

    /** Why an absent node has no state. */
    public String problemOf(String node) {
        return asked.get(ClusterPlan.nameServerOf(node)).problem();
    }

    /** The problems of the absent nodes from which not even a refusal has come, by name. */
    public Map<String, String> silent() {
        return absent().stream()
                .flatMap(it -> Stream.ofNullable(asked.get(ClusterPlan.nameServerOf(it))))
                .filter(Asked::isSilent)
                .collect(Collectors.toMap(it -> NodeLayout.hostOf(it.server()), Asked::problem));
    }

    /** Why there is no plan. */
    public String problem() {
        return "no node answers at %s: %s"
                .formatted(
                        String.join(";", asked.keySet()),
                        asked.values().iterator().next().problem());
    }

    /** Of the nodes that answer. */
    public Zones zones() {
        return Zones.toldBy(states());
    }

    /** Those with a member on a node that answers. */
    public SortedSet<String> replicaSets() {
        SortedSet<String> names = new TreeSet<>();
        states.values().forEach(it -> names.addAll(it.logEnds().keySet()));
        return names;
    }

    /** What a copy of the set takes. */
    public long bytesOf(String set) {
        return states().stream()
                .mapToLong(it -> it.logBytes().getOrDefault(set, 0L))
                .max()
                .orElse(0);
    }

    /** What the copies that the node is still to get take. */
    public long bytesFor(String node, Plan next) {
        return next.copies().stream()
                .filter(it -> it.node().equals(node))
                .mapToLong(it -> bytesOf(it.set()))
                .sum();
    }

    /** Asks the controllers for all replica sets, and throws if none leads. */
    public SyncStateData elections(AdminClient admin) {
        return admin.controllers().groups(controllers(), List.of(SyncStateData.ALL_NAMES));
    }

    /** The same, but without a leader it has no set. */
    public SyncStateData knownElections(AdminClient admin) {
        return first().flatMap(any -> Asked.of(controllers(), () -> elections(admin)).answer())
                .orElse(new SyncStateData(Map.of()));
    }

    /** A sentence for each node and replica set that waits. */
    public List<String> obstacles(SyncStateData elections) {
        List<String> all = new ArrayList<>();
        states().stream()
                .filter(NodeState::isWaiting)
                .forEach(it -> all.add(it.name() + ' ' + it.waitText()));
        new TreeMap<>(elections.undecided()).forEach((set, it) -> all.add(set + ' ' + it.text()));
        return all;
    }
}
