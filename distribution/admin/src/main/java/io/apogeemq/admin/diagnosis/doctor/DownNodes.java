package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.code.Reason;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Nodes of which no server answers. It runs last, and takes the place of the findings that only follow from them. */
final class DownNodes {
    /** What a replica set answers while it lacks a master or copies. */
    private static final Set<String> REFUSALS =
            Set.of("SERVICE_NOT_AVAILABLE", "SLAVE_NOT_AVAILABLE", "FLUSH_SLAVE_TIMEOUT");

    private final ClusterSnapshot cluster;
    private final NodeLayout layout;
    private final SortedMap<String, String> problems; // by the name of a node that is down
    private final List<String> voters;
    private final long votes;

    private DownNodes(ClusterSnapshot cluster, NodeLayout layout) {
        this.cluster = cluster;
        this.layout = layout;
        this.problems = new TreeMap<>(cluster.inventory().silent());
        Set<String> answering = cluster.answeringHosts();
        problems.keySet().removeAll(answering);
        if (Collections.disjoint(answering, layout.now().nodes())) {
            problems.clear(); // from here, the nodes have other names
        }
        this.voters = cluster.voters(layout);
        this.votes = voters.stream().filter(it -> !problems.containsKey(it)).count();
    }

    static void report(ClusterSnapshot cluster, Findings findings) {
        cluster.layout()
                .ifPresent(
                        it -> {
                            findings.speakOfNodes();
                            new DownNodes(cluster, it).replaceEffects(findings);
                        });
    }

    /** An SDK that has left a silent gateway is a member twice, until that gateway's connections end. */
    static boolean mayComeFromGateway(Finding ofGroup) {
        return ofGroup.variant().equals("duplicate-ids");
    }

    static boolean isForLackOfCopies(Finding refusal) {
        return REFUSALS.contains(refusal.text("reason"))
                || Reason.TOO_FEW_REPLICAS.begins(refusal.text("answer"));
    }

    private void replaceEffects(Findings findings) {
        if (problems.isEmpty()) {
            return;
        }
        findings.remove(this::follows);
        // These have the address by which the asker or a broker knows them, not the name of their
        // node.
        for (Kind kind : List.of(Kind.NAMESERVER_UNREACHABLE, Kind.GATEWAY_GONE)) {
            if (findings.count(kind) <= problems.size()) {
                findings.remove(
                        it -> it.kind() == kind && (kind == Kind.GATEWAY_GONE || isAlias(it)));
            }
        }
        findings.removeUnchecked(it -> isDown(it) || (hasLostVotes() && isController(it)));
        problems.keySet().stream()
                .filter(it -> !layout.isSpare(it)) // ChangingNodes says if the plan waits for it
                .forEach(it -> findings.add(finding(it, problems.get(it))));
    }

    /** Whether a NameServer may be that of a dead node, which the asker has not listed by its name. */
    private boolean isAlias(Finding nameServer) {
        return !layout.now().nodes().contains(NodeLayout.hostOf(nameServer.about().address()))
                && cluster.registry().answers().stream().noneMatch(it -> isDown(it.server()));
    }

    private boolean follows(Finding finding) {
        String set = finding.about().brokerName();
        boolean isThere = isDown(finding.about().address());
        return switch (finding.kind()) {
            case NAMESERVER_UNREACHABLE, BROKER_UNREACHABLE -> isThere;
            case CONTROLLER_UNREACHABLE ->
                    isThere || (finding.variant().equals("leader") && hasLostVotes());
            case NAMESERVERS_DISAGREE -> finding.namesOnly("missing", this::isDown);
            case SLAVE_OUT_OF_SYNC ->
                    isThere
                            || finding.namesOnly("slave", this::isDown)
                            || finding.namesOnly("slaves", this::isDown)
                            || (finding.variant().equals("waiting") && !hasMajority());
            case NO_MASTER, REPLICA_SET_GONE -> !hasMajority() || waitsForDeadMember(set);
            case SENDS_REFUSED -> finding.variant().equals("copies") && hasDeadMember(set);
            case SERVER_UNWELL ->
                    finding.variant().equals("unready")
                            ? !hasMajority() || (hasDeadMember(set) && isStopped(set))
                            : problems.keySet().stream()
                                            .anyMatch(
                                                    it ->
                                                            finding.text("problem")
                                                                    .contains(it + ':'))
                                    || (!hasMajority() && finding.text("task").equals("heartbeat"));
            case GROUP_IN_TROUBLE -> mayComeFromGateway(finding);
            case REQUESTS_REFUSED ->
                    isForLackOfCopies(finding)
                            && layout.sets().stream()
                                    .map(ClusterPlan.ReplicaSet::brokerName)
                                    .anyMatch(it -> hasDeadMember(it) && isStopped(it));
            default -> false;
        };
    }

