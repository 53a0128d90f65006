package io.apogeemq.node;

import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress.Stage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The next step from what runs now to the goal of a {@link Plan}. It follows from the facts alone, so any node can go on
 * where another has died.
 *
 * <pre>
 * 1. The controllers move, since that is quick. A single node copies its set first.
 * 2. One member after another: the new one joins, all that stay are in sync, the old one leaves and is forgotten.
 * 3. New sets begin, and removed nodes leave.
 * </pre>
 *
 * <p>Threads: immutable.
 *
 * @param voters the ids of the controllers that are members of their group
 * @param sets as the leading controller knows them
 * @param nodes those that answer, by name
 */
record Steps(Plan plan, Set<String> voters, Map<String, Group> sets, Map<String, NodeState> nodes) {
    sealed interface Step {}

    record Advance(ClusterPlan to) implements Step {}

    /** The controllers of the goal shall be the members of their group. */
    record MoveControllers() implements Step {}

    record Forget(Replica member) implements Step {}

    record Wait(Stage stage, String set, String node) implements Step {}

    /** Empty if nothing is left to do. */
    Optional<Step> next() {
        Optional<Step> step =
                isGrowingFromOne()
                        ? members().or(this::controllers)
                        : controllers().or(this::members);
        return plan.isDone() ? step : step.or(this::last);
    }

    private boolean isGrowingFromOne() {
        return plan.now().minInSyncReplicas() < plan.goal().minInSyncReplicas();
    }

    private Optional<Step> controllers() {
        Map<String, String> wanted = plan.goal().controllerIds();
        if (voters.equals(Set.copyOf(wanted.values()))) {
            return plan.now().controllerIds().equals(wanted)
                    ? Optional.empty()
                    : Optional.of(new Advance(plan.now().withControllers(wanted)));
        }
        Map<String, String> both = new HashMap<>(plan.now().controllerIds());
        both.putAll(wanted);
        Stream<String> added =
                plan.goal().controllerNodes().stream()
                        .filter(node -> !voters.contains(wanted.get(node)));
        return Optional.of(
                absent(added, "")
                        .orElse(
                                both.equals(plan.now().controllerIds())
                                        ? new MoveControllers()
                                        : new Advance(plan.now().withControllers(both))));
    }

    private Optional<Step> members() {
        return first(plan.now().sets().stream().map(this::leaver))
                .or(() -> first(inOrderOfMoves().map(this::move)));
    }

    /**
     * The move that is under way ends first. Only its slaves can show that a node is slow, so a node that leaves gives up its
     * masters first, and one that joins gets them last.
     */
    private Stream<ReplicaSet> inOrderOfMoves() {
        return plan.now().sets().stream()
                .sorted(
                        Comparator.comparing(
                                        (ReplicaSet it) -> it.nodes().size() <= ClusterPlan.COPIES)
                                .thenComparing(
                                        it -> plan.goal().nodes().contains(it.preferredNode()))
                                .thenComparing(
                                        it -> plan.joining().contains(goalOf(it).preferredNode())));
    }

    /**
     * A member that the plan has dropped. Its node decides when it can stop. An id without an address may be that of a
     * member that is starting, unless all are in sync.
     */
    private Optional<Step> leaver(ReplicaSet set) {
        boolean isWhole = set.nodes().stream().allMatch(it -> isInSync(set, it));
        return registered(set)
                .filter(
                        it ->
                                it.brokerAddress().isEmpty()
                                        ? isWhole
                                        : !set.nodes().contains(nodeOf(it)))
                .min(Comparator.comparing(Replica::alive))
                .map(
                        it ->
                                it.alive()
                                        ? release(set, nodeOf(it))
                                        : withoutMaster(set).orElse(new Forget(it)));
    }

    /** It stays until all others are in sync, so one that has died meanwhile must move first. */
    private Step release(ReplicaSet set, String leaver) {
        var leaving = new Wait(Stage.LEAVING, set.brokerName(), leaver);
        return set.nodes().stream().allMatch(it -> isInSync(set, it))
                ? leaving
                : move(set).or(() -> unready(set)).orElse(leaving);
    }

    private Optional<Step> move(ReplicaSet set) {
        ReplicaSet wanted = goalOf(set);
        if (Set.copyOf(set.nodes()).equals(Set.copyOf(wanted.nodes()))) {
            return isGrowingFromOne() ? unready(set) : Optional.empty();
        }
        return unready(set)
                .or(
                        () ->
                                Optional.of(
                                        set.nodes().size() > wanted.nodes().size()
                                                ? drop(set, wanted)
                                                : add(set, wanted)));
    }

