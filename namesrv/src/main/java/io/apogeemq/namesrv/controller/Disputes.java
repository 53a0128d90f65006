package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.namesrv.controller.Hearing.Verdict;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.controller.Undecided.Obstacle;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects a wrong election. A member disputes a master that lacks messages which the member knows to be confirmed. Then
 * the master gives up its role, and a {@link Hearing} looks for a log that has all confirmed messages. If there is none, the master goes on.
 *
 * <p>Threads: safe for any thread. Only the leader has these facts; members repeat their dispute to the next one.
 */
final class Disputes {
    private static final Logger log = LoggerFactory.getLogger(Disputes.class);

    /** A member that never shows its log must not keep the set without a master. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** @param heardInVain the members whose logs have decided nothing; empty while the dispute is open */
    private record Dispute(int epoch, long master, Deadline end, Set<Long> heardInVain) {
        boolean isAbout(BrokerGroup group) {
            return epoch == group.epoch() && master == group.master();
        }
    }

    private final Heartbeats heartbeats;
    private final Hearings hearings;
    private final Clock clock;
    private final Map<String, Dispute> latest = new ConcurrentHashMap<>(); // by broker name

    Disputes(Heartbeats heartbeats, Hearings hearings, Clock clock) {
        this.clock = clock;
        this.heartbeats = heartbeats;
        this.hearings = hearings;
    }

    /** Whether the master runs, and all live members would show their logs. */
    boolean canHear(BrokerGroup group) {
        String name = group.name();
        return heartbeats.isAlive(name, group.master())
                && heartbeats
                        .report(name, group.master())
                        .filter(it -> it.condition() != LiveMember.Condition.LEAVING)
                        .isPresent()
                && heartbeats.alive(group).stream()
                        .flatMap(id -> heartbeats.latest(name, id).stream())
                        .allMatch(it -> it.minCopies() > 0);
    }

    /** A master loses its role again only if a member has come or gone since. */
    void raise(BrokerGroup group, long id) {
        Dispute last = latest.get(group.name());
        boolean isKnown =
                last != null
                        && last.isAbout(group)
                        && (last.heardInVain.isEmpty()
                                || last.heardInVain.equals(heartbeats.alive(group)));
        if (!isKnown && canHear(group)) {
            log.warn(
                    "a member disputes its master, so the logs decide broker={} id={} master={} epoch={}",
                    group.name(),
                    id,
                    group.master(),
                    group.epoch());
            hearings.forgetLogs(group);
            note(group, Set.of());
        }
    }

    private void note(BrokerGroup group, Set<Long> heardInVain) {
        Deadline end = Deadline.after(PATIENCE, clock);
        latest.put(group.name(), new Dispute(group.epoch(), group.master(), end, heardInVain));
    }

    /** Whether the master must not lead. */
    boolean isOpen(BrokerGroup group) {
        Dispute dispute = latest.get(group.name());
        if (dispute == null || !dispute.isAbout(group) || !dispute.heardInVain.isEmpty()) {
            return false;
        }
        if (!canHear(group)) {
            latest.remove(group.name(), dispute);
            return false;
        }
        return true;
    }

    /** The logs that were shown so far, if a dispute is open. */
    Optional<Undecided> undecided(BrokerGroup group) {
        return isOpen(group)
                ? hearings.hearing(group).waitFor(Obstacle.COMPARING).undecided()
                : Optional.empty();
    }

    /** Empty if no dispute is open, or if it has just ended in doubt. */
    Optional<Verdict> verdict(BrokerGroup group) {
        if (!isOpen(group)) {
            return Optional.empty();
        }
        Hearing hearing = hearings.hearing(group);
        Dispute dispute = latest.get(group.name());
        if (!hearing.isComplete() && (dispute == null || !dispute.end.hasPassed())) {
            return Optional.of(hearing.waitFor(Obstacle.COMPARING));
        }
        Optional<ElectMaster> election = hearing.ofCompleteLog();
        if (election.isEmpty()) {
            log.warn(
                    "no other log is known to have all confirmed messages, so the master stays; 'mqadmin doctor' says what to do broker={}",
                    group.name());
            note(group, heartbeats.alive(group));
        }
        return election.map(Verdict::of);
    }

    /** A later leader may have let the master go on. */
    void leaderChanged() {
        latest.clear();
    }

    /** Forgets replica sets that were removed. */
    void retain(ControllerState state) {
        latest.keySet().retainAll(state.groups().keySet());
    }
}
