package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Nodes that are being added or removed. It runs after the checks, and takes back what they make of the plan's steps. */
public final class ChangingNodes {
    /** A member has the tables of its set only when it has caught up. */
    private static final Set<Kind> UNLIKE =
            Set.of(Kind.UNLIKE_SETTINGS, Kind.UNLIKE_USERS, Kind.UNLIKE_ACCESS, Kind.OLD_PASSWORD);

    private static final Set<Kind> PASSING =
            Set.of(
                    Kind.NODE_SICK,
                    Kind.LINK_BROKEN,
                    Kind.NAMESERVER_UNREACHABLE,
                    Kind.NAMESERVERS_DISAGREE,
                    Kind.BROKER_UNREACHABLE,
                    Kind.CONTROLLER_UNREACHABLE,
                    Kind.NO_MASTER,
                    Kind.SERVER_UNWELL,
                    Kind.SENDS_REFUSED,
                    Kind.SLAVE_OUT_OF_SYNC);

    private final ClusterSnapshot cluster;
    private final NodeLayout layout;
    private final Plan plan;
    private final List<String> newSets;

    private ChangingNodes(ClusterSnapshot cluster, NodeLayout layout) {
        this.cluster = cluster;
        this.layout = layout;
        this.plan = layout.plan();
        this.newSets =
                layout.sets().stream()
                        .filter(this::isBeginning)
                        .map(ClusterPlan.ReplicaSet::brokerName)
                        .toList();
    }

    static void report(ClusterSnapshot cluster, Findings findings) {
        cluster.layout()
                .filter(it -> it.plan().isRecorded())
                .ifPresent(it -> new ChangingNodes(cluster, it).replaceEffects(findings));
    }

    /** Whether a step of a plan may have caused some of this for a moment, so that it is worth a second look. */
    static boolean mayExplain(Diagnosis diagnosis) {
        List<Finding> found = diagnosis.findings();
        return found.stream().anyMatch(it -> it.kind() == Kind.NODES_CHANGING)
                && (!diagnosis.unchecked().isEmpty()
                        || found.stream().anyMatch(it -> PASSING.contains(it.kind())));
    }

    /** How far the plan is, in the words that all tools use. Empty if it is done. */
    public static Optional<Finding> progressOf(NodeLayout layout) {
        return layout.plan().isDone() ? Optional.empty() : Optional.of(finding(layout).build());
    }

    /** That finding on one line, with the way out if the plan waits. */
    public static String words(Finding progress) {
        String evidence = progress.evidence(Locale.ENGLISH);
        return progress.severity() == Severity.NOTE
                ? evidence
                : evidence
                        + ' '
                        + progress.remedy(Locale.ENGLISH)
                        + ' '
                        + progress.command().orElseThrow();
    }

    private static Finding.Builder finding(NodeLayout layout) {
        Plan plan = layout.plan();
        boolean isWaiting = layout.progress().filter(it -> it.stage().isWait()).isPresent();
        Finding.Builder finding =
                Finding.of(
                                Kind.NODES_CHANGING,
                                isWaiting ? Severity.WARNING : Severity.NOTE,
                                About.CLUSTER)
                        .names("joining", plan.joining())
                        .names("leaving", plan.leaving())
                        .command("checkNodes", "-a", layout.now().controllers(), "--wait", "600");
        layout.progress().ifPresent(it -> addStep(finding, it, layout));
        return finding;
    }

    private static void addStep(Finding.Builder finding, PlanProgress step, NodeLayout layout) {
        String node = step.node();
        String change = commandOf(layout.plan());
        finding.text("set", step.set()).text("change", change);
        switch (step.stage()) {
            case COPYING -> finding.text("copying", node);
            case LEAVING -> finding.text("dropped", node);
            case CONTROLLERS ->
                    finding.names("controllers", layout.plan().goal().controllerNodes());
            case ADVANCING -> {}
            case AWAITS_NODE -> {
                finding.text("absent", node);
                if (layout.isSpare(node)) {
                    finding.variant("new").command(change, "--stop");
                } else {
                    finding.variant("down").command("replaceNode", "--node", node);
                }
            }
            case AWAITS_ROOM ->
                    finding.text("full", node).variant("full").command(change, "--stop");
            case AWAITS_MASTER ->
                    finding.text("masterless", step.set())
                            .variant("masterless")
                            .command(
                                    "getSyncStateSet",
                                    "-a",
                                    layout.now().controllers(),
                                    "-b",
                                    step.set());
        }
        if (step.bytesLeft() > 0) {
            finding.bytes("bytesLeft", step.bytesLeft());
        }
        if (step.secondsLeft() > 0 && !step.stage().isWait()) {
            finding.millis("millisLeft", TimeUnit.SECONDS.toMillis(step.secondsLeft()));
        }
    }