    /** What keeps a set from changing: it needs a master, and all members that stay in sync. */
    private Optional<Step> unready(ReplicaSet set) {
        return withoutMaster(set)
                .or(() -> absent(lagging(set), set.brokerName()))
                .or(
                        () ->
                                lagging(set)
                                        .findFirst()
                                        .map(it -> new Wait(Stage.COPYING, set.brokerName(), it)));
    }

    /** Of two that join, one in a zone that the set lacks goes first. */
    private Step add(ReplicaSet set, ReplicaSet wanted) {
        String node =
                wanted.nodes().stream()
                        .filter(it -> !set.nodes().contains(it))
                        .min(Comparator.comparing(it -> membersInZoneOf(it, set)))
                        .orElseThrow();
        if (!nodes.containsKey(node)) {
            return new Wait(Stage.AWAITS_NODE, set.brokerName(), node);
        }
        return nodes.get(node).roomBytes() < bytesLeft(set.brokerName(), node)
                ? new Wait(Stage.AWAITS_ROOM, set.brokerName(), node)
                : new Advance(plan.now().with(set.plus(node)));
    }

    /** Of two that leave, one that is not in sync goes first, and then one whose zone has another member. */
    private Step drop(ReplicaSet set, ReplicaSet wanted) {
        ReplicaSet left =
                set.minus(
                        set.nodes().stream()
                                .filter(it -> !wanted.nodes().contains(it))
                                .min(
                                        Comparator.comparing((String it) -> isInSync(set, it))
                                                .thenComparing(it -> -membersInZoneOf(it, set)))
                                .orElseThrow());
        boolean hasPreferred = left.nodes().contains(wanted.preferredNode());
        return new Advance(
                plan.now().with(hasPreferred ? left.ledBy(wanted.preferredNode()) : left));
    }

    private long membersInZoneOf(String node, ReplicaSet set) {
        return Zones.toldBy(nodes.values()).inZoneOf(node, set.nodes());
    }

    /** A new set begins only when all its members are there. */
    private Optional<Step> last() {
        Stream<String> founders =
                plan.goal().sets().stream()
                        .filter(it -> plan.now().set(it.brokerName()).isEmpty())
                        .flatMap(it -> it.nodes().stream());
        Stream<String> unseen =
                plan.joining().stream().filter(it -> plan.now().setsOn(it).isEmpty());
        return absent(Stream.concat(unseen, founders), "")
                .or(() -> Optional.of(new Advance(plan.goal())));
    }

    /** Of all copies that the plan still needs. */
    long bytesLeft() {
        long sum = 0;
        for (ReplicaSet set : plan.now().sets()) {
            for (String node : goalOf(set).nodes()) {
                boolean isNew = !set.nodes().contains(node);
                sum += isNew || !isInSync(set, node) ? bytesLeft(set.brokerName(), node) : 0;
            }
        }
        return sum;
    }

    private long bytesLeft(String set, String node) {
        return logBytes(set, any -> true) - logBytes(set, node::equals);
    }

    private long logBytes(String set, Predicate<String> onNode) {
        return nodes.values().stream()
                .filter(it -> onNode.test(it.name()))
                .mapToLong(it -> it.logBytes().getOrDefault(set, 0L))
                .max()
                .orElse(0);
    }

    private ReplicaSet goalOf(ReplicaSet set) {
        return plan.goal().set(set.brokerName()).orElseThrow();
    }

    private Stream<String> lagging(ReplicaSet set) {
        return set.nodes().stream()
                .filter(it -> goalOf(set).nodes().contains(it) && !isInSync(set, it));
    }

    private Optional<Step> absent(Stream<String> needed, String set) {
        return needed.filter(it -> !nodes.containsKey(it))
                .findFirst()
                .map(it -> new Wait(Stage.AWAITS_NODE, set, it));
    }

    private Optional<Step> withoutMaster(ReplicaSet set) {
        return inSync(set)
                        .anyMatch(
                                it -> it.brokerId() == sets.get(set.brokerName()).masterBrokerId())
                ? Optional.empty()
                : Optional.of(new Wait(Stage.AWAITS_MASTER, set.brokerName(), ""));
    }

    private boolean isInSync(ReplicaSet set, String node) {
        return inSync(set).anyMatch(it -> nodeOf(it).equals(node));
    }

    private Stream<Replica> inSync(ReplicaSet set) {
        return Stream.ofNullable(sets.get(set.brokerName()))
                .flatMap(it -> it.inSyncReplicas().stream())
                .filter(Replica::alive);
    }

    private Stream<Replica> registered(ReplicaSet set) {
        return Stream.ofNullable(sets.get(set.brokerName())).flatMap(Group::members);
    }

    private static String nodeOf(Replica member) {
        return HostAndPort.hostOf(member.brokerAddress());
    }

    private static Optional<Step> first(Stream<Optional<Step>> steps) {
        return steps.flatMap(Optional::stream).findFirst();
    }
}