    private boolean isDown(String address) {
        return problems.containsKey(NodeLayout.hostOf(address));
    }

    private static boolean isController(String address) {
        return address.endsWith(":" + ClusterPlan.CONTROLLER_PORT);
    }

    private boolean hasLostVotes() {
        return votes < voters.size();
    }

    private boolean hasMajority() {
        return 2 * votes > voters.size();
    }

    private boolean hasDeadMember(String set) {
        return problems.keySet().stream()
                .flatMap(it -> layout.setsOn(it).stream())
                .anyMatch(it -> it.brokerName().equals(set));
    }

    /** A member that was out of sync anyway does not explain a missing master. */
    private boolean waitsForDeadMember(String set) {
        return cluster.group(set)
                .map(
                        group ->
                                group.inSyncReplicas().stream()
                                        .anyMatch(it -> isDown(it.brokerAddress())))
                .orElseGet(() -> hasDeadMember(set));
    }

    private boolean isStopped(String set) {
        return service(set) == SetService.STOPPED;
    }

    private SetService service(String set) {
        return SetService.of(set, cluster, layout, NodeFault.in(cluster, layout), this::isDown);
    }

    private Stream<ClusterPlan.ReplicaSet> setsOn(String node, SetService service) {
        return layout.setsOn(node).stream().filter(it -> service(it.brokerName()) == service);
    }

    private Finding.Builder finding(String node, String problem) {
        List<String> stopped = names(setsOn(node, SetService.STOPPED));
        List<String> stalled = names(setsOn(node, SetService.STALLED));
        boolean isCritical = !hasMajority() || !stopped.isEmpty();
        Finding.Builder finding =
                Finding.of(
                                Kind.NODE_DOWN,
                                isCritical || !stalled.isEmpty()
                                        ? Severity.CRITICAL
                                        : Severity.WARNING,
                                About.server(ClusterPlan.nameServerOf(node)))
                        .text("node", node)
                        .text("problem", problem)
                        .names("stopped", stopped)
                        .names("stalled", stalled)
                        .names("weakened", names(setsOn(node, SetService.SERVING)))
                        .names(
                                "takenOver",
                                names(
                                        setsOn(node, SetService.SERVING)
                                                .filter(it -> it.preferredNode().equals(node))));
        if (voters.contains(node)) {
            finding.count(hasMajority() ? "majority" : "minority", votes)
                    .count("controllers", voters.size());
        }
        if (!hasMajority()) {
            return finding.variant("quorum");
        }
        if (layout.plan().leaving().contains(node)) {
            return isCritical
                    ? finding.variant("stopped-leaving")
                    : finding.variant("leaving")
                            .command(
                                    "checkNodes",
                                    "-a",
                                    layout.now().controllers(),
                                    "--wait",
                                    "600");
        }
        if (isCritical) {
            return finding.variant("stopped");
        }
        boolean isSpared =
                layout.plan().isDone()
                        && layout.now().nodes().size() - problems.size() >= ClusterPlan.COPIES;
        return finding.variant(isSpared ? "removable" : "").command("replaceNode", "--node", node);
    }

    private static List<String> names(Stream<ClusterPlan.ReplicaSet> sets) {
        return sets.map(ClusterPlan.ReplicaSet::brokerName).toList();
    }
}
