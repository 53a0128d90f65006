package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ChooseLogRequestHeader.Choice;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.controller.Undecided.Obstacle;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What the logs of a replica set on nodes say about who must lead it, at one moment. The controllers' record of the set
 * may have been lost or rolled back with their disks, so it counts only as far as the logs agree with it.
 *
 * <pre>
 * the first that holds                                          then
 *   a member is absent, without a record or for under 10 s        wait
 *   all stores are empty                                          the first election, if the set is new
 *   a restored store is beside a longer log                       wait
 *   a node remembers more of a store that it lacks now            wait
 *   the best log lacks what another has confirmed                 wait, unless the in-sync set agrees, or those that were serving
 *   the record's choice has all of the best log                   it leads
 *   the record knows of stores that were not heard                wait
 *   otherwise                                                     the best log leads
 * </pre>
 *
 * {@link Disputes} ask the logs too, also those of separate brokers.
 *
 * <p>A wrong choice destroys nothing: a member never gives up confirmed messages unless an election was forced.
 *
 * <p>Threads: immutable.
 */
final class Hearing {

    /** One of the two is present. */
    record Verdict(Optional<ElectMaster> election, Optional<Undecided> undecided) {

        static Verdict of(ElectMaster election) {
            return new Verdict(Optional.of(election), Optional.empty());
        }

        /** For a set that waits. While the members compare their logs, no election has failed. */
        Answer refusal(BrokerGroup group) {
            Undecided why = undecided.orElseThrow();
            return new Answer(
                    why.obstacle() == Obstacle.COMPARING
                            ? ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE
                            : ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
                    group.name() + ' ' + why.text(),
                    Optional.of(group));
        }
    }

    /** A live member that could lead, with its log. */
    record Witness(LiveMember member, ControllerHeartbeatRequestHeader heartbeat, MemberLog log) {

        long id() {
            return member.id();
        }

        long length() {
            return log.last().endOffset();
        }

        boolean isRestored() {
            return heartbeat.standing() == Standing.RESTORED;
        }

        boolean hasServed() {
            return heartbeat.standing() == Standing.SERVED;
        }

        boolean hasAllOf(Witness other) {
            return log.contains(other.log, other.log.last());
        }

        boolean hasConfirmedOf(Witness other) {
            return log.contains(other.log, other.log.confirmed());
        }
    }

    private final BrokerGroup group;
    private final List<Witness> heard; // the best first
    private final List<String> absent;
    private final boolean isComplete;
    private final boolean hasRecord;
    private final long rememberedLogEnd;

    /** @param isAnyoneAwaited whether a live member has yet to show its log */
    Hearing(
            BrokerGroup group,
            List<Witness> witnesses,
            boolean isAnyoneAwaited,
            long rememberedLogEnd) {
        this.rememberedLogEnd = rememberedLogEnd;
        this.group = group;
        this.hasRecord =
                group.epoch() > 0
                        && witnesses.stream().allMatch(it -> it.log.epoch() <= group.epoch());
        this.heard = witnesses.stream().sorted(bestFirst(witnesses)).toList();
        this.absent = absent(witnesses);
        this.isComplete =
                !isAnyoneAwaited
                        && !heard.isEmpty()
                        && heard.stream()
                                .allMatch(
                                        one ->
                                                heard.stream()
                                                        .allMatch(
                                                                it ->
                                                                        one.log.isComparedWith(
                                                                                it.log)));
    }

    /** A log that is the beginning of another is never better, whatever its epoch. */
    private Comparator<Witness> bestFirst(List<Witness> all) {
        Predicate<Witness> isContinued =
                one ->
                        all.stream()
                                .anyMatch(
                                        it ->
                                                it.length() > one.length()
                                                        && it.hasAllOf(one)
                                                        && counts(it));
        return Comparator.comparing(this::counts)
                .thenComparing(isContinued.negate()::test)
                .thenComparingInt(it -> it.log.epoch())
                .thenComparingLong(Witness::length)
                .thenComparing(it -> it.heartbeat.isPreferred())
                .reversed()
                .thenComparingLong(Witness::id);
    }

    /** An operator has given up what only a log from before a forced election has. */
    private boolean counts(Witness one) {
        int epoch = one.log.epoch();
        boolean isGivenUp = hasRecord && epoch > 0 && epoch < group.forcedEpoch() && !isInSync(one);
        return !one.log.isEmpty() && !isGivenUp;
    }

