package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.controller.Undecided.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Collects the logs that the brokers of nodes show, and knows when a replica set needs a {@link Hearing}. A failover needs
 * none if its winner has kept running. Only the leader has these facts; the next one asks again.
 *
 * <p>Threads: safe for any thread.
 */
final class Hearings {

    /** After all members were down, a set waits so long for those that its record could do without. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private record Broker(String name, long id) {}

    /** The end of the longest log that a node has remembered while a set had this epoch. */
    private record Memory(int epoch, long logEnd) {}

    private final Heartbeats heartbeats;
    private final Clock clock;
    private final Map<Broker, MemberLog> logs = new ConcurrentHashMap<>();
    private final Map<String, Long> sinceNanos = new ConcurrentHashMap<>(); // by broker name
    private final Map<String, Memory> memories = new ConcurrentHashMap<>(); // by broker name

    /** Restored stores that an operator has allowed to follow a longer log. */
    private final Set<Broker> released = ConcurrentHashMap.newKeySet();

    Hearings(Heartbeats heartbeats, Clock clock) {
        this.heartbeats = heartbeats;
        this.clock = clock;
    }

    /** Call for members only, so that memory is bounded by their number. */
    void show(String brokerName, long id, MemberLog log) {
        logs.put(new Broker(brokerName, id), log);
    }

    void forgetLogs(BrokerGroup group) {
        logs.keySet().removeIf(it -> it.name().equals(group.name()));
    }

    /** A new process may have another store. */
    void onRegister(String brokerName, long id) {
        logs.remove(new Broker(brokerName, id));
        released.remove(new Broker(brokerName, id));
    }

    /** Whether all live members run on nodes, and in a release that shows its log. */
    boolean isOnNodes(BrokerGroup group) {
        List<Standing> standings =
                heartbeats.alive(group).stream()
                        .filter(id -> !heartbeats.isFirstAwaited(group.name(), id))
                        .map(id -> standing(group, id))
                        .toList();
        return !standings.isEmpty() && !standings.contains(Standing.ELSEWHERE);
    }

    private Standing standing(BrokerGroup group, long id) {
        return heartbeats
                .latest(group.name(), id)
                .map(ControllerHeartbeatRequestHeader::standing)
                .orElse(Standing.ELSEWHERE);
    }

    /**
     * What the logs say; empty if the record is enough.
     *
     * @param byRecord the election that follows from the record
     */
    Optional<Hearing.Verdict> verdict(
            ControllerState state, BrokerGroup group, ElectMaster byRecord) {
        if (hasMaster(group, byRecord.live()) || !isOnNodes(group)) {
            sinceNanos.remove(group.name());
            return Optional.empty();
        }
        Optional<Long> winner =
                Optional.of(state.apply(byRecord).answer())
                        .filter(Answer::isSuccess)
                        .flatMap(Answer::group)
                        .map(BrokerGroup::master);
        List<LiveMember> inSync =
                byRecord.live().stream().filter(it -> group.inSync().contains(it.id())).toList();
        if (winner.filter(id -> hasServed(group, id)).isPresent()
                && inSync.stream().allMatch(it -> it.epoch() <= group.epoch())) {
            return Optional.empty();
        }
        long now = clock.nanoTime();
        long waited = now - sinceNanos.computeIfAbsent(group.name(), name -> now);
        boolean isPatient =
                waited < PATIENCE.toNanos()
                        && inSync.stream().noneMatch(it -> hasServed(group, it.id()));
        return Optional.of(hearing(group).decide(byRecord, winner, isPatient));
    }

    /** Whether the latest verdict was needed. The master that the record names is then kept from the members. */
    boolean isUnderWay(String brokerName) {
        return sinceNanos.containsKey(brokerName);
    }

    /** A master whose log has a later epoch than the record does not lead. */
    private static boolean hasMaster(BrokerGroup group, List<LiveMember> live) {
        return live.stream()
                .anyMatch(it -> it.id() == group.master() && it.epoch() <= group.epoch());
    }

    private boolean hasServed(BrokerGroup group, long id) {
        return standing(group, id) == Standing.SERVED;
    }

