package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SickNode.Symptom;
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
import java.util.function.Predicate;

/**
 * What the heartbeats say about one node at one moment. A broker that runs on no node counts as a node of its own.
 *
 * <p>Threads: confined to one.
 */
final class NodeSymptoms {
    private static final Duration HUNG_AFTER = Duration.ofSeconds(3);
    private static final long SLOW_FLUSH_MILLIS = 50;
    private static final int FAR_FASTER = 8;

    private final String name;
    private final List<List<NodeSymptoms>> peersBySet = new ArrayList<>();
    private final Set<NodeSymptoms> masters = new HashSet<>(); // of its slaves
    private final Set<NodeSymptoms> droppedBy = new HashSet<>();
    private final Set<NodeSymptoms> suspectedBy = new HashSet<>();
    private final Map<String, Integer> liveDropped = new HashMap<>(); // by its masters, in each set
    private boolean isNode;
    private boolean leads;
    private boolean hasServed;
    private boolean isHeard;
    private boolean hangs;
    private long stallMillis;
    private final List<FlushTimes> flushes = new ArrayList<>(); // of the brokers that know theirs

    private NodeSymptoms(String name) {
        this.name = name;
    }

    /** Those of all nodes, in the order of their names. */
    static Collection<NodeSymptoms> gather(ControllerState state, Heartbeats heartbeats) {
        Map<String, NodeSymptoms> all = new TreeMap<>();
        for (BrokerGroup group : state.groups().values()) {
            Map<Long, NodeSymptoms> members = new HashMap<>();
            for (long id : group.members().keySet()) {
                nameOf(group, id, heartbeats)
                        .filter(any -> heartbeats.successors(group, id).isEmpty())
                        .ifPresent(
                                it -> members.put(id, all.computeIfAbsent(it, NodeSymptoms::new)));
            }
            members.forEach((id, node) -> node.note(group, id, members, heartbeats));
        }
        List<NodeSymptoms> unreliable =
                all.values().stream().filter(NodeSymptoms::isUnreliable).toList();
        all.values().forEach(it -> it.disregard(unreliable));
        return all.values();
    }

    /** The name of a member's node; empty if the member was never heard. */
    static Optional<String> nameOf(BrokerGroup group, long id, Heartbeats heartbeats) {
        return heartbeats
                .latest(group.name(), id)
                .map(
                        it ->
                                it.standing() == Standing.ELSEWHERE
                                        ? it.broker().brokerAddr()
                                        : HostAndPort.hostOf(it.broker().brokerAddr()));
    }

    private void note(
            BrokerGroup group, long id, Map<Long, NodeSymptoms> members, Heartbeats heartbeats) {
        ControllerHeartbeatRequestHeader own = heartbeats.latest(group.name(), id).orElseThrow();
        isNode = own.standing() != Standing.ELSEWHERE;
        List<NodeSymptoms> peers = members.values().stream().filter(it -> it != this).toList();
        peersBySet.add(peers);
        if (isNode && own.standing() != Standing.SERVED) {
            return; // it copies, and its master may mean an earlier process
        }
        hasServed = true;
        if (heartbeats.isAlive(group.name(), id)) {
            isHeard = true;
            leads |= id == group.master();
            stallMillis = Math.max(stallMillis, own.stallMillis());
            if (own.flushes().lastMillis() > 0) {
                flushes.add(own.flushes());
            }
            hangs |=
                    own.stallMillis()
                            >= Math.max(
                                    HUNG_AFTER.toMillis(), own.broker().heartbeatTimeoutMillis());
        }
        NodeSymptoms master = members.get(group.master());
        if (master != null
                && peers.contains(master)
                && heartbeats.isAlive(group.name(), group.master())) {
            masters.add(master);
            var said = heartbeats.latest(group.name(), group.master());
            if (said.filter(it -> it.slow().contains(id)).isPresent()) {
                droppedBy.add(master);
                if (heartbeats.isAlive(group.name(), id)) {
                    master.liveDropped.merge(group.name(), 1, Integer::sum);
                }
            }
            if (said.filter(it -> it.suspected().contains(id)).isPresent()) {
                suspectedBy.add(master);
            }
        }
    }

    /** While a copy moves within a zone whose links are slow, a master there finds its neighbour on time and the healthy nodes late. */
    private boolean isUnreliable() {
        return !droppedBy.isEmpty() && liveDropped.values().stream().anyMatch(it -> it > 1);
    }

    private void disregard(List<NodeSymptoms> judges) {
        masters.removeAll(judges);
        droppedBy.removeAll(judges);
        suspectedBy.removeAll(judges);
    }

    String name() {
        return name;
    }

    /** Whether that holds for half of its peers in one set. While a copy moves, one of three may be in its own zone. */
    boolean hasPeersThat(Predicate<NodeSymptoms> holds) {
        for (List<NodeSymptoms> peers : peersBySet) {
            long count = peers.stream().filter(holds).count();
            if (count > 0 && 2 * count >= peers.size()) {
                return true;
            }
        }
        return false;
    }

    /** Whether all its recent flushes were slow, and the last ones of its peers were far faster. */
    boolean flushesSlowly() {
        long millis = flushes.stream().mapToLong(FlushTimes::fastestMillis).min().orElse(0);
        return millis >= SLOW_FLUSH_MILLIS
                && hasPeersThat(it -> it.flushesWithin(millis / FAR_FASTER));
    }

    private boolean flushesWithin(long millis) {
        return !flushes.isEmpty() && flushes.stream().allMatch(it -> it.lastMillis() <= millis);
    }

    boolean isSilent() {
        return hasServed && !isHeard;
    }

    /** An operator who lets a master be silent for longer also lets its disk stall for so long. */
    boolean hangs() {
        return hangs;
    }

    /** Disregards that masters have dropped its slaves. */
    void excuse() {
        droppedBy.clear();
    }

    boolean hasStalledFor(Duration time) {
        return stallMillis >= time.toMillis();
    }

    /** The number of nodes whose masters have dropped its slaves. */
    int witnesses() {
        return droppedBy.size();
    }

    /** Whether one node has dropped it, and another has too or suspects it. The end of a bad link needs more than a suspicion. */
    boolean isSlowForTwo() {
        return witnesses() > 1
                || (isDroppedWithoutDropping() && !droppedBy.containsAll(suspectedBy));
    }

    /** Whether it leads, and the only node that can judge it has dropped it. On a bad link, each end would drop the other. */
    boolean isDroppedOneSidedly() {
        return leads && masters.size() == 1 && isDroppedWithoutDropping();
    }

    private boolean isDroppedWithoutDropping() {
        return droppedBy.stream().anyMatch(it -> !it.droppedBy.contains(this));
    }

    /** What tools learn; empty if the node is well. */
    Optional<SickNode> report(boolean isSick) {
        if (!isNode || (!hangs && !isSick && droppedBy.isEmpty())) {
            return Optional.empty();
        }
        Symptom slow = droppedBy.isEmpty() ? Symptom.SLOW_DISK : Symptom.SLOW;
        Symptom late = isHeard ? slow : Symptom.SILENT;
        List<String> seenBy = droppedBy.stream().map(NodeSymptoms::name).sorted().toList();
        return Optional.of(
                new SickNode(name, hangs ? Symptom.HUNG : late, seenBy, hangs || isSick));
    }
}
