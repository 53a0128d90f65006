package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.namesrv.controller.model.LiveMember.Condition;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Room;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The live members of a group at one moment, and the election that follows from the state of their
 * stores. An outdated store leads only if an operator names it. A member that is short of disk space
 * leaves the lead to one with room. A master that yields is replaced by the preferred member. A member on a
 * sick node leads only if no other can.
 *
 * <p>The command expresses that with the model's three conditions, so that controllers of different
 * releases decide it alike: LEAVING is never elected, RECOVERING only if nobody is READY.
 *
 * <p>Threads: immutable.
 */
final class Candidates {
    private static final Comparator<LiveMember> BY_LOG =
            Comparator.comparingInt(LiveMember::epoch).thenComparingLong(LiveMember::maxOffset);

    private final BrokerGroup group;
    private final List<LiveMember> live;
    private final SickNodes.Members sick;
    private final Map<Long, Room> rooms = new HashMap<>();
    private final SortedSet<Long> outdated = new TreeSet<>();
    private final Set<Long> preferred = new HashSet<>(); // also those that are down
    private final Map<Long, Integer> yieldedEpochs = new HashMap<>();
    private final Set<Long> notFollowing = new HashSet<>();

    Candidates(
            BrokerGroup group,
            Heartbeats heartbeats,
            List<LiveMember> live,
            SickNodes.Members sick) {
        this.group = group;
        this.live = live;
        this.sick = sick;
        live.forEach(member -> heartbeats.latest(group.name(), member.id()).ifPresent(this::note));
        for (long id : group.members().keySet()) {
            if (heartbeats.latest(group.name(), id).filter(it -> it.isPreferred()).isPresent()) {
                preferred.add(id);
            }
        }
    }

    private void note(ControllerHeartbeatRequestHeader heartbeat) {
        long id = heartbeat.broker().brokerId();
        rooms.put(id, heartbeat.room());
        if (heartbeat.yields()) {
            yieldedEpochs.put(id, heartbeat.broker().epoch());
        }
        if (id == group.master()) {
            notFollowing.addAll(heartbeat.eligible());
        }
        // An operator has just named such a master.
        if (heartbeat.condition() == ControllerHeartbeatRequestHeader.Condition.OUTDATED
                && id != group.master()) {
            outdated.add(id);
        }
    }

    BrokerGroup group() {
        return group;
    }

    /** Whether a member other than this one could lead, and has room. */
    boolean canTakeOverFrom(long id) {
        return live.stream().anyMatch(it -> it.id() != id && canTakeOver(it, neededAfter(id)));
    }

    /** A member that is stuck can't delete its way out, so any member below its limit is better. */
    private Room neededAfter(long id) {
        return rooms.get(id) == Room.STUCK ? Room.TIGHT : Room.AMPLE;
    }

    private boolean canTakeOver(LiveMember member, Room needed) {
        return isSound(member) && hasRoom(member.id(), needed);
    }

    private boolean isSound(LiveMember member) {
        return isInSync(member, Condition.READY) && !sick.ids().contains(member.id());
    }

    Set<Long> sick() {
        return sick.ids();
    }

    /** Whether this member is on a sick node, and another could lead. A full disk is better than a hung one, but worse than a slow one. */
    boolean isTooSick(long id) {
        boolean takesAny = sick.hung().contains(id) || isShort(id);
        return sick.ids().contains(id)
                && live.stream().anyMatch(it -> isSound(it) && (takesAny || !isShort(it.id())));
    }

    private boolean mustMasterGo() {
        return mustMasterYield() && (sick.isMasterOverdue() || hasMasterYielded());
    }

    /** It is asked to hand over first, so that no send fails. */
    boolean mustMasterYield() {
        return mustHandOver(group.master()) || isTooSick(group.master());
    }

    private boolean hasRoom(long id, Room needed) {
        return rooms.get(id) == Room.AMPLE || rooms.get(id) == needed;
    }

    private boolean isShort(long id) {
        return rooms.get(id) == Room.SHORT || rooms.get(id) == Room.STUCK;
    }

    boolean hasPreferred() {
        return !preferred.isEmpty();
    }

    /** The preferred member, if it should lead and could. A master that an operator has chosen stays. */
    Optional<Long> returnsTo() {
        boolean isChosen =
                group.reason() == ElectionReason.OPERATOR
                        || group.reason() == ElectionReason.FORCED;
        if (isChosen || preferred.contains(group.master())) {
            return Optional.empty();
        }
        // Where space limits the retention, all disks stay near their limit for good.
        Room needed = rooms.containsValue(Room.AMPLE) ? Room.AMPLE : Room.TIGHT;
        return live.stream()
                .filter(it -> canTakeOver(it, needed))
                .map(LiveMember::id)
                .filter(id -> preferred.contains(id) && !notFollowing.contains(id))
                .findFirst();
    }

    boolean hasMasterYielded() {
        return hasYielded(group.master(), group.epoch());
    }

    private boolean hasYielded(long id, int epoch) {
        return Objects.equals(yieldedEpochs.get(id), epoch);
    }

    /** Whether this member would be replaced as master for lack of disk space. */
    boolean mustHandOver(long id) {
        return isShort(id) && canTakeOverFrom(id);
    }

