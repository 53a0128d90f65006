package io.apogeemq.admin.diagnosis.doctor;

import static java.util.function.Predicate.not;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.node.ClusterPlan;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Gives each {@link NodeFault} one finding. It runs after the checks, and takes back the findings that only follow from the fault. */
final class NodeFaultFindings {
    private static final Set<String> NETWORK_TASKS =
            Set.of("heartbeat", "registration", "ha-follow", "ha-tables");
    private static final Set<String> DISK_REFUSALS = Set.of("FLUSH_DISK_TIMEOUT", "SYSTEM_BUSY");

    private final ClusterSnapshot cluster;
    private final NodeLayout layout;
    private final List<NodeFault> faults;

    private NodeFaultFindings(ClusterSnapshot cluster, NodeLayout layout) {
        this.cluster = cluster;
        this.layout = layout;
        this.faults = NodeFault.in(cluster, layout);
    }

    static void report(ClusterSnapshot cluster, Findings findings) {
        cluster.layout()
                .ifPresent(it -> new NodeFaultFindings(cluster, it).replaceEffects(findings));
    }

    private void replaceEffects(Findings findings) {
        if (faults.isEmpty()) {
            return;
        }
        // These may have another address than the name of their node, so only their number tells.
        if (findings.count(Kind.GATEWAY_GONE) <= faults.size()) {
            findings.remove(it -> it.kind() == Kind.GATEWAY_GONE && it.variant().isEmpty());
        }
        if (findings.count(Kind.NAMESERVER_UNREACHABLE) <= cluster.inventory().silent().size()
                && cluster.registry().answers().stream().noneMatch(it -> isSick(it.server()))) {
            findings.remove(
                    it ->
                            it.kind() == Kind.NAMESERVER_UNREACHABLE
                                    && isAlias(it.about().address()));
        }
        findings.remove(this::follows);
        findings.removeUnchecked(this::isSick);
        faults.forEach(it -> findings.add(finding(it)));
    }

    private boolean follows(Finding finding) {
        About about = finding.about();
        boolean isThere = isSick(about.address());
        return switch (finding.kind()) {
            case NAMESERVER_UNREACHABLE, SERVER_SLOW -> isThere;
            case BROKER_UNREACHABLE -> isStuck(about.address()) && finding.variant().isEmpty();
            case CONTROLLER_UNREACHABLE ->
                    isThere
                            && finding.variant().isEmpty()
                            && !isEndOfLink(about.address())
                            && (isStuck(about.address()) || controllerTimesOut(about.address()));
            case NAMESERVERS_DISAGREE ->
                    isThere
                            || isAlias(about.address())
                            || finding.namesOnly("missing", this::isSickOrDown);
            case SLAVE_OUT_OF_SYNC -> explainsLag(finding);
            case NO_MASTER, REPLICA_SET_GONE ->
                    cluster.group(about.brokerName()).stream()
                            .flatMap(it -> it.recordedSet().stream())
                            .anyMatch(it -> isSick(it.brokerAddress()));
            case SENDS_REFUSED ->
                    finding.variant().equals("copies")
                            && (isThere || hasSickMember(about.brokerName()));
            case SERVER_UNWELL -> explainsState(finding);
            case REQUESTS_REFUSED -> explainsRefusal(finding);
            // A member that does not follow its master has old tables.
            case UNLIKE_USERS -> isBehind(about.address()) || isBehind(finding.text("other"));
            case GROUP_IN_TROUBLE -> DownNodes.mayComeFromGateway(finding);
            case MISSING_SETTINGS, NO_MEMBER, OLD_TRANSACTIONS ->
                    isThere && cluster.isReplaced(about);
            default -> false;
        };
    }

    private boolean explainsRefusal(Finding finding) {
        String address = finding.about().address();
        String reason = finding.text("reason");
        // A controller that does not hear the leader keeps asking the others for votes.
        boolean isVote =
                finding.text("request").equals("RAFT_MESSAGE") && reason.equals("SYSTEM_BUSY");
        return isVote
                || (DownNodes.isForLackOfCopies(finding) && servesSickSet(address))
                || (isSick(address)
                        && (reason.startsWith("CONTROLLER_") || DISK_REFUSALS.contains(reason)));
    }

    private boolean controllerTimesOut(String address) {
        return cluster.controllers().stream()
                .flatMap(it -> it.members().stream())
                .anyMatch(it -> it.server().equals(address) && it.hasTimedOut());
    }

    private boolean explainsLag(Finding finding) {
        if (finding.variant().equals("emptied") || finding.arguments().contains("salvage")) {
            return false;
        }
        String address = finding.about().address();
        boolean isOfMaster =
                finding.facts().containsKey("slave") || finding.facts().containsKey("slaves");
        return finding.namesOnly("slave", this::isSick)
                || finding.namesOnly("slaves", this::isSickOrDown)
                || (isSick(address)
                        && (!isOfMaster
                                || !isEndOfLink(address)
                                || cluster.isReplaced(finding.about())));
    }

