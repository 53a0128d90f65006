package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.controller.SickNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes must give up their lead: one that the others have dropped as slow, and one whose writes hang or whose flushes are slow
 * while those of its peers are not. Only the leader decides, and the next one finds the same from its own heartbeats.
 *
 * <p>Threads: {@code controller} updates; any reads.
 */
final class SickNodes {
    private static final Logger log = LoggerFactory.getLogger(SickNodes.class);

    /** The masters have seen by then that a silent node is back. */
    private static final Duration RETURN_TIME = Duration.ofSeconds(5);

    /** If peers have lately stalled for so long, the storage of all may be at fault, and no election would help. */
    private static final Duration PEER_STALL = Duration.ofSeconds(1);

    private static final Duration PEER_MEMORY = Duration.ofSeconds(10);

    /** A slow master has so long to finish its sends and yield. A hung one can't. */
    private static final Duration YIELD_TIME = Duration.ofSeconds(3);

    /** The other end of a bad link has dropped its slave by then too, and peers have noticed that their disks are as slow. */
    private static final Duration DOUBT_TIME = Duration.ofSeconds(3);

    /**
     * The members of one replica set that are on sick nodes.
     *
     * @param hung those of them whose writes hang
     * @param isMasterOverdue whether the master is among them or short of disk space, and is replaced without its consent
     */
    record Members(Set<Long> ids, Set<Long> hung, boolean isMasterOverdue) {
        static final Members NONE = new Members(Set.of(), Set.of(), false);

        Members withOverdueMaster() {
            return new Members(ids, hung, true);
        }
    }

    private record Verdict(boolean hangs, Deadline toYield) {}

    private record Return(boolean wasWell, Deadline known) {}

    private final Heartbeats heartbeats;
    private final Clock clock;
    private final Map<String, Deadline> stalled = new HashMap<>(); // confined to controller
    private final Map<String, Deadline> suspected = new HashMap<>(); // the same
    private final Map<String, Return> returned = new HashMap<>(); // the same

    /** The silent nodes, and whether each was well before. Confined to controller. */
    private final Map<String, Boolean> silent = new HashMap<>();

    private volatile Map<String, Verdict> sick = Map.of(); // by node
    private volatile List<SickNode> reports = List.of();

    SickNodes(Heartbeats heartbeats, Clock clock) {
        this.heartbeats = heartbeats;
        this.clock = clock;
    }

    void update(ControllerState state) {
        Collection<NodeSymptoms> nodes = NodeSymptoms.gather(state, heartbeats);
        returned.values().removeIf(it -> it.known().hasPassed());
        nodes.forEach(this::excuseIfBack);
        stalled.values().removeIf(Deadline::hasPassed);
        nodes.stream()
                .filter(it -> it.hasStalledFor(PEER_STALL))
                .forEach(it -> stalled.put(it.name(), Deadline.after(PEER_MEMORY, clock)));
        Map<String, Verdict> found = new TreeMap<>();
        List<SickNode> told = new ArrayList<>();
        for (NodeSymptoms node : nodes) {
            judge(node).ifPresent(it -> found.put(node.name(), it));
            node.report(found.containsKey(node.name())).ifPresent(told::add);
        }
        reports = told;
        if (!sick.keySet().containsAll(found.keySet())) {
            log.warn(
                    "sick nodes lead only where no other can nodes={} symptoms={}",
                    found.keySet(),
                    reports);
        }
        sick = found;
    }

    /** What masters say of a node that has just ended one pause is about that pause. A node that stutters has no excuse. */
    private void excuseIfBack(NodeSymptoms node) {
        String name = node.name();
        if (node.isSilent()) {
            silent.putIfAbsent(name, !sick.containsKey(name) && !returned.containsKey(name));
            return;
        }
        if (silent.containsKey(name)) {
            returned.put(name, new Return(silent.remove(name), Deadline.after(RETURN_TIME, clock)));
        }
        if (returned.containsKey(name) && returned.get(name).wasWell()) {
            node.excuse();
        }
    }

    private Optional<Verdict> judge(NodeSymptoms node) {
        boolean isSuspected = node.isDroppedOneSidedly() || node.flushesSlowly();
        Deadline doubt =
                suspected.computeIfAbsent(node.name(), any -> Deadline.after(DOUBT_TIME, clock));
        if (!isSuspected) {
            suspected.remove(node.name());
        }
        if (node.hangs() && !node.hasPeersThat(it -> stalled.containsKey(it.name()))) {
            return Optional.of(new Verdict(true, Deadline.after(Duration.ZERO, clock)));
        }
        if ((node.witnesses() > 0 || node.flushesSlowly()) && sick.containsKey(node.name())) {
            return Optional.of(sick.get(node.name())); // the hand-over changes who can judge it
        }
        return node.isSlowForTwo() || (isSuspected && doubt.hasPassed())
                ? Optional.of(new Verdict(false, Deadline.after(YIELD_TIME, clock)))
                : Optional.empty();
    }

    /** This controller does not lead. */
    void forget() {
        suspected.clear();
        silent.clear();
        sick = Map.of();
        reports = List.of();
    }

    Members membersOf(BrokerGroup group) {
        Map<String, Verdict> now = sick;
        if (now.isEmpty()) {
            return Members.NONE;
        }
        Map<Long, Verdict> byId = new HashMap<>();
        for (long id : group.members().keySet()) {
            NodeSymptoms.nameOf(group, id, heartbeats)
                    .map(now::get)
                    .ifPresent(it -> byId.put(id, it));
        }
        Set<Long> hung = new HashSet<>(byId.keySet());
        hung.removeIf(id -> !byId.get(id).hangs());
        Verdict ofMaster = byId.get(group.master());
        return new Members(byId.keySet(), hung, ofMaster != null && ofMaster.toYield().hasPassed());
    }

    /** Those of these addresses that are on sick nodes. */
    List<String> among(Collection<String> addresses) {
        return addresses.stream().filter(it -> sick.containsKey(HostAndPort.hostOf(it))).toList();
    }

    /** Also has the nodes that are only suspected. */
    List<SickNode> reports() {
        return reports;
    }
}