    private static String commandOf(Plan plan) {
        if (plan.isRearranging()) {
            return "spreadZones";
        }
        return plan.joining().isEmpty() ? "removeNode" : "addNode";
    }

    private void replaceEffects(Findings findings) {
        findings.remove(this::follows);
        findings.excuse(this::isInTransit);
        if (!plan.isDone()) {
            findings.add(finding(layout));
        } else if (!newSets.isEmpty()) {
            findings.add(
                    Finding.of(Kind.NODES_CHANGING, Severity.NOTE, About.CLUSTER)
                            .names("newSets", newSets)
                            .command(
                                    "checkNodes",
                                    "-a",
                                    layout.now().controllers(),
                                    "--wait",
                                    "600"));
        }
    }

    /** A new member that can't connect or has failed is still reported, since the plan would wait for it for good. */
    private boolean follows(Finding finding) {
        String address = finding.about().address();
        if (UNLIKE.contains(finding.kind())) {
            return isInTransit(address)
                    || isInTransit(finding.text("other"))
                    || finding.text("key").equals(ReplicationKeys.CONTROLLER_ADDR.name())
                    || (finding.text("key").equals(ReplicationKeys.MIN_IN_SYNC_REPLICAS.name())
                            && !isSettled());
        }
        return switch (finding.kind()) {
            case SLAVE_OUT_OF_SYNC ->
                    layout.hasMovedAway(address)
                            || isInTransit(finding.text("slave"))
                            || finding.namesOnly("slaves", layout::hasMovedAway)
                            || (finding.variant().equals("member")
                                    && layout.isCopying(address)
                                    && cluster.isListed(address));
            case BROKER_UNREACHABLE -> layout.hasMovedAway(address);
            case CONTROLLER_UNREACHABLE -> isInTransit(address);
            case SERVER_UNWELL ->
                    isInTransit(address) && Set.of("unready", "locked").contains(finding.variant());
            case NO_MASTER, LOGS_UNDECIDED -> newSets.contains(finding.about().brokerName());
            case NAMESERVERS_DISAGREE ->
                    plan.joining().contains(NodeLayout.hostOf(address))
                            || finding.namesOnly("missing", this::isInTransit);
            // A gateway is known by its IP address, so only their number tells that no node lacks
            // its own.
            case GATEWAY_GONE ->
                    cluster.vitals().gateways().stream().filter(Vitals.Gateway::isRunning).count()
                            >= cluster.nodes().size();
            default -> false;
        };
    }

    /** Members follow the last steps of a plan a moment later, but before its new sets register. */
    private boolean isSettled() {
        return plan.isDone() && plan.now().brokerNames().stream().allMatch(cluster::isRegistered);
    }

    /** Whether a server is about to begin its work, or has none any more. */
    private boolean isInTransit(String address) {
        String node = NodeLayout.hostOf(address);
        if (address.equals(ClusterPlan.controllerOf(node))) {
            return !cluster.voters(layout).contains(node);
        }
        return layout.isCopying(address)
                || layout.hasMovedAway(address)
                || layout.sets().stream()
                        .anyMatch(
                                it ->
                                        newSets.contains(it.brokerName())
                                                && it.address(node).equals(address));
    }

    /** Whether an added set has yet to get its first master, and nothing is in its way. */
    private boolean isBeginning(ClusterPlan.ReplicaSet set) {
        String name = set.brokerName();
        var elections =
                cluster.controllers().stream()
                        .flatMap(it -> it.elections().answer().stream())
                        .findFirst();
        if (set.model().isEmpty() || elections.isEmpty()) {
            return false;
        }
        List<NodeState> members =
                cluster.nodes().stream().filter(it -> set.nodes().contains(it.name())).toList();
        return members.size() == set.nodes().size()
                && members.stream().allMatch(it -> isStarting(name, it))
                && Stream.ofNullable(elections.get().replicasInfoTable().get(name))
                        .allMatch(it -> it.masterEpoch() == 0)
                && Stream.ofNullable(elections.get().undecided().get(name))
                        .noneMatch(it -> it.obstacle() == Undecided.Obstacle.EMPTY);
    }

    /** A node does not list a store that it can't open. */
    private boolean isStarting(String set, NodeState node) {
        return node.logEnds().containsKey(set)
                ? node.logEnds().get(set) <= 0
                : Plan.newestOf(List.of(node)).filter(plan::isNewerThan).isPresent();
    }
}
