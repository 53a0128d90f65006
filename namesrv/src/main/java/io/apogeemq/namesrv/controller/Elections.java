package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.namesrv.controller.ControllerStatus.Outcomes;
import io.apogeemq.namesrv.controller.Hearing.Verdict;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.RemoveBrokers;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftListener;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.ChooseLogRequestHeader.Choice;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatResponseHeader;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects masters: when one has failed, when a broker asks, and when an operator does. The model
 * decides; here it gets to know who is alive.
 *
 * <p>Threads: {@code controller} looks for groups that need a master; requests come from any thread.
 */
final class Elections implements RaftListener, ConnectionListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Elections.class);
    private static final long SCAN_NANOS = Duration.ofMillis(200).toNanos();

    private static final long FOLLOWER_SCAN_NANOS = Duration.ofSeconds(2).toNanos();
    private static final Duration YIELD_TIMEOUT = Duration.ofMillis(1500);
    private static final Duration YIELD_STEP = Duration.ofMillis(20);
    private static final Duration HAND_OVER_RETRY = Duration.ofSeconds(5);

    private final Consensus raft;
    private final Heartbeats heartbeats;
    private final Hearings hearings;
    private final Disputes disputes;
    private final SickNodes sickNodes;
    private final RoleNotices notices;
    private final PortProbe probe;
    private final BooleanSupplier allowsUnclean;
    private final Clock clock;
    private final Loop loop;

    /** Number of elections under way, by broker name. */
    private final Map<String, Integer> running = new ConcurrentHashMap<>();

    /** The election of the best member that is under way, by broker name. */
    private final Map<String, CompletableFuture<Answer>> automatic = new ConcurrentHashMap<>();

    /** The member that an operator has named while its master is asked to yield, by broker name. */
    private final Map<String, Long> named = new ConcurrentHashMap<>();

    /** A master that is short of disk space, and has been asked to hand over. */
    private record Full(int epoch, Deadline toYield) {}

    private final Map<String, Full> fullMasters = new ConcurrentHashMap<>();

    /** Why nobody could be elected, by broker name. */
    private final Map<String, String> withoutMaster = new ConcurrentHashMap<>();

    private final Map<String, Outcomes> outcomes = new ConcurrentHashMap<>(); // by broker name

    private volatile long readUntilNanos; // see turn; written by: controller
    private volatile boolean hasFailed; // written by: controller
    private volatile boolean hasKnownLeader; // written by: controller
    private volatile long leadingSinceNanos; // written by: Ratis' threads

    // confined to the controller thread
    private boolean wasLeading;
    private boolean isCatchingUp;
    private long dueNanos;
    private Deadline nextHandOver;

    Elections(
            Consensus raft,
            Heartbeats heartbeats,
            RoleNotices notices,
            BooleanSupplier allowsUnclean,
            Machine machine) {
        this.raft = raft;
        this.heartbeats = heartbeats;
        this.hearings = new Hearings(heartbeats, machine.clock());
        this.disputes = new Disputes(heartbeats, hearings, machine.clock());
        this.sickNodes = new SickNodes(heartbeats, machine.clock());
        this.notices = notices;
        this.allowsUnclean = allowsUnclean;
        this.probe = new PortProbe(machine);
        this.clock = machine.clock();
        this.leadingSinceNanos = clock.nanoTime();
        this.readUntilNanos = leadingSinceNanos;
        this.nextHandOver = Deadline.after(Duration.ZERO, clock);
        this.loop = machine.loop("controller", this::turn, this::onFailure);
    }

    private void onFailure(Throwable cause) {
        hasFailed = true;
        log.error("no master is elected any more", cause);
    }

    /** Whether an error has ended the thread that replaces failed masters. */
    boolean hasFailed() {
        return hasFailed;
    }

    boolean hasKnownLeader() {
        return hasKnownLeader;
    }

    Outcomes outcomes(String brokerName) {
        return outcomes.getOrDefault(brokerName, Outcomes.NONE);
    }

    Hearings hearings() {
        return hearings;
    }

    Disputes disputes() {
        return disputes;
    }

    List<SickNode> sickNodes() {
        return sickNodes.reports();
    }

    void start() {
        dueNanos = clock.nanoTime();
        loop.start();
    }

    /** Set here and not in the loop, since requests may come before its next turn. */
    @Override
    public void leaderChanged() {
        leadingSinceNanos = clock.nanoTime();
        heartbeats.forgetEnds();
        hearings.leaderChanged();
        disputes.leaderChanged();
        loop.wake();
    }

    @Override
    public void decided(Command command, ControllerState before, Decision decision) {
        Optional<BrokerGroup> old = before.group(command.brokerName());
        Optional<BrokerGroup> now = decision.state().group(command.brokerName());
        if (now.isPresent() && old.isPresent() && raft.isLeading()) {
            if (now.get().inSyncEpoch() != old.get().inSyncEpoch()) {
                notices.send(now.get());
            }
            if (!now.get().hasMaster()) {
                loop.wake();
            }
        }
    }

    /** It may have been the connection of a master. */
    @Override
    public void onClose(Connection connection) {
        loop.wake();
    }

    /**
     * A late turn means that this process has stood still, so heartbeats may still wait to be read. One scan is
     * put off for them, but never two in a row. Every election counts a master's silence only up to the last turn that was
     * due, so a stall after it replaces nobody.
     */
    private long turn() {
        hasKnownLeader = hasKnownLeader || raft.leaderId().isPresent();
        long now = clock.nanoTime();
        if (!isCatchingUp && now - dueNanos > SCAN_NANOS) {
            isCatchingUp = true;
            dueNanos = now + SCAN_NANOS;
        }
        if (isCatchingUp && dueNanos - now > 0) {
            return dueNanos - now;
        }
        isCatchingUp = false;
        readUntilNanos = now - Math.max(0, now - dueNanos);
        long wait = scan();
        dueNanos = now + wait; // so a stall within the scan counts too
        return wait;
    }

    /** Returns the time until the next scan. */
    private long scan() {
        try {
            boolean isLeading = raft.isLeading();
            if (isLeading && !wasLeading) {
                log.info("this controller is the leader groups={}", raft.state().groups().size());
            }
            wasLeading = isLeading;
            if (isLeading) {
                ControllerState state = raft.state();
                heartbeats.retain(state);
                hearings.retain(state);
                disputes.retain(state);
                withoutMaster.keySet().retainAll(state.groups().keySet());
                outcomes.keySet().retainAll(state.groups().keySet());
                fullMasters.keySet().retainAll(state.groups().keySet());
                sickNodes.update(state);
                state.groups().values().forEach(this::replaceFailedMaster);
                state.groups().values().forEach(this::removeFormerIds);
                handOverIfSick();
            } else {
                sickNodes.forget();
            }
        } catch (RuntimeException e) { // one bad group must not stop the others for good
            log.error("cannot check the masters, trying again", e);
        }
        // Ratis may announce a leader just before it reports that one as ready.
        boolean mayLead = wasLeading || clock.nanoTime() - leadingSinceNanos < FOLLOWER_SCAN_NANOS;
        return mayLead ? SCAN_NANOS : FOLLOWER_SCAN_NANOS;
    }

    /** Every heartbeat and election passes through the leader, so it should not be on the sick node. */
    private void handOverIfSick() {
        if (sickNodes.reports().isEmpty() || !nextHandOver.hasPassed()) {
            return;
        }
        Map<String, String> members = raft.members();
        String own = raft.leaderId().map(members::get).orElse("");
        if (sickNodes.among(members.values()).equals(List.of(own))) {
            raft.handOver();
            nextHandOver = Deadline.after(HAND_OVER_RETRY, clock);
        }
    }

    private void replaceFailedMaster(BrokerGroup group) {
        if ((group.epoch() == 0 && !hearings.isOnNodes(group))
                || running.containsKey(group.name())) {
            return; // elsewhere the first election is up to the brokers
        }
        if (candidates(group).mustHandOver(group.master())) {
            fullMasters.compute(
                    group.name(),
                    (name, known) ->
                            known != null && known.epoch == group.epoch()
                                    ? known
                                    : new Full(
                                            group.epoch(), Deadline.after(YIELD_TIMEOUT, clock)));
        } else {
            fullMasters.remove(group.name());
        }
        // A known end would wake this loop again and again while nobody can be elected.
        if (group.hasMaster()
                && !heartbeats.isAlive(group.name(), group.master())
                && !heartbeats.hasEnded(group.name(), group.master())) {
            checkProcess(group);
        }
        runOrJoin(group);
    }

    /** A failure is repeated by the next scan. */
    private void removeFormerIds(BrokerGroup group) {
        SortedSet<Long> former = hearings.superseded(group);
        if (!former.isEmpty()) {
            raft.submit(new RemoveBrokers(group.name(), former, heartbeats.alive(group)))
                    .thenAccept(
                            answer -> {
                                if (answer.isSuccess()) {
                                    log.info(
                                            "former ids removed broker={} ids={}",
                                            group.name(),
                                            former);
                                }
                            });
        }
    }

    private void checkProcess(BrokerGroup group) {
        String address = group.address(group.master());
        probe.run(
                address,
                () -> {
                    if (heartbeats.checkEnd(
                            group.name(),
                            group.master(),
                            () ->
                                    hearings.isReplaced(group, group.master())
                                            || probe.isRefused(address))) {
                        loop.wake();
                    }
                });
    }

    /** Elects the best broker, unless there is a master. */
    CompletableFuture<Answer> electBest(BrokerGroup group) {
        return confirmed(runOrJoin(group));
    }

    /** Elects the broker that an operator has chosen. Blocks while ports are checked. */
    CompletableFuture<Answer> elect(BrokerGroup group, long wanted) {
        if (candidates(group).mustHandOver(wanted)) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
                    "broker id "
                            + wanted
                            + " is short of disk space or lacks the key of passwords, and would hand over at once; mend that first");
        }
        if (candidates(group).isTooSick(wanted)) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
                    "broker id "
                            + wanted
                            + " is slow or hung, and would hand over at once; 'mqadmin doctor' says more");
        }
        if (verdict(group).isPresent()) {
            return chosen(group, hearing -> hearing.named(wanted));
        }
        if (group.epoch() == 0 && isInherited(group)) {
            requireNobodyAhead(group, wanted);
        }
        if (isHandedOver(group, wanted)) {
            return raft.confirmedState()
                    .thenApply(
                            state ->
                                    new Answer(
                                            ResponseCode.SUCCESS, "", state.group(group.name())));
        }
        SortedSet<Long> stopped = new TreeSet<>();
        for (long id : group.inSync()) {
            String address = group.address(id);
            if (heartbeats.checkEnd(group.name(), id, () -> probe.isRefused(address))) {
                stopped.add(id);
            }
        }
        return confirmed(
                        run(
                                group,
                                it ->
                                        Verdict.of(
                                                it.named(
                                                        wanted,
                                                        allowsUnclean.getAsBoolean(),
                                                        stopped))))
                .thenApply(answer -> successIfLeading(answer, group, wanted));
    }

    /** The hand-over may have ended after the wait for it, or the tool has repeated its request. */
    private Answer successIfLeading(Answer answer, BrokerGroup group, long wanted) {
        return answer.code() == ResponseCode.CONTROLLER_MASTER_STILL_EXIST
                        && isMaster(group, wanted)
                        && !heartbeats.isFirstAwaited(group.name(), wanted) // it is restarting
                ? new Answer(ResponseCode.SUCCESS, "", answer.group())
                : answer;
    }

    /** Lets a running master finish its sends first, so that its clients notice nothing. Not every master can. */
    private boolean isHandedOver(BrokerGroup group, long wanted) {
        boolean isPossible =
                group.hasMaster()
                        && group.master() != wanted
                        && group.inSync().contains(wanted)
                        && heartbeats.isAlive(group.name(), group.master())
                        && raft.state()
                                .apply(candidates(group).named(wanted, false, new TreeSet<>()))
                                .answer()
                                .isSuccess();
        if (!isPossible || named.putIfAbsent(group.name(), wanted) != null) {
            return false;
        }
        try {
            Deadline end = Deadline.after(YIELD_TIMEOUT, clock);
            while (!isMaster(group, wanted) && !end.hasPassed()) {
                clock.awaitEnd(new CompletableFuture<>(), YIELD_STEP);
            }
            return isMaster(group, wanted);
        } finally {
            named.remove(group.name());
        }
    }

    private boolean isMaster(BrokerGroup group, long id) {
        return raft.state().group(group.name()).filter(it -> it.master() == id).isPresent();
    }

    /** Does what an operator has chosen for a replica set on nodes. */
    CompletableFuture<Answer> choose(BrokerGroup group, Choice choice) {
        if (choice == Choice.RESTORED || verdict(group).isPresent()) {
            return chosen(group, hearing -> hearing.chosen(choice));
        }
        if (choice == Choice.LONGEST) {
            hearings.release(group);
        }
        return CompletableFuture.completedFuture(
                new Answer(ResponseCode.SUCCESS, "", Optional.of(group)));
    }

    private CompletableFuture<Answer> chosen(
            BrokerGroup group, Function<Hearing, ElectMaster> plan) {
        ElectMaster election = plan.apply(hearings.hearing(group));
        hearings.release(group);
        return confirmed(run(group, any -> Verdict.of(election)));
    }

    private Optional<Verdict> verdict(BrokerGroup group) {
        return hearings.verdict(
                raft.state(), group, candidates(group).best(allowsUnclean.getAsBoolean()));
    }

    /** Why a replica set waits, or one of these members. */
    Optional<Undecided> undecided(BrokerGroup group, Set<Long> ids) {
        return disputes.undecided(group)
                .or(() -> verdict(group).flatMap(Verdict::undecided))
                .or(() -> hearings.heldBack(group, ids));
    }

    private static boolean isInherited(BrokerGroup group) {
        return group.members().values().stream()
                .anyMatch(it -> it.checkCode().endsWith(ApplyBrokerIdRequestHeader.INHERITED));
    }

    /** Before the first election there is no in-sync set that could keep a stale store from leading. */
    private void requireNobodyAhead(BrokerGroup group, long wanted) {
        SortedSet<Long> alive = heartbeats.alive(group);
        if (alive.stream().anyMatch(id -> heartbeats.hasLogMoved(group.name(), id))) {
            return; // they still follow a master, as after the loss of the controllers' data
        }
        Optional<String> problem =
                alive.stream()
                        .filter(id -> heartbeats.isFirstAwaited(group.name(), id))
                        .findFirst()
                        .map(id -> "broker id " + id + " has not reported its log yet; try again")
                        .or(
                                () ->
                                        candidates(group)
                                                .aheadOf(wanted)
                                                .map(
                                                        id ->
                                                                "broker id "
                                                                        + id
                                                                        + " has more of the log than id "
                                                                        + wanted
                                                                        + "; elect that one, or stop it to give up its messages"));
        if (problem.isPresent()) {
            throw new RequestRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, problem.get());
        }
    }

    /** What a heartbeat learns about the master, and about those that could replace it. */
    ControllerHeartbeatResponseHeader outlook(BrokerGroup group) {
        Candidates candidates = candidates(group);
        return new ControllerHeartbeatResponseHeader(
                GroupAnswers.master(group),
                candidates.canTakeOverFrom(group.master()),
                candidates.absent(),
                allowsUnclean.getAsBoolean() ? group.members().keySet() : Set.of(),
                candidates.hasPreferred(),
                candidates.returnsTo().isPresent(),
                named.getOrDefault(group.name(), group.master()) != group.master()
                        || candidates.mustMasterYield(),
                candidates.sick(),
                disputes.canHear(group),
                group.brokerCount());
    }

    /** What tools learn about a group. */
    SyncStateData.Group replicas(BrokerGroup group) {
        return GroupAnswers.replicas(
                group, heartbeats, candidates(group).returnsTo().map(group::address).orElse(""));
    }

    private Candidates candidates(BrokerGroup group) {
        SickNodes.Members sick = sickNodes.membersOf(group);
        Full full = fullMasters.get(group.name());
        boolean isOverdue = full != null && full.epoch == group.epoch() && full.toYield.hasPassed();
        return new Candidates(
                group,
                heartbeats,
                heartbeats.forElection(group, leadingSinceNanos, readUntilNanos),
                isOverdue ? sick.withOverdueMaster() : sick);
    }

    /** The election that follows from the record, unless the logs say otherwise. */
    private Verdict best(Candidates candidates) {
        Long wanted = named.get(candidates.group().name());
        if (wanted != null && candidates.hasMasterYielded()) {
            return Verdict.of(candidates.named(wanted, false, new TreeSet<>()));
        }
        ElectMaster byRecord = candidates.best(allowsUnclean.getAsBoolean());
        // An operator's election that is under way must not be undone.
        return disputes.verdict(candidates.group())
                .filter(any -> running.getOrDefault(candidates.group().name(), 0) <= 1)
                .or(() -> hearings.verdict(raft.state(), candidates.group(), byRecord))
                .orElse(Verdict.of(byRecord));
    }

    /** One at a time: the command may name its winner, so a second one could replace the first. */
    private CompletableFuture<Answer> runOrJoin(BrokerGroup group) {
        CompletableFuture<CompletableFuture<Answer>> begun = new CompletableFuture<>();
        CompletableFuture<Answer> election =
                begun.thenCompose(it -> it)
                        .whenComplete((answer, failure) -> automatic.remove(group.name()));
        CompletableFuture<Answer> earlier = automatic.putIfAbsent(group.name(), election);
        if (earlier != null) {
            return earlier;
        }
        try {
            begun.complete(run(group, this::best));
        } catch (RuntimeException e) {
            begun.completeExceptionally(e);
            throw e;
        }
        return election;
    }

    /** Marks the election as running until it is decided or has failed. */
    private CompletableFuture<Answer> run(BrokerGroup known, Function<Candidates, Verdict> plan) {
        String brokerName = known.name();
        begin(brokerName);
        CompletableFuture<Answer> election;
        try {
            election = submit(known, plan);
        } catch (RuntimeException e) {
            end(brokerName);
            throw e;
        }
        return election.whenComplete(
                (answer, failure) -> {
                    end(brokerName);
                    if (failure == null) {
                        recordResult(brokerName, answer);
                    }
                });
    }

    /**
     * Submits an election only if it succeeds in the state that its candidates were taken from. A
     * master counts as a live member even if nothing is known of it: an election that the log orders
     * behind its next registration would elect it, whatever its store lacks.
     */
    private CompletableFuture<Answer> submit(
            BrokerGroup known, Function<Candidates, Verdict> plan) {
        ControllerState state = raft.state();
        Candidates candidates = candidates(state.group(known.name()).orElse(known));
        Verdict verdict = plan.apply(candidates);
        if (verdict.election().isEmpty()) {
            return CompletableFuture.completedFuture(verdict.refusal(candidates.group()));
        }
        ElectMaster election = verdict.election().get();
        Answer expected = state.apply(election).answer();
        return (expected.isSuccess()
                        ? raft.submit(
                                candidates.keepingTheSet(election, expected.group().orElseThrow()))
                        : CompletableFuture.completedFuture(expected))
                .thenApply(candidates::explain);
    }

    /** A refusal has not passed the log, so it counts only if this controller still leads. */
    private CompletableFuture<Answer> confirmed(CompletableFuture<Answer> election) {
        return election.thenCompose(
                answer ->
                        answer.isSuccess()
                                ? election
                                : raft.confirmedState().thenApply(state -> answer));
    }

    private void recordResult(String brokerName, Answer answer) {
        if (answer.code() == ResponseCode.CONTROLLER_ELECT_MASTER_FAILED) {
            String logged = withoutMaster.put(brokerName, answer.remark());
            if (!answer.remark().equals(logged)) { // brokers ask again and again
                outcomes.merge(brokerName, Outcomes.FAILED, Outcomes::plus);
                log.warn("no master elected: {}", answer.remark());
            }
            return;
        }
        withoutMaster.remove(brokerName);
        if (answer.isSuccess()) {
            outcomes.merge(brokerName, Outcomes.ELECTED, Outcomes::plus);
            BrokerGroup group = answer.group().orElseThrow();
            log.info(
                    "elected master broker={} id={} address={} epoch={} inSync={} why={}",
                    group.name(),
                    group.master(),
                    group.address(group.master()),
                    group.epoch(),
                    group.inSync(),
                    group.reason().text());
        }
    }

    /**
     * Whether the master of a group may be replaced right now. Then its lease must not be renewed,
     * since the election may have begun before its heartbeat came. So an election is marked before it
     * looks who is alive.
     */
    boolean isRunning(String brokerName) {
        return running.containsKey(brokerName);
    }

    private void begin(String brokerName) {
        running.merge(brokerName, 1, Integer::sum);
    }

    private void end(String brokerName) {
        running.computeIfPresent(brokerName, (name, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public void close() {
        loop.close();
        probe.close();
    }
}