    /** The live member with the latest and longest log, if that is more than this one has. */
    Optional<Long> aheadOf(long id) {
        return live.stream()
                .filter(it -> it.id() == id)
                .findAny()
                .flatMap(
                        member ->
                                live.stream()
                                        .filter(it -> BY_LOG.compare(it, member) > 0)
                                        .max(BY_LOG))
                .map(LiveMember::id);
    }

    /** The election of the best member. */
    ElectMaster best(boolean allowsUnclean) {
        Optional<Long> successor = returnsTo();
        if (successor.isPresent() && hasMasterYielded()) {
            return new ElectMaster(
                    group.name(),
                    successor.get(),
                    false,
                    live,
                    new TreeSet<>(),
                    ElectionReason.MASTER_LEFT);
        }
        return new ElectMaster(
                group.name(),
                BrokerGroup.NO_BROKER,
                allowsUnclean && !mustMasterGo(), // the set may shrink meanwhile
                live.stream().map(it -> it.with(condition(it))).toList(),
                new TreeSet<>());
    }

    /** An operator's election. Outdated members have nothing to protect, so they need not stop. */
    ElectMaster named(long wanted, boolean allowsUnclean, SortedSet<Long> stopped) {
        SortedSet<Long> harmless = new TreeSet<>(stopped);
        harmless.addAll(outdated);
        return new ElectMaster(group.name(), wanted, allowsUnclean, live, harmless);
    }

    /**
     * The same election, in which no member leaves the in-sync set. The winner may be dead too, and
     * return without the end of its log. So it removes the others itself, once that log is flushed.
     *
     * <p>The command names the winner and lists the absent members as RECOVERING. Controllers of
     * every release keep such members.
     *
     * @param elected the group after that election
     */
    ElectMaster keepingTheSet(ElectMaster election, BrokerGroup elected) {
        SortedSet<Long> dropped = new TreeSet<>(group.inSync());
        dropped.removeAll(elected.inSync());
        dropped.removeAll(outdated);
        boolean waitsForThem =
                live.stream().anyMatch(it -> it.id() == elected.master() && it.waitsForInSyncSet());
        if (dropped.isEmpty() || !waitsForThem || !elected.reason().isClean()) {
            return election;
        }
        List<LiveMember> members = new ArrayList<>(election.live());
        members.removeIf(it -> dropped.contains(it.id()));
        dropped.forEach(id -> members.add(new LiveMember(id, 0, 0, 0, Condition.RECOVERING, true)));
        return new ElectMaster(
                group.name(), elected.master(), false, members, new TreeSet<>(), elected.reason());
    }

    /** The members of the in-sync set that a new master need not give time to connect. */
    SortedSet<Long> absent() {
        SortedSet<Long> absent = new TreeSet<>(group.inSync());
        for (LiveMember member : live) {
            boolean hasHandedOver =
                    (member.id() != group.master() && isTooSick(member.id()))
                            || (group.reason() == ElectionReason.MASTER_LEFT
                                    && isShort(member.id()))
                            || hasYielded(member.id(), group.epoch() - 1);
            if (member.condition() != Condition.LEAVING && !hasHandedOver) {
                absent.remove(member.id());
            }
        }
        return absent;
    }

    private Condition condition(LiveMember member) {
        long id = member.id();
        if (outdated.contains(id)) {
            return isOutranked(member) ? Condition.RECOVERING : Condition.LEAVING;
        }
        if (id == group.master()) {
            return mustMasterGo() ? Condition.LEAVING : member.condition();
        }
        if (isNewcomer(member)) {
            return Condition.RECOVERING;
        }
        boolean yields =
                mustHandOver(id)
                        || isTooSick(id)
                        || mustHandOver(group.master())
                                && !hasRoom(id, neededAfter(group.master()));
        return yields && member.condition() == Condition.READY
                ? Condition.RECOVERING
                : member.condition();
    }

    /** A new or emptied store calls itself ready until it has a role. As master it would erase the others. */
    private boolean isNewcomer(LiveMember member) {
        return group.epoch() > 0
                && member.waitsForInSyncSet()
                && member.epoch() == 0
                && !group.inSync().contains(member.id());
    }

    /** Then it can't win, and need not block the election of the longest log after a power cut. */
    private boolean isOutranked(LiveMember member) {
        return live.stream()
                .filter(it -> isInSync(it, Condition.RECOVERING) && !outdated.contains(it.id()))
                .anyMatch(it -> BY_LOG.compare(it, member) > 0);
    }

    private boolean isInSync(LiveMember member, Condition condition) {
        return group.inSync().contains(member.id()) && member.condition() == condition;
    }

    /** Adds what the model does not know to the reason of a failed election. */
    Answer explain(Answer answer) {
        if (answer.code() != ResponseCode.CONTROLLER_ELECT_MASTER_FAILED || outdated.isEmpty()) {
            return answer;
        }
        return new Answer(
                answer.code(),
                answer.remark()
                        + ". The stores of "
                        + outdated
                        + " are older than those that had these ids, as after a restore;"
                        + " electMaster with one of them gives up the newer messages",
                answer.group());
    }
}
