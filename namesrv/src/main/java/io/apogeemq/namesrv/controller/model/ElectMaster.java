package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.namesrv.controller.model.LiveMember.Condition;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Elects a master.
 *
 * <p>Candidates are the live members of the in-sync set. The latest epoch wins, then the longest log,
 * the lowest priority number, and the lowest id. A member outside the set may lack messages: it leads
 * only if unclean elections are allowed, or if an operator names it and every member of the set is
 * stopped or was removed.
 *
 * @param wanted the broker that an operator names; {@link BrokerGroup#NO_BROKER} for the best one
 * @param live all members that are alive
 * @param stopped members whose processes have ended for certain
 * @param cause why the controller itself has chosen the wanted broker; else {@link
 *     ElectionReason#OPERATOR}
 */
@Wire.Tag(ElectMaster.TYPE)
public record ElectMaster(
        String brokerName,
        long wanted,
        boolean allowsUnclean,
        List<LiveMember> live,
        SortedSet<Long> stopped,
        @Wire.Default(text = "OPERATOR") ElectionReason cause)
        implements Command, BoundBody {
    static final String TYPE = "electMaster";

    /** Epochs above are not believed: they would leave no room for new ones. */
    static final int MAX_REPORTED_EPOCH = 1 << 30;

    private static final Comparator<LiveMember> BEST_FIRST =
            Comparator.comparingInt(LiveMember::epoch)
                    .thenComparingLong(LiveMember::maxOffset)
                    .reversed()
                    .thenComparingInt(LiveMember::priority)
                    .thenComparingLong(LiveMember::id);

    public ElectMaster {
        requireNonNull(brokerName, "brokerName");
        live = List.copyOf(live);
        stopped = Collections.unmodifiableSortedSet(new TreeSet<>(stopped));
    }

    public ElectMaster(
            String brokerName,
            long wanted,
            boolean allowsUnclean,
            List<LiveMember> live,
            SortedSet<Long> stopped) {
        this(brokerName, wanted, allowsUnclean, live, stopped, ElectionReason.OPERATOR);
    }

    @Override
    public Decision decide(ControllerState state) {
        Optional<BrokerGroup> known = state.group(brokerName);
        if (known.isEmpty()
                || wanted != BrokerGroup.NO_BROKER && !known.get().members().containsKey(wanted)) {
            return Decision.refused(
                    state,
                    ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                    known,
                    "broker '" + brokerName + "' has no member " + (wanted < 0 ? "" : wanted));
        }
        BrokerGroup group = known.get();
        List<LiveMember> members =
                live.stream().filter(it -> group.members().containsKey(it.id())).toList();
        if (staysMaster(group, members)) {
            return Decision.refused(
                    state,
                    ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
                    known,
                    "broker id " + group.master() + " is the master and alive");
        }
        return candidates(group, members).stream()
                .min(BEST_FIRST)
                .map(best -> Decision.granted(state, lead(best, group, members)))
                .orElseGet(
                        () ->
                                Decision.refused(
                                        state,
                                        ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
                                        known,
                                        whyNobody(group, members)));
    }

    private boolean staysMaster(BrokerGroup group, List<LiveMember> members) {
        boolean isAsked = wanted == BrokerGroup.NO_BROKER || wanted == group.master();
        return isAsked
                && members.stream()
                        .anyMatch(
                                it ->
                                        it.id() == group.master()
                                                && it.condition() != Condition.LEAVING);
    }

    private List<LiveMember> candidates(BrokerGroup group, List<LiveMember> members) {
        if (wanted != BrokerGroup.NO_BROKER) {
            return members.stream()
                    .filter(it -> it.id() == wanted && mayBeNamed(it, group))
                    .toList();
        }
        if (group.epoch() == 0) {
            return isNew(members) ? ready(members) : List.of();
        }
        List<LiveMember> inSync =
                members.stream().filter(it -> group.inSync().contains(it.id())).toList();
        List<LiveMember> ready = ready(inSync);
        if (!ready.isEmpty()) {
            return ready;
        }
        // After a power cut of all of them, the longest log has everything that is left.
        boolean areAllRecovering =
                inSync.size() == group.inSync().size()
                        && inSync.stream().allMatch(it -> it.condition() == Condition.RECOVERING);
        if (areAllRecovering) {
            return inSync;
        }
        return allowsUnclean ? ready(members) : List.of();
    }

    private boolean mayBeNamed(LiveMember member, BrokerGroup group) {
        if (allowsUnclean || group.epoch() == 0) {
            return true;
        }
        if (group.inSync().contains(wanted) && member.condition() == Condition.READY) {
            return true;
        }
        SortedSet<Long> others = new TreeSet<>(group.inSync());
        others.remove(wanted);
        return stopped.containsAll(others);
    }

    private static List<LiveMember> ready(List<LiveMember> brokers) {
        return brokers.stream().filter(it -> it.condition() == Condition.READY).toList();
    }

    /**
     * Logs with epochs or messages had a master that this controller does not know. RocketMQ's brokers
     * expect to lead with their messages if they come first.
     */
    private static boolean isNew(List<LiveMember> members) {
        return members.stream()
                .allMatch(
                        it -> it.epoch() <= 0 && (it.maxOffset() <= 0 || !it.waitsForInSyncSet()));
    }

    private BrokerGroup lead(LiveMember best, BrokerGroup group, List<LiveMember> members) {
        int latest = group.epoch();
        SortedSet<Long> inSync = new TreeSet<>();
        for (LiveMember member : members) {
            if (member.epoch() < MAX_REPORTED_EPOCH) {
                latest = Math.max(latest, member.epoch());
            }
            // A master that does not wait for the others must begin alone: what it acknowledges
            // before they follow would be lost with it.
            if (best.waitsForInSyncSet()
                    && group.inSync().contains(best.id())
                    && group.inSync().contains(member.id())
                    && member.condition() != Condition.LEAVING) {
                inSync.add(member.id());
            }
        }
        inSync.add(best.id());
        return group.withMaster(best.id(), latest + 1, reason(best, group), inSync);
    }

    private ElectionReason reason(LiveMember best, BrokerGroup group) {
        boolean isInSync = group.inSync().contains(best.id());
        boolean isReady = best.condition() == Condition.READY;
        if (wanted != BrokerGroup.NO_BROKER) {
            // The logs have proved what the record may not know.
            boolean isProved = cause == ElectionReason.LONGEST_LOG;
            return isProved || (isInSync && isReady) ? cause : ElectionReason.FORCED;
        }
        if (!isInSync) {
            return group.epoch() == 0 ? ElectionReason.FIRST : ElectionReason.UNCLEAN;
        }
        if (!isReady) {
            return ElectionReason.LONGEST_LOG;
        }
        if (!group.hasMaster()) {
            return ElectionReason.MASTER_RESTARTED;
        }
        return live.stream().anyMatch(it -> it.id() == group.master())
                ? ElectionReason.MASTER_LEFT
                : ElectionReason.MASTER_FAILED;
    }

    private String whyNobody(BrokerGroup group, List<LiveMember> members) {
        if (group.epoch() == 0 && !isNew(members)) {
            return "the controller does not know who was master of '"
                    + brokerName
                    + "', but its brokers had one; choose it with electMaster";
        }
        boolean canOtherLead =
                ready(members).stream().anyMatch(it -> group.inSync().contains(it.id()));
        if (wanted != BrokerGroup.NO_BROKER && canOtherLead) {
            return "broker id "
                    + wanted
                    + (group.inSync().contains(wanted)
                            ? " is down, starts or stops; try again once it runs"
                            : " is not in sync, so it may lack messages; try again once getSyncStateSet lists it as in sync");
        }
        return "no member of the in-sync set "
                + group.inSync()
                + " of '"
                + brokerName
                + "' can lead; start one of them. If they are lost, remove them with"
                + " cleanBrokerMetadata and choose another broker with electMaster";
    }
}