    private boolean isInSync(Witness one) {
        return group.inSync().contains(one.id());
    }

    /** After {@code replaceNode}, a member may still know another by its old name. So the fewest count. */
    private static List<String> absent(List<Witness> witnesses) {
        List<String> present = witnesses.stream().map(it -> it.log.address()).toList();
        return witnesses.stream()
                .map(one -> one.log.members().stream().filter(it -> !present.contains(it)).toList())
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    /**
     * @param byRecord the election that follows from the controllers' record
     * @param winner of that election, if it has one
     * @param isPatient whether the set still waits for members that the record could do without
     */
    Verdict decide(ElectMaster byRecord, Optional<Long> winner, boolean isPatient) {
        if (!isComplete || (!absent.isEmpty() && hasRecord && isPatient)) {
            return waitFor(Obstacle.COMPARING);
        }
        Optional<Witness> recorded = winner.filter(it -> hasRecord).flatMap(this::witness);
        Witness best = heard.get(0);
        if (!absent.isEmpty() && recorded.isEmpty()) {
            return waitFor(Obstacle.ABSENT);
        }
        if (best.log.isEmpty()) {
            return isNew() ? Verdict.of(first()) : waitFor(Obstacle.EMPTY);
        }
        if (heard.stream().anyMatch(this::isBesideLongerLog)) {
            return waitFor(Obstacle.RESTORED);
        }
        if (isShorterThanRemembered(best)) { // --force can't choose among logs that differ
            return waitFor(isAgreed(best, this::counts) ? Obstacle.BEHIND : Obstacle.PARTED);
        }
        if (!isAgreed(best, this::counts)) {
            return recorded.filter(it -> isAgreed(it, this::isInSync))
                    .map(it -> asRecorded(it, byRecord))
                    .or(this::ofServingSide)
                    .map(Verdict::of)
                    .orElseGet(() -> waitFor(Obstacle.PARTED));
        }
        if (recorded.filter(it -> it.hasAllOf(best)).isPresent()) {
            return Verdict.of(asRecorded(recorded.get(), byRecord));
        }
        boolean isBehind =
                hasRecord && best.log.epoch() > 0 && heard.stream().noneMatch(this::isVouchedFor);
        return isBehind
                ? waitFor(Obstacle.BEHIND)
                : Verdict.of(alone(best, ElectionReason.LONGEST_LOG));
    }

    /** If a member is missing, the others may all be older copies. Consumers must not trust their offsets then. */
    private ElectMaster asRecorded(Witness winner, ElectMaster byRecord) {
        boolean isKnownWhole =
                heard.stream().anyMatch(it -> it.hasServed() && isInSync(it))
                        || (absent.isEmpty()
                                && group.inSync().stream().allMatch(id -> witness(id).isPresent()));
        return isKnownWhole ? byRecord : alone(winner, ElectionReason.LONGEST_LOG);
    }

    /** A member that returns with another history does not stop those that were serving. */
    private Optional<ElectMaster> ofServingSide() {
        return heard.stream()
                .filter(Witness::hasServed)
                .findFirst()
                .filter(it -> counts(it) && isAgreed(it, Witness::hasServed))
                .map(it -> alone(it, ElectionReason.LONGEST_LOG));
    }

    private boolean isNew() {
        return group.epoch() == 0
                && heard.stream().allMatch(it -> it.log.isEmpty() && !it.log.hasHadMaster());
    }

    /** A backup is expected to be. */
    private boolean isShorterThanRemembered(Witness one) {
        return !one.isRestored() && rememberedLogEnd > one.log.logEnd();
    }

    private boolean isBesideLongerLog(Witness one) {
        return one.isRestored()
                && heard.stream().anyMatch(it -> !it.isRestored() && it.length() > one.length());
    }

    private boolean isAgreed(Witness leader, Predicate<Witness> whose) {
        return heard.stream().filter(whose).allMatch(leader::hasConfirmedOf);
    }

    private boolean isVouchedFor(Witness one) {
        return isInSync(one) && one.heartbeat.condition() != Condition.OUTDATED;
    }

    private Optional<Witness> witness(long id) {
        return heard.stream().filter(it -> it.id() == id).findAny();
    }

    /** Whether all live members have shown their logs, and have looked for each other's records. */
    boolean isComplete() {
        return isComplete;
    }

    /** The election of the best log that has all that may be confirmed; empty if none is known to, or if it leads already. */
    Optional<ElectMaster> ofCompleteLog() {
        if (!isComplete) {
            return Optional.empty();
        }
        return heard.stream()
                .filter(this::hasAllThatMayBeConfirmed)
                .findFirst()
                .filter(it -> it.id() != group.master() || !hasRecord)
                .map(it -> alone(it, ElectionReason.LONGEST_LOG));
    }

    /** Confirmed marks lag. So too few members to confirm anything may be absent, or have had a tail that the leader lacks. */
    private boolean hasAllThatMayBeConfirmed(Witness leader) {
        long withoutTail =
                heard.stream()
                        .filter(it -> it.heartbeat.condition() == Condition.READY)
                        .filter(leader::hasAllOf)
                        .count();
        int minCopies = heard.stream().mapToInt(it -> it.heartbeat.minCopies()).min().orElseThrow();
        // While a member is absent, an incomplete one may have lost what both had.
        boolean hasAll =
                heard.size() == group.members().size()
                        && heard.stream().filter(this::counts).allMatch(leader::hasAllOf);
        long cleared = hasAll ? heard.size() : withoutTail;
        return isAgreed(leader, this::counts) && group.members().size() - cleared < minCopies;
    }

    /** What an operator has chosen with {@code foundCluster}. */
    ElectMaster chosen(Choice choice) {
        if (choice == Choice.RESTORED) {
            return heard.stream()
                    .filter(Witness::isRestored)
                    .findFirst()
                    .map(it -> alone(it, ElectionReason.FORCED))
                    .orElseThrow(() -> refusal("no member has a restored store"));
        }
        requireComplete();
        Witness best = heard.get(0);
        if (choice == Choice.PRESENT && heard.stream().anyMatch(this::isBesideLongerLog)) {
            throw refusal(waitFor(Obstacle.RESTORED));
        }
        if (!isAgreed(best, this::counts)) {
            throw refusal(waitFor(Obstacle.PARTED));
        }
        return isNew() ? first() : named(best.id());
    }

    /** An operator's election. It is forced unless the member is known to have everything. */
    ElectMaster named(long id) {
        requireComplete();
        Witness one = witness(id).orElseThrow(() -> refusal("broker id " + id + " does not run"));
        if (one.log.isEmpty() && !heard.get(0).log.isEmpty()) {
            throw refusal(
                    "the store of broker id %d is empty, but id %d has messages; elect that one"
                            .formatted(id, heard.get(0).id()));
        }
        boolean isEverybodyHeard =
                hasRecord ? heard.stream().anyMatch(this::isVouchedFor) : absent.isEmpty();
        boolean hasAll =
                (isEverybodyHeard && !one.log.isEmpty() || isNew())
                        && !isShorterThanRemembered(one)
                        && heard.stream().filter(this::counts).allMatch(one::hasAllOf);
        return alone(one, hasAll ? ElectionReason.LONGEST_LOG : ElectionReason.FORCED);
    }

    private void requireComplete() {
        if (!isComplete) {
            throw refusal("the members have not compared their logs yet; try again");
        }
    }

    private ElectMaster first() {
        LiveMember member = heard.get(0).member.with(LiveMember.Condition.READY);
        return new ElectMaster(
                group.name(), BrokerGroup.NO_BROKER, false, List.of(member), new TreeSet<>());
    }

    /**
     * The winner begins alone in the in-sync set, in an epoch above that of every log. It is listed as leaving, so that
     * it is elected again if the record has it as the master. Controllers of every release elect it by this command.
     */
    private ElectMaster alone(Witness winner, ElectionReason reason) {
        int epoch = heard.stream().mapToInt(it -> it.log.epoch()).max().orElseThrow();
        var member =
                new LiveMember(
                        winner.id(),
                        epoch,
                        winner.log.logEnd(),
                        0,
                        LiveMember.Condition.LEAVING,
                        true);
        return new ElectMaster(
                group.name(), winner.id(), true, List.of(member), new TreeSet<>(), reason);
    }

    Verdict waitFor(Obstacle obstacle) {
        var undecided =
                new Undecided(
                        group.cluster(),
                        obstacle,
                        absent,
                        heard.stream().map(Witness::log).toList(),
                        heard.stream().filter(Witness::isRestored).map(Witness::id).toList());
        return new Verdict(Optional.empty(), Optional.of(undecided));
    }

    private RequestRefused refusal(Verdict verdict) {
        return refusal(verdict.refusal(group).remark());
    }

    private static RequestRefused refusal(String why) {
        return new RequestRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, why);
    }
}