    Hearing hearing(BrokerGroup group) {
        List<Hearing.Witness> witnesses = new ArrayList<>();
        boolean isAnyoneAwaited = false;
        for (long id : heartbeats.alive(group)) {
            Optional<LiveMember> member = heartbeats.report(group.name(), id);
            MemberLog log = logs.get(new Broker(group.name(), id));
            if (member.filter(it -> it.condition() == LiveMember.Condition.LEAVING).isPresent()) {
                continue;
            }
            if (member.filter(it -> log != null && isCurrent(log, it)).isPresent()) {
                var heartbeat = heartbeats.latest(group.name(), id).orElseThrow();
                witnesses.add(new Hearing.Witness(member.get(), heartbeat, log));
            } else {
                isAnyoneAwaited = true;
            }
        }
        return new Hearing(group, witnesses, isAnyoneAwaited, remembered(group, witnesses));
    }

    /** What a node remembers still counts while that node stops, as it does to mount its volume. */
    private long remembered(BrokerGroup group, List<Hearing.Witness> witnesses) {
        long logEnd =
                witnesses.stream().mapToLong(it -> it.log().confirmedElsewhere()).max().orElse(0);
        return memories.merge(
                        group.name(),
                        new Memory(group.epoch(), logEnd),
                        (old, now) -> old.epoch == now.epoch && old.logEnd > now.logEnd ? old : now)
                .logEnd;
    }

    private static boolean isCurrent(MemberLog log, LiveMember member) {
        return log.logEnd() == member.maxOffset() && log.epoch() == member.epoch();
    }

    /**
     * Whether a restored store must not learn of the master. It would catch up in silence, although its operator may want
     * to go back in time. A master that was restored to the same point is no such case.
     */
    boolean isHeldBack(BrokerGroup group, long id) {
        if (standing(group, id) != Standing.RESTORED || id == group.master()) {
            return false;
        }
        long end = heartbeats.latest(group.name(), id).orElseThrow().broker().maxOffset();
        boolean isCaughtUp =
                heartbeats
                        .latest(group.name(), group.master())
                        .filter(it -> heartbeats.isAlive(group.name(), group.master()))
                        .filter(it -> it.broker().maxOffset() <= end || it.origin() == end)
                        .isPresent();
        return !isCaughtUp && !released.contains(new Broker(group.name(), id));
    }

    /** Why one of these members does not follow the master. */
    Optional<Undecided> heldBack(BrokerGroup group, Set<Long> ids) {
        if (ids.stream().noneMatch(id -> isHeldBack(group, id))) {
            return Optional.empty();
        }
        boolean hasMaster = heartbeats.isAlive(group.name(), group.master());
        return hearing(group)
                .waitFor(hasMaster ? Obstacle.RESTORED : Obstacle.COMPARING)
                .undecided();
    }

    /** Lets the restored stores of a set follow its master. */
    void release(BrokerGroup group) {
        heartbeats.alive(group).forEach(id -> released.add(new Broker(group.name(), id)));
    }

    /** The former ids of members that are in sync under a new one, as after a start with another disk. */
    SortedSet<Long> superseded(BrokerGroup group) {
        SortedSet<Long> former = new TreeSet<>();
        for (long id : group.members().keySet()) {
            if (!group.inSync().contains(id)
                    && !heartbeats.isAlive(group.name(), id)
                    && group.inSync().stream().anyMatch(it -> succeeds(group, it, id))) {
                former.add(id);
            }
        }
        return former;
    }

    private boolean succeeds(BrokerGroup group, long id, long former) {
        String address = group.members().get(former).knownAddress();
        return hasServed(group, id) && heartbeats.isAliveAt(group.name(), id, address);
    }

    /** Whether a member's process has ended for certain, because one with another id runs at its address. */
    boolean isReplaced(BrokerGroup group, long former) {
        return heartbeats.successors(group, former).stream()
                .anyMatch(id -> standing(group, id) != Standing.ELSEWHERE);
    }

    void leaderChanged() {
        sinceNanos.clear();
    }

    /** Forgets brokers that are no members any more. */
    void retain(ControllerState state) {
        Predicate<Broker> isRemoved = it -> !state.hasMember(it.name(), it.id());
        logs.keySet().removeIf(isRemoved);
        released.removeIf(isRemoved);
        memories.keySet().retainAll(state.groups().keySet());
        sinceNanos.keySet().retainAll(state.groups().keySet());
    }
}
