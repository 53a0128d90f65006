package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.protocol.controller.SickNode;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes must give up their lead: one that two masters have dropped as slow, and one whose writes hang while
 * those of its peers don't. Only the leader decides, and the next one finds the same from its own heartbeats.
 *
 * <p>Threads: {@code controller} updates; any reads.
 */
final class SickNodes {
    private static final Logger log = LoggerFactory.getLogger(SickNodes.class);
    private static final Duration HUNG_AFTER = Duration.ofSeconds(3);

    /** If a peer has lately stalled for so long, the storage of all may be at fault, and no election would help. */
    private static final Duration PEER_STALL = Duration.ofSeconds(1);

    private static final Duration PEER_MEMORY = Duration.ofSeconds(10);

    /** A slow master has so long to finish its sends and yield. A hung one can't. */
    private static final Duration YIELD_TIME = Duration.ofSeconds(3);

    /**
     * The members of one replica set that are on sick nodes.
     *
     * @param isMasterOverdue whether the master is among them, and is replaced without its consent
     */
    record Members(Set<Long> ids, boolean isMasterOverdue) {
        static final Members NONE = new Members(Set.of(), false);
    }

    private final Heartbeats heartbeats;
    private final Clock clock;
    private final Map<String, Deadline> stalled = new HashMap<>(); // confined to controller
    private volatile Map<String, Deadline> sick = Map.of(); // the time to yield, by node
    private volatile List<SickNode> reports = List.of();

    SickNodes(Heartbeats heartbeats, Clock clock) {
        this.heartbeats = heartbeats;
        this.clock = clock;
    }

    void update(ControllerState state) {
        Collection<NodeSymptoms> nodes = NodeSymptoms.gather(state, heartbeats);
        stalled.values().removeIf(Deadline::hasPassed);
        nodes.stream()
                .filter(it -> it.hasStalledFor(PEER_STALL))
                .forEach(it -> stalled.put(it.name(), Deadline.after(PEER_MEMORY, clock)));
        Map<String, Deadline> found = new TreeMap<>();
        for (NodeSymptoms node : nodes) {
            if (node.hasStalledFor(HUNG_AFTER) && node.peers().noneMatch(stalled::containsKey)) {
                found.put(node.name(), Deadline.after(Duration.ZERO, clock));
            } else if (node.isSlow()) {
                found.put(
                        node.name(),
                        sick.getOrDefault(node.name(), Deadline.after(YIELD_TIME, clock)));
            }
        }
        reports =
                nodes.stream()
                        .flatMap(it -> it.report(it.hasStalledFor(HUNG_AFTER)).stream())
                        .toList();
        if (!sick.keySet().containsAll(found.keySet())) {
            log.warn(
                    "sick nodes lead only where no other can nodes={} symptoms={}",
                    found.keySet(),
                    reports);
        }
        sick = found;
    }

    /** This controller does not lead. */
    void forget() {
        sick = Map.of();
        reports = List.of();
    }

    Members membersOf(BrokerGroup group) {
        Map<String, Deadline> now = sick;
        if (now.isEmpty()) {
            return Members.NONE;
        }
        Map<Long, Deadline> byId = new HashMap<>();
        for (long id : group.members().keySet()) {
            NodeSymptoms.nameOf(group, id, heartbeats)
                    .map(now::get)
                    .ifPresent(it -> byId.put(id, it));
        }
        Deadline ofMaster = byId.get(group.master());
        return new Members(byId.keySet(), ofMaster != null && ofMaster.hasPassed());
    }

    /** Whether the node of this address is sick, and no other. */
    boolean isOnlyOne(String address) {
        return sick.keySet().equals(Set.of(NodeSymptoms.hostOf(address)));
    }

    /** Also has the nodes that are only suspected. */
    List<SickNode> reports() {
        return reports;
    }
}
