package io.apogeemq.admin.cli.cluster;

import static io.apogeemq.remoting.client.HostAndPort.hostOf;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which servers of a cluster with controllers do their work at one moment. A node is the host in their addresses.
 *
 * @param controllers by address: whether it answers, knows a leader and has caught up
 * @param nameServers by address: whether it answers and knows every master
 * @param minCopies the {@code minInSyncReplicas} of each replica set whose master answers
 * @param plan empty unless one is recorded
 */
record NodeSurvey(
        Map<String, Boolean> controllers,
        Map<String, Boolean> nameServers,
        Map<String, Group> sets,
        Map<String, Integer> minCopies,
        Optional<Plan> plan,
        List<SickNode> sickNodes) {

    static NodeSurvey take(AdminClient admin, String controller, Optional<Plan> plan) {
        SyncStateData elections =
                admin.controllers().groups(controller, List.of(SyncStateData.ALL_NAMES));
        Map<String, Group> sets = new TreeMap<>(elections.replicasInfoTable());
        List<String> peers = admin.controllers().metadata(controller).peerAddresses();
        Map<String, Integer> minCopies = new TreeMap<>();
        sets.forEach(
                (name, set) ->
                        minCopies(admin, set.masterAddress())
                                .ifPresent(it -> minCopies.put(name, it)));
        var inspections = Asked.inspections(admin);
        return new NodeSurvey(
                ask(peers, it -> canVote(admin.controllers().metadata(it))),
                ask(
                        plan.map(it -> ClusterPlan.split(it.now().nameServers()))
                                .orElseGet(admin.nameServers()::addresses),
                        it -> knowsMasters(inspections.brokersAt(it), sets)),
                sets,
                minCopies,
                plan,
                elections.sickNodes());
    }

    static boolean canVote(ControllerMetadataResponseHeader controller) {
        return !controller.controllerLeaderId().isEmpty() && !controller.isNewcomer();
    }

    private static Optional<Integer> minCopies(AdminClient admin, String master) {
        if (master.isEmpty()) {
            return Optional.empty();
        }
        return Asked.of(master, () -> admin.cluster().brokerConfig(master))
                .answer()
                .map(it -> Integer.valueOf(it.getOrDefault("minInSyncReplicas", "1")));
    }

    private static Map<String, Boolean> ask(List<String> servers, Predicate<String> works) {
        Map<String, Boolean> answers = new TreeMap<>();
        for (String server : servers) {
            answers.put(server, Asked.of(server, () -> works.test(server)).answer().orElse(false));
        }
        return answers;
    }

    private static boolean knowsMasters(List<BrokerNode> known, Map<String, Group> sets) {
        List<String> masters =
                known.stream().filter(BrokerNode::isMaster).map(BrokerNode::address).toList();
        return sets.values().stream().map(Group::masterAddress).allMatch(masters::contains);
    }

    /**
     * What keeps the cluster from being whole.
     *
     * @param nodes if they are known; a new node's brokers are in no replica set until they have registered
     */
    List<String> gaps(List<String> nodes) {
        List<String> gaps = new ArrayList<>();
        sickNodes.forEach(
                it ->
                        gaps.add(
                                "the node "
                                        + it.name()
                                        + " does not keep up with the others; see 'mqadmin doctor'"));
        failing(controllers)
                .forEach(
                        it ->
                                gaps.add(
                                        "the controller "
                                                + it
                                                + " is down, knows no leader or has not caught up"));
        sets.forEach(
                (name, set) -> {
                    if (!minCopies.containsKey(name)) {
                        gaps.add(name + " has no master that answers");
                    }
                    set.members()
                            .filter(it -> !follows(set, it))
                            .forEach(
                                    it ->
                                            gaps.add(
                                                    "%s at %s (id %d) is %s"
                                                            .formatted(
                                                                    name,
                                                                    it.brokerAddress(),
                                                                    it.brokerId(),
                                                                    it.alive()
                                                                            ? "not in sync"
                                                                            : "down")));
                    if (plan.isEmpty()
                            && set.members().count() < Math.min(ClusterPlan.COPIES, nodes.size())) {
                        gaps.add(name + " lacks a member; start the node that has not joined yet");
                    }
                });
        plan.ifPresent(it -> it.now().sets().forEach(set -> gaps.addAll(unlikeThePlan(set))));
        failing(nameServers)
                .forEach(
                        it ->
                                gaps.add(
                                        "the NameServer "
                                                + it
                                                + " is down or does not know every master"));
        gaps.addAll(unsettled());
        return gaps;
    }

    /** How far the cluster has come, without reasons or remedies. */
    String stage() {
        if (minCopies.isEmpty()) {
            return "no replica set has a master yet";
        }
        if (minCopies.size() < sets.size()) {
            return "%d of %d replica sets have a master".formatted(minCopies.size(), sets.size());
        }
        long copies = sets.values().stream().flatMap(Group::members).count();
        long inSync =
                sets.values().stream()
                        .flatMap(set -> set.members().filter(it -> follows(set, it)))
                        .count();
        return inSync < copies
                ? "%d of %d copies are in sync".formatted(inSync, copies)
                : "all copies are in sync, and other checks remain";
    }

    private List<String> unlikeThePlan(ClusterPlan.ReplicaSet set) {
        String name = set.brokerName();
        List<String> hosts =
                Stream.ofNullable(sets.get(name))
                        .flatMap(Group::members)
                        .map(it -> hostOf(it.brokerAddress()))
                        .toList();
        return Stream.concat(
                        set.nodes().stream()
                                .filter(it -> !hosts.contains(it))
                                .map(it -> name + " has yet to start on " + it),
                        hosts.stream()
                                .filter(it -> !set.nodes().contains(it))
                                .map(it -> name + " has yet to leave " + it))
                .toList();
    }

    /** What would stop working without these nodes. */
    List<String> againstStopOf(String... names) {
        List<String> nodes = List.of(names);
        List<String> hosts =
                Stream.of(
                                controllers.keySet().stream(),
                                nameServers.keySet().stream(),
                                sets.values().stream()
                                        .flatMap(Group::members)
                                        .map(Replica::brokerAddress))
                        .flatMap(it -> it)
                        .map(HostAndPort::hostOf)
                        .distinct()
                        .sorted()
                        .toList();
        for (String node : nodes) {
            if (!hosts.contains(node) && plan.filter(it -> it.knows(node)).isEmpty()) {
                throw new UsageProblem(
                        "--stop: no server runs on '"
                                + node
                                + "'; the nodes are "
                                + String.join(", ", hosts));
            }
        }
        List<String> obstacles = new ArrayList<>();
        if (2 * workingBeside(nodes, controllers) <= controllers.size()) {
            obstacles.add("the other controllers would have no majority");
        } else if (plan.filter(it -> needsForNextControllers(it, nodes)).isPresent()) {
            obstacles.add("the controllers are moving, and the new group would have no majority");
        }
        if (workingBeside(nodes, nameServers) == 0) {
            obstacles.add("no other NameServer knows every master");
        }
        Predicate<Replica> isThere = it -> nodes.contains(hostOf(it.brokerAddress()));
        sets.forEach(
                (name, set) -> {
                    long left =
                            set.members()
                                    .filter(
                                            it ->
                                                    follows(set, it)
                                                            && stays(it)
                                                            && !isSick(it)
                                                            && !isThere.test(it))
                                    .count();
                    if (set.masterEpoch() == 0) {
                        return; // a set that replicaSets has added begins when its last node has
                        // restarted
                    }
                    if (!minCopies.containsKey(name)) {
                        obstacles.add(name + " has no master that answers");
                    } else if (set.members().anyMatch(isThere) && left < minCopies.get(name)) {
                        obstacles.add(
                                "%s needs %d in sync, and would have %d"
                                        .formatted(name, minCopies.get(name), left));
                    }
                });
        obstacles.addAll(unsettled());
        return obstacles;
    }

    /** Once they have been started, the controllers of the goal may become the group at any moment. */
    private boolean needsForNextControllers(Plan plan, List<String> nodes) {
        List<String> next = plan.goal().controllerNodes();
        long left =
                next.stream()
                        .filter(
                                it ->
                                        !nodes.contains(it)
                                                && controllers.getOrDefault(
                                                        ClusterPlan.controllerOf(it), false))
                        .count();
        return next.stream().anyMatch(nodes::contains)
                && plan.now().controllerNodes().containsAll(next)
                && 2 * left <= next.size();
    }

    /** In an idle set it may still count as in sync. */
    private boolean isSick(Replica member) {
        return sickNodes.stream()
                .anyMatch(
                        it -> it.isConfirmed() && it.name().equals(hostOf(member.brokerAddress())));
    }

    /** A member that the plan has dropped stops by itself. */
    private boolean stays(Replica member) {
        return plan.flatMap(it -> it.now().set(member.brokerName()))
                .map(it -> it.nodes().contains(hostOf(member.brokerAddress())))
                .orElse(true);
    }

    /** Leads that had no time to return would gather on one node, whose stop breaks every old route. */
    private List<String> unsettled() {
        if (sets.isEmpty()) {
            return List.of("the controllers name no replica set");
        }
        return sets.entrySet().stream()
                .filter(it -> !it.getValue().returnsTo().isEmpty())
                .map(
                        it ->
                                "the lead of "
                                        + it.getKey()
                                        + " has yet to return to "
                                        + it.getValue().returnsTo())
                .toList();
    }

    private static boolean follows(Group set, Replica member) {
        return member.alive()
                && !member.electability().isRuledOut()
                && set.inSyncReplicas().contains(member);
    }

    private static Stream<String> failing(Map<String, Boolean> servers) {
        return servers.keySet().stream().filter(it -> !servers.get(it));
    }

    private static long workingBeside(List<String> nodes, Map<String, Boolean> servers) {
        return servers.keySet().stream()
                .filter(it -> servers.get(it) && !nodes.contains(hostOf(it)))
                .count();
    }
}