    /** A store that has failed, or a task that needs no other node, is a problem of its own. */
    private boolean explainsState(Finding finding) {
        String address = finding.about().address();
        return switch (finding.variant()) {
            case "unready" ->
                    isSick(address)
                            || cluster.group(finding.about().brokerName())
                                    .filter(it -> isSick(it.masterAddress()))
                                    .isPresent();
            case "task" ->
                    (isSick(address) && NETWORK_TASKS.contains(finding.text("task")))
                            || (isStuck(address)
                                    && finding.text("problem").contains("TimeoutException"))
                            || layout.now().nodes().stream()
                                    .filter(this::isSick)
                                    .anyMatch(it -> finding.text("problem").contains(it + ':'));
            default -> false;
        };
    }

    private Stream<NodeFault> faultsAt(String address) {
        return faults.stream().filter(it -> it.involves(NodeLayout.hostOf(address)));
    }

    private boolean isSick(String address) {
        return faultsAt(address).findAny().isPresent();
    }

    private boolean isStuck(String address) {
        return faultsAt(address).anyMatch(NodeFault::isStuck);
    }

    private boolean isEndOfLink(String address) {
        return faultsAt(address).anyMatch(it -> it.cause().kind == Kind.LINK_BROKEN);
    }

    private boolean isDown(String address) {
        return !isAlias(address) && !cluster.answeringHosts().contains(NodeLayout.hostOf(address));
    }

    private boolean isSickOrDown(String address) {
        return isSick(address) || isDown(address);
    }

    private boolean isAlias(String address) {
        return !layout.now().nodes().contains(NodeLayout.hostOf(address));
    }

    private boolean isBehind(String address) {
        return isSick(address)
                && cluster.elections()
                        .flatMap(it -> it.replicasInfoTable().values().stream())
                        .flatMap(it -> it.notInSyncReplicas().stream())
                        .anyMatch(it -> it.brokerAddress().equals(address));
    }

    /** Refusals are counted for a whole process. A separate gateway serves all sets. */
    private boolean servesSickSet(String address) {
        return isAlias(address)
                || layout.now().setsOn(NodeLayout.hostOf(address)).stream()
                        .anyMatch(it -> hasSickMember(it.brokerName()));
    }

    private boolean hasSickMember(String set) {
        return layout.now().set(set).stream()
                .flatMap(it -> it.nodes().stream())
                .anyMatch(this::isSick);
    }

    private Finding.Builder finding(NodeFault fault) {
        List<String> sets =
                layout.sets().stream()
                        .filter(it -> it.nodes().stream().anyMatch(fault::involves))
                        .map(ClusterPlan.ReplicaSet::brokerName)
                        .toList();
        List<String> stopped =
                sets.stream().filter(it -> service(it) == SetService.STOPPED).toList();
        List<String> stalled =
                sets.stream().filter(it -> service(it) == SetService.STALLED).toList();
        List<String> weakened =
                sets.stream()
                        .filter(it -> service(it) == SetService.SERVING && hasDropped(it, fault))
                        .toList();
        Finding.Builder finding =
                Finding.of(
                                fault.cause().kind,
                                stopped.isEmpty() && stalled.isEmpty()
                                        ? Severity.WARNING
                                        : Severity.CRITICAL,
                                About.server(ClusterPlan.nameServerOf(fault.node())))
                        .variant(fault.cause().variant)
                        .text("node", fault.node())
                        .names("peers", fault.peers())
                        .names("stopped", stopped)
                        .names("stalled", stalled)
                        .names("weakened", weakened);
        return fault.cause().kind == Kind.LINK_BROKEN
                ? finding
                : finding.command(
                        "checkNodes",
                        "-a",
                        controllersBeside(fault.node()),
                        "--stop",
                        fault.node());
    }

    private String controllersBeside(String node) {
        List<String> others =
                layout.now().controllerNodes().stream()
                        .filter(it -> !it.equals(node))
                        .map(ClusterPlan::controllerOf)
                        .toList();
        return others.isEmpty() ? layout.now().controllers() : String.join(";", others);
    }

    private SetService service(String set) {
        return SetService.of(set, cluster, layout, faults, this::isDown);
    }

    private boolean hasDropped(String set, NodeFault fault) {
        return cluster.group(set).stream()
                .flatMap(it -> it.members().filter(not(it.recordedSet()::contains)))
                .anyMatch(it -> fault.involves(NodeLayout.hostOf(it.brokerAddress())));
    }
}
