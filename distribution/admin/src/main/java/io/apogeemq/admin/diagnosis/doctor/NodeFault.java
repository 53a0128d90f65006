package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeContacts;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What is wrong with a node that still answers, or with a link. Immutable.
 *
 * @param peers the nodes that notice it; of a link, its other end
 */
record NodeFault(Cause cause, String node, List<String> peers) {
    /** Before that, the brokers of a node may have yet to find the controllers. */
    private static final Duration START_TIME = Duration.ofSeconds(10);

    enum Cause {
        HUNG(Kind.NODE_SICK, "hung"),
        UNRESPONSIVE(Kind.NODE_SICK, "unresponsive"),
        CUT_OFF(Kind.NODE_SICK, "cut"),
        SILENT(Kind.NODE_SICK, "silent"),
        SLOW(Kind.NODE_SICK, ""),
        SLOW_DISK(Kind.NODE_SICK, "disk"),
        SUSPECTED(Kind.NODE_SICK, "suspected"),
        BROKEN_LINK(Kind.LINK_BROKEN, ""),
        SLOW_LINK(Kind.LINK_BROKEN, "slow");

        final Kind kind;
        final String variant;

        Cause(Kind kind, String variant) {
            this.kind = kind;
            this.variant = variant;
        }
    }

    /** The surest evidence comes first, and what it explains is not counted again. */
    static List<NodeFault> in(ClusterSnapshot cluster, NodeLayout layout) {
        List<String> open = new ArrayList<>(layout.now().nodes());
        open.retainAll(cluster.answeringHosts());
        open.removeIf(it -> layout.setsOn(it).isEmpty());
        List<NodeFault> faults = new ArrayList<>();
        for (String node : open) {
            ofItsOwn(node, cluster).ifPresent(faults::add);
        }
        faults.forEach(it -> open.remove(it.node));
        faults.addAll(partitions(open, cluster.contacts()));
        faults.forEach(it -> open.removeIf(it::involves));
        faults.addAll(reported(open, cluster.sickNodes()));
        return faults;
    }

    private static Optional<NodeFault> ofItsOwn(String node, ClusterSnapshot cluster) {
        List<SyncStateData.Replica> members =
                cluster.elections()
                        .flatMap(it -> it.replicasInfoTable().values().stream())
                        .flatMap(SyncStateData.Group::members)
                        .filter(it -> NodeLayout.hostOf(it.brokerAddress()).equals(node))
                        .toList();
        boolean isUnheard =
                !members.isEmpty() && members.stream().noneMatch(SyncStateData.Replica::alive);
        NodeContacts contacts = cluster.contacts();
        Cause cause;
        if (cluster.hangs(node)) {
            cause = Cause.HUNG;
        } else if (contacts.timesOut(node) && (isUnheard || othersAnswer(node, cluster))) {
            cause = Cause.UNRESPONSIVE;
        } else if (isUnheard
                && cluster.inventory().silent().containsKey(node)
                && contacts.hasRun(node, START_TIME)) {
            cause = Cause.CUT_OFF; // its NameServer sends all clients away
        } else {
            return Optional.empty();
        }
        return Optional.of(new NodeFault(cause, node, List.of()));
    }

    /** If the brokers of every node time out, the cause is rather a firewall on the way. */
    private static boolean othersAnswer(String node, ClusterSnapshot cluster) {
        return cluster.nodes().stream()
                .map(NodeState::name)
                .anyMatch(it -> !it.equals(node) && !cluster.contacts().timesOut(it));
    }

    /** Blames the node with the most broken links first. */
    private static List<NodeFault> partitions(List<String> nodes, NodeContacts contacts) {
        List<String> open = new ArrayList<>(nodes);
        List<NodeFault> faults = new ArrayList<>();
        while (!open.isEmpty()) {
            NodeFault worst =
                    open.stream()
                            .map(it -> partition(it, open, contacts))
                            .max(Comparator.comparingInt(it -> it.peers.size()))
                            .orElseThrow();
            if (worst.peers.isEmpty()) {
                break;
            }
            faults.add(worst);
            open.remove(worst.node);
        }
        return faults;
    }

    private static NodeFault partition(String node, List<String> others, NodeContacts contacts) {
        List<String> peers = others.stream().filter(it -> contacts.areApart(node, it)).toList();
        return new NodeFault(peers.size() > 1 ? Cause.CUT_OFF : Cause.BROKEN_LINK, node, peers);
    }

    /** What the controllers say of these nodes. A node that is sick itself is no witness. */
    static List<NodeFault> reported(List<String> nodes, List<SickNode> reports) {
        List<String> open = new ArrayList<>(nodes);
        List<NodeFault> faults = new ArrayList<>();
        for (SickNode sick : reports) {
            if (sick.isConfirmed() && open.remove(sick.name())) {
                Cause cause =
                        switch (sick.symptom()) {
                            case SILENT -> Cause.SILENT;
                            case SLOW_DISK -> Cause.SLOW_DISK;
                            case SLOW, HUNG -> Cause.SLOW;
                        };
                faults.add(new NodeFault(cause, sick.name(), sick.seenBy()));
            }
        }
        for (SickNode sick :
                reports.stream()
                        .sorted(Comparator.comparingInt(it -> -it.seenBy().size()))
                        .toList()) {
            List<String> peers = sick.seenBy().stream().filter(open::contains).toList();
            if (!peers.isEmpty() && open.remove(sick.name())) {
                boolean isMutual =
                        reports.stream()
                                .anyMatch(
                                        it ->
                                                peers.equals(List.of(it.name()))
                                                        && it.seenBy().contains(sick.name()));
                faults.add(
                        new NodeFault(
                                isMutual ? Cause.SLOW_LINK : Cause.SUSPECTED, sick.name(), peers));
            }
        }
        return faults;
    }

    /** Whether this is the node, or an end of the link. */
    boolean involves(String name) {
        return node.equals(name) || (cause.kind == Kind.LINK_BROKEN && peers.contains(name));
    }

    boolean isStuck() {
        return cause == Cause.HUNG || cause == Cause.UNRESPONSIVE;
    }

    /** Whether no message gets from a master on one node to the disk of another, or of the same. */
    boolean blocks(String master, String member) {
        return cause == Cause.BROKEN_LINK
                ? !master.equals(member) && involves(master) && involves(member)
                : (cause == Cause.HUNG || cause == Cause.CUT_OFF) && involves(member);
    }
}
