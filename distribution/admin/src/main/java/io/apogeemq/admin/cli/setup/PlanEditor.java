package io.apogeemq.admin.cli.setup;

import static java.util.Collections.disjoint;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.Mover;
import io.apogeemq.node.Plan;
import io.apogeemq.node.PlanClient;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks one change of a cluster's machines, and records it with the controllers. It touches no file. Only {@link
 * #record} changes anything, and a change that was recorded already gives the {@link #present} plan.
 *
 * <p>Threads: confined to one. Errors: {@link CommandFailed}, or what {@link AdminClient} throws.
 */
public final class PlanEditor {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int MOST_LOOKS = 3; // a busy server may miss one

    /** The doctor compares only brokers that are listed, and have told their access control. */
    private static final Set<Kind> CHECKS =
            Set.of(Kind.UNLIKE_USERS, Kind.UNLIKE_SETTINGS, Kind.UNLIKE_ACCESS, Kind.NO_BROKER);

    private static final Set<Kind> ABSENCES =
            Set.of(
                    Kind.NO_BROKER,
                    Kind.NO_MASTER,
                    Kind.REPLICA_SET_GONE,
                    Kind.NODE_DOWN,
                    Kind.NODE_SICK,
                    Kind.LINK_BROKEN);

    private final AdminClient admin;
    private final Fanout fanout;
    private final NodeInventory nodes;
    private final Plan present;

    /** Asks the cluster. */
    public PlanEditor(AdminClient admin, Fanout fanout) {
        this(admin, fanout, NodeInventory.askThoroughly(admin, fanout));
    }

    PlanEditor(AdminClient admin, Fanout fanout, NodeInventory nodes) {
        this.admin = admin;
        this.fanout = fanout;
        this.nodes = nodes;
        this.present = nodes.plan().orElseThrow(() -> new CommandFailed(nodes.problem()));
    }

    public Plan present() {
        return present;
    }

    /** @param zones of the new nodes */
    public Plan adding(List<String> names, Zones zones) {
        if (!names.isEmpty() && present.joining().containsAll(names)) {
            return present;
        }
        Plan next = checked(planned(() -> Planner.add(present, names, nodes.zones().and(zones))));
        names.forEach(it -> requireSilent(admin, it, "name a machine on which no node runs"));
        if (next.goal().replicaSets() > present.now().replicaSets()) {
            requireLikeSets();
        }
        return next;
    }

    public Plan removing(List<String> names) {
        if (!names.isEmpty()
                && present.isRecorded()
                && names.stream()
                        .allMatch(
                                it -> present.knows(it) && !present.goal().nodes().contains(it))) {
            return present;
        }
        return checked(planned(() -> Planner.remove(present, names, nodes.zones())));
    }

    public Plan spreading() {
        Zones zones = nodes.zones();
        if (present.isRearranging()
                && !zones.isEmpty()
                && Planner.isSpread(present.goal(), zones)) {
            return present;
        }
        Plan next = checked(planned(() -> Planner.spread(present, zones)));
        ZoneRules.requireOnAll(present.now().nodes(), zones);
        return next;
    }

    public Plan stopping() {
        if (present.isDone()) {
            return present;
        }
        Set<String> voters = Mover.voters(admin.controllers().metadata(leader()));
        return planned(() -> Planner.stop(present, voters));
    }

    /**
     * For a plan that is recorded. The controllers must afterwards forget the dead node's brokers.
     *
     * @param hasBrokers whether the controllers know any on the dead node
     */
    public Plan replacing(String dead, String next, boolean hasBrokers) {
        boolean hasArrived = present.now().nodes().contains(next) && present.generation(next) > 0;
        boolean hasLeft = present.knows(dead) && !present.now().nodes().contains(dead);
        if (hasArrived && (dead.equals(next) ? !hasBrokers : hasLeft)) {
            return present;
        }
        return planned(() -> Planner.replace(present, dead, next));
    }

    private static Plan planned(Supplier<Plan> planner) {
        try {
            return planner.get();
        } catch (IllegalArgumentException e) {
            throw refusal(e.getMessage());
        }
    }

    static CommandFailed refusal(String reason) {
        return new CommandFailed("nothing was changed: " + reason);
    }

    private Plan checked(Plan next) {
        for (String node : present.now().nodes()) {
            Optional<NodeState> state = nodes.state(node);
            if (state.isEmpty() && next.goal().nodes().contains(node)) {
                throw refusal(
                        "'%s' does not answer (%s); start it, or give it up with replaceNode or removeNode"
                                .formatted(node, nodes.problemOf(node)));
            }
            state.ifPresent(this::requireSameList);
            state.ifPresent(it -> requireRoom(it, nodes.bytesFor(node, next)));
        }
        Map<String, Group> sets = sets();
        for (ReplicaSet set : present.now().sets()) {
            Group known = sets.get(set.brokerName());
            if (known == null || !known.hasMaster()) {
                throw refusal(
                        "%s has no master, so its messages can't be copied; start %s, and see 'mqadmin doctor'"
                                .formatted(set.brokerName(), String.join(", ", set.nodes())));
            }
        }
        return next;
    }

