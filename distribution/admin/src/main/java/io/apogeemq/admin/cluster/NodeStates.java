package io.apogeemq.admin.cluster;

import io.apogeemq.admin.doctor.ClusterSurvey;
import io.apogeemq.admin.doctor.NodeLayout;
import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the nodes of a cluster have and wait for. It needs no user, since no server knows one until a master runs.
 *
 * @param nodes those that answer; none if the NameServers are not those of nodes
 * @param sets as the controllers know them; none without a leader
 */
record NodeStates(List<NodeState> nodes, SyncStateData sets) {
    static final NodeStates NONE = new NodeStates(List.of(), new SyncStateData(Map.of()));

    /** Asks the client's NameServers, and the other nodes that those name. */
    static NodeStates ask(AdminClient admin, Fanout fanout) {
        SortedMap<String, NodeState> states = new TreeMap<>();
        new ClusterSurvey(admin, fanout).nodes().forEach(it -> states.put(it.name(), it));
        return new NodeStates(List.copyOf(states.values()), NONE.sets);
    }

    NodeStates withSets(AdminClient admin) {
        if (nodes.isEmpty()) {
            return this;
        }
        List<String> all = List.of(SyncStateData.ALL_NAMES);
        return new NodeStates(
                nodes,
                Asked.of(controllers(), () -> admin.controllers().groups(controllers(), all))
                        .answer()
                        .orElse(sets));
    }

    /** Empty if no node answers. */
    Optional<NodeLayout> layout() {
        return NodeLayout.of(nodes, List.of());
    }

    /** Empty until nodes are first added or removed. */
    Optional<Plan> recorded() {
        return Plan.newestOf(nodes).filter(Plan::isRecorded);
    }

    String controllers() {
        return layout().orElseThrow().now().controllers();
    }

    List<String> absent() {
        return NodeLayout.absentFrom(nodes);
    }

    String attendance() {
        return nodes.isEmpty()
                ? "no node answers yet"
                : "%d of %d nodes answer".formatted(nodes.size(), nodes.size() + absent().size());
    }

    /** Whether more than half of the nodes with a controller answer. */
    boolean hasMajority() {
        List<String> voters = layout().orElseThrow().now().controllerNodes();
        return 2 * voters.stream().filter(absent()::contains).count() < voters.size();
    }

    /** Why these states are older than the plan of the leading controller. Throws if that does not answer. */
    List<String> behind(String controllers, AdminClient admin) {
        String leader = admin.controllers().metadata(controllers).controllerLeaderAddress();
        if (leader.isEmpty()) {
            return List.of("no controller leads; more than half of them must run");
        }
        Asked<StoredPlan> newest =
                Asked.of(
                        leader,
                        () -> new Inspections(admin.connections(), Asked.TIMEOUT).planAt(leader));
        if (newest.isSilent()) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    "the leading controller does not answer: " + newest.problem());
        }
        long version = newest.answer().map(StoredPlan::version).orElse(0L);
        if (nodes.isEmpty()) {
            return version == 0 ? List.of() : List.of("no node tells its plan");
        }
        List<String> present = layout().orElseThrow().now().nodes();
        return nodes.stream()
                .filter(
                        it ->
                                present.contains(it.name())
                                        && Plan.parse(it.plan()).version() < version)
                .map(it -> it.name() + " has yet to take the newest plan of the nodes")
                .toList();
    }

    boolean mayHaveLog() {
        return nodes.stream()
                .anyMatch(it -> it.hasLog() || it.logEnds().containsValue(NodeState.OPENING));
    }

    /** Those with a member on a node that answers. */
    SortedSet<String> replicaSets() {
        return nodes.stream()
                .flatMap(it -> it.logEnds().keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    SortedMap<String, Undecided> undecided() {
        return new TreeMap<>(sets.undecided());
    }

    boolean hasMaster(String set) {
        return alive(set)
                .anyMatch(
                        it -> it.brokerId() == sets.replicasInfoTable().get(set).masterBrokerId());
    }

    /** Whether the controllers hear from all brokers of a set that run or start. */
    boolean isEveryRunningMemberKnown(String set) {
        return alive(set).count()
                >= nodes.stream().filter(it -> it.logEnds().containsKey(set)).count();
    }

    private Stream<SyncStateData.Replica> alive(String set) {
        return Stream.ofNullable(sets.replicasInfoTable().get(set))
                .flatMap(SyncStateData.Group::members)
                .filter(SyncStateData.Replica::alive);
    }

    /** A sentence for each node and replica set that waits. */
    List<String> obstacles() {
        return Stream.concat(
                        nodes.stream()
                                .filter(NodeState::isWaiting)
                                .map(it -> it.name() + ' ' + it.waitText()),
                        undecided().entrySet().stream()
                                .map(it -> it.getKey() + ' ' + it.getValue().text()))
                .toList();
    }
}