    private void requireSameList(NodeState node) {
        ClusterPlan own = Plan.parse(node.plan()).now();
        if (!present.isRecorded() && !own.equals(present.now())) {
            throw refusal(
                    "'%s' runs with nodes=%s and replicaSets=%d, but another with nodes=%s and replicaSets=%d; make these lines of node.conf the same, and restart the nodes that differ"
                            .formatted(
                                    node.name(),
                                    String.join(",", own.nodes()),
                                    own.replicaSets(),
                                    String.join(",", present.now().nodes()),
                                    present.now().replicaSets()));
        }
    }

    private static void requireRoom(NodeState node, long bytes) {
        if (bytes > 0 && bytes > node.roomBytes()) {
            throw refusal(
                    "'%s' would get copies of %s, but has room for %s; enlarge its disk, or lower fileReservedTime"
                            .formatted(
                                    node.name(),
                                    ByteSize.rounded(bytes),
                                    ByteSize.rounded(node.roomBytes())));
        }
    }

    static void requireSilent(AdminClient admin, String node, String advice) {
        var inspections = Asked.inspections(admin);
        if (!Asked.of(node, () -> inspections.nodeAt(ClusterPlan.nameServerOf(node))).isSilent()) {
            throw new CommandFailed("'" + node + "' is alive; " + advice);
        }
    }

    /** A new set begins with the users, rules and settings of one other. */
    private void requireLikeSets() {
        var doctor = new Doctor(admin, fanout);
        Diagnosis diagnosis = doctor.examine();
        for (int looks = 1; gapIn(diagnosis).isPresent(); looks++) {
            if (looks == MOST_LOOKS) {
                throw refusal(
                        "a new replica set needs the users and settings of the others, but those can't be compared; see 'mqadmin doctor', and repeat the command. "
                                + gapIn(diagnosis).orElseThrow());
            }
            diagnosis = doctor.examine();
        }
        for (Finding finding : diagnosis.findings()) {
            if (finding.kind() == Kind.UNLIKE_USERS
                    || (finding.kind() == Kind.UNLIKE_SETTINGS
                            && finding.variant().equals("sets"))) {
                throw refusal(
                        "a new replica set needs the users and settings of the others, but those differ; 'mqadmin doctor' says how to mend that. "
                                + finding.evidence(Locale.ENGLISH));
            }
        }
    }

    private static Optional<String> gapIn(Diagnosis diagnosis) {
        var unchecked = diagnosis.unchecked().stream().filter(it -> !disjoint(it.kinds(), CHECKS));
        var absent = diagnosis.findings().stream().filter(it -> ABSENCES.contains(it.kind()));
        return unchecked
                .findFirst()
                .map(it -> it.text(Locale.ENGLISH))
                .or(() -> absent.findFirst().map(it -> it.evidence(Locale.ENGLISH)));
    }

    /** As the controllers know them, by name. */
    Map<String, Group> sets() {
        return nodes.elections(admin).replicasInfoTable();
    }

    private String leader() {
        String controllers = present.now().controllers();
        String leader = admin.controllers().metadata(controllers).controllerLeaderAddress();
        if (leader.isEmpty()) {
            throw new CommandFailed(
                    "no controller leads; more than half of these must run: " + controllers);
        }
        return leader;
    }

    /** Returns when the controllers have the plan. A request without an answer may have been done, so it looks. */
    public void record(Plan next) {
        if (next.equals(present)) {
            return;
        }
        Clock clock = admin.connections().clock();
        var client = new PlanClient(admin.connections()::call, clock);
        long deadline = clock.nanoTime() + PATIENCE.toNanos();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                client.await(client.record(leader(), present.version(), next));
                return;
            } catch (RuntimeException e) {
                if (isFirst
                        && e instanceof RequestRefused it
                        && it.responseCode() == ResponseCode.NO_PERMISSION) {
                    throw refusal(e.getMessage());
                }
                if (isRecorded(next)) {
                    return;
                }
                if (clock.nanoTime() - deadline > 0) {
                    throw new CommandFailed(
                            "it is not known whether the change was recorded, so repeat the command: "
                                    + e.getMessage());
                }
            }
            clock.awaitEnd(new CompletableFuture<>(), PAUSE);
        }
    }

    /** The nodes may have taken steps since, but those keep the goal. */
    private boolean isRecorded(Plan next) {
        Plan found = NodeInventory.askThoroughly(admin, fanout).plan().orElse(present);
        if (found.version() <= present.version()) {
            return false;
        }
        if (found.goal().equals(next.goal()) && found.generations().equals(next.generations())) {
            return true;
        }
        throw new CommandFailed(
                "the plan of the nodes has changed meanwhile; see 'mqadmin addNode --status', and repeat the command");
    }
}
