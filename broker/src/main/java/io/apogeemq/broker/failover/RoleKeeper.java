package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.Assignment.Following;
import io.apogeemq.broker.failover.Assignment.Leading;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Room;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatResponseHeader;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.remoting.protocol.controller.GetReplicaInfoRequestHeader;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.retention.DiskRoom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker in the role that the controller gives it.
 *
 * <pre>
 * every 300 ms   heartbeat ──▶ the answer names the master and its epoch
 *   this broker, a new epoch     lead
 *   this broker, as before       renew the lease; report changes of the in-sync set; resign if it is time
 *   another broker               follow it
 *   nobody                       ask for an election
 *   a dispute                    give up any role, and show the log
 * </pre>
 *
 * <p>Threads: owns {@code heartbeat}, which waits for the controller, but not for changes of the role.
 */
public final class RoleKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RoleKeeper.class);
    private static final String TASK = "heartbeat";
    private static final long NOT_REGISTERED = -1;

    private static final byte[] NO_BODY = {};

    /** Most brokers have their role by then. */
    private static final Duration FIRST_REPORT = Duration.ofSeconds(2);

    private static final Duration LEASE_RETRY = Duration.ofMillis(20);

    /** The broker whose role this is. Only {@link #markOutdated} and {@link #recordBatches} wait. */
    public interface Broker {
        /** Begins to make it the master. */
        void lead(Leadership leadership);

        /** Begins to make it a slave of {@link #master}, or confirms that it is one. */
        void follow(long brokerId);

        /** Appends the offsets and leases that are only in memory, and leases nothing while it resigns. */
        void recordBatches(BooleanSupplier isResigning);

        /** End of its log. */
        long logEnd();

        /** Everything below is as safe as configured. */
        long confirmedOffset();

        /** The epoch that its log ends in; 0 if it is not known. */
        int epoch();

        /** The same without epochs in which nothing was written. */
        int epochOfLastRecord();

        /** Where failed heartbeats are reported. */
        FailingTasks failingTasks();

        /** Where it would register, if it has never had a role; otherwise none. */
        List<String> nameServersWhileWaiting();

        /** Whether producers or consumers are connected that go by their routes. */
        boolean hasClients();

        /** Whether it serves without a connection to a master, or serves nothing. */
        boolean lacksMaster();

        /** {@link RoleKeeper#canStandIn} has changed. */
        void onRelayingChanged();

        /** Whether timers would be late if it led now. The lead does not return to it meanwhile. */
        boolean isBuildingTimerWheel();

        /** Whether it can lead. */
        Condition condition();

        /** For how long a write that a send waits for has made no progress. */
        Duration writeStall();

        /** How fast its disk is; unknown if its sends would not wait for that. */
        FlushTimes flushTimes();

        /** Whether it has the disk space to lead. */
        DiskRoom room();

        /** Notes on disk that its store is an old copy, until it has caught up or leads. */
        void markOutdated() throws IOException;

        /** How far it has come since its start, if it runs on a node. */
        Standing standing();

        /** Where the first epoch of its log begins. */
        long origin();

        /** The setting {@code minInSyncReplicas}, or else {@link RoleKeeper#defaultCopies}. */
        int minCopies();

        /** {@link LogEpochs#sharedEnd}; empty while it is in a master's term. */
        OptionalLong sharedEnd();

        /** Reads its store; empty if that may have been closed meanwhile. */
        <T> Optional<T> fromOpenStore(Function<MessageStore, T> read);

        /** Its slaves, once it is the master of this epoch. */
        Optional<Slaves> slaves(int epoch);
    }

    private final BrokerIdentity identity;
    private final FailoverConfig config;
    private final Broker broker;
    private final Caller client;
    private final ControllerClient controller;
    private final Membership membership;
    private final boolean isOnNode;
    private final Testimony testimony;
    private final AtomicInteger disputedEpoch = new AtomicInteger(); // until the next heartbeat
    private final ForgottenDecisions forgotten;
    private final HandOver handOver;
    private final LeadReturn leadReturn;
    private final Resignation resignation;
    private final InSyncNegotiation negotiation;
    private final PlannedStop stop;
    private final LastingProblem problem;
    private final Clock clock;
    private final long processStartNanos;
    private final Loop thread;
    private volatile boolean isWoken = true;
    private volatile boolean isClosing;
    private volatile boolean isPreferred;

    // written by: heartbeat
    private volatile Assignment assignment = Assignment.NONE;
    private volatile int comparedEpoch; // the latest that began with a comparison of logs
    private volatile boolean movesAsPlanned; // stays set: a restarted controller may not know it
    private volatile long inSyncNanos; // when the controller last had this broker in sync
    private volatile boolean isOutOfSync;
    private volatile boolean canStandIn;
    private volatile boolean areDisputesHeard;
    private volatile long masterSeenNanos;
    private volatile int members; // of the set; 0 until a heartbeat has told it

    // confined to heartbeat
    private long id = NOT_REGISTERED;
    private boolean isRegistered;
    private long dueNanos;
    private long reportDueNanos;

    public RoleKeeper(
            BrokerIdentity identity,
            FailoverConfig config,
            Broker broker,
            Optional<NodeSeat> seat,
            DurableFiles files,
            Machine machine) {
        this.identity = identity;
        this.config = config;
        this.isPreferred = config.isPreferred();
        this.broker = broker;
        this.clock = machine.clock();
        this.processStartNanos = machine.watch().startNanos();
        this.reportDueNanos = clock.nanoTime() + FIRST_REPORT.toNanos();
        this.masterSeenNanos = clock.nanoTime();
        this.problem =
                new LastingProblem(log, "no decision from the controller, trying again", clock);
        this.forgotten = new ForgottenDecisions(clock);
        this.handOver = new HandOver(clock);
        this.leadReturn = new LeadReturn(clock, config.clients());
        this.resignation = new Resignation(broker, clock);
        this.client = machine.controlClient();
        this.controller = new ControllerClient(client, config.controllers(), clock);
        this.stop = new PlannedStop(identity.brokerName(), broker, controller::areMostDown, clock);
        this.negotiation = new InSyncNegotiation(identity.brokerName(), controller);
        this.isOnNode = seat.isPresent();
        this.membership =
                new Membership(
                        identity,
                        new IdentityFile(files, config.identityFile(), identity),
                        controller,
                        isOnNode,
                        clock);
        this.testimony = new Testimony(identity, seat, broker, controller);
        this.thread =
                machine.loop(
                        TASK,
                        this::turn,
                        e -> {
                            log.error("this broker no longer changes its role, restart it", e);
                            broker.failingTasks().ended(TASK, e);
                        });
    }

    public void start() {
        thread.start();
    }

    /** Sends the next heartbeat now. */
    public void wake() {
        isWoken = true;
        thread.wake();
    }

    /** Asks the controller to let the logs decide, since this master lacks confirmed messages. Returns whether it will. Any thread. */
    public boolean dispute(Master lacking) {
        disputedEpoch.set(lacking.epoch());
        return areDisputesHeard;
    }

    /** See {@link ForgottenDecisions}. Any thread. */
    public boolean doubts(Master elected) {
        return areDisputesHeard && broker.minCopies() > 1 && forgotten.haveElected(elected);
    }

    /** The current master; empty if there is none, or if it is this broker. */
    public Optional<Master> master() {
        return assignment instanceof Following it ? Optional.of(it.master()) : Optional.empty();
    }

    /** The default of {@code minInSyncReplicas}. A pair is chosen to go on with one copy. Hot. */
    public int defaultCopies() {
        return members >= 3 ? 2 : 1;
    }

    /** 0 unless this broker is the master. Hot. */
    private int leadingEpoch() {
        return assignment instanceof Leading it ? it.epoch() : 0;
    }

    /** Whether the members had to compare their logs for the election of this epoch. */
    public boolean isColdStart(int epoch) {
        return epoch == comparedEpoch;
    }

    /** Why the last heartbeat has brought no decision; empty if it has. */
    public String problem() {
        return problem.text();
    }

    /** For how long the controller has had this broker outside the in-sync set; usually zero. */
    public Duration timeOutOfSync() {
        return isOutOfSync ? Duration.ofNanos(clock.nanoTime() - inSyncNanos) : Duration.ZERO;
    }

    /** Whether another member is expected to take over if this master is short of disk space. */
    public boolean expectsHandOver() {
        return handOver.isExpected();
    }

    /** Whether the lead of this replica set moves without a failure, so that old routes are usual. */
    public boolean movesAsPlanned() {
        return movesAsPlanned || stop.hasBegun();
    }

    /** Whether this member relays, is in sync, stays, and can expect an election. Its master's death does not change that. */
    public boolean canStandIn() {
        return canStandIn;
    }

    /** Whether neither a connection nor the controller has shown this slave a living master for so long. */
    public boolean lacksMasterFor(Duration time) {
        return clock.nanoTime() - masterSeenNanos > time.toNanos() && lacksMaster();
    }

    private boolean lacksMaster() {
        return leadingEpoch() == 0 && broker.lacksMaster();
    }

    /** Whether this broker is the master of that epoch, and has not resigned. Hot. */
    public boolean takesMessagesIn(int epoch) {
        return leadingEpoch() == epoch && !hasResignedFrom(epoch);
    }

    public boolean hasResignedFrom(int epoch) {
        return resignation.isFrom(epoch);
    }

    /** Waits until another member leads, if one can. This broker is not elected again. */
    public void handOver(CompletableFuture<?> hurry) {
        stop.begin(this::wake, hurry);
    }

    /** Undoes {@link #handOver}: this broker can be in sync, and be elected. */
    public void resume() {
        stop.cancel();
        wake();
    }

    /**
     * Call after {@link #handOver}. Waits while clients may still take this broker for the master. Meanwhile it is a
     * slave, which serves their pulls and passes their other requests on.
     */
    public void stay(CompletableFuture<?> hurry) {
        stop.stay(hurry);
    }

    /** Whether connected clients may take this broker for the master. */
    public boolean isNeededByClients() {
        return assignment instanceof Leading ? broker.hasClients() : stop.isNeededByClients();
    }

    private long turn() {
        long now = clock.nanoTime();
        if (!isWoken && dueNanos - now > 0) {
            return dueNanos - now;
        }
        isWoken = false;
        // The brokers of a node beat together, so that one wake-up of an io thread serves them all.
        long interval = FailoverConfig.HEARTBEAT.toNanos();
        dueNanos = now + interval - Math.floorMod(now - processStartNanos, interval);
        resignation.withdrawIfOverdue(leadingEpoch());
        try {
            if (!isRegistered) {
                controller.forgetHeartbeat();
                id = membership.register(broker);
                if (isOnNode) {
                    testimony.useStore(membership.storeKey());
                }
                isRegistered = true;
            }
            heartbeat();
            stop.noteDecision();
            broker.failingTasks().succeeded(TASK);
        } catch (ControllerClient.Refused e) {
            if (e.code() != ResponseCode.CONTROLLER_NOT_LEADER) {
                stop.noteDecision();
            }
            if (e.code() == ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED) {
                isRegistered = false;
            } else if (e.code() == ResponseCode.CONTROLLER_BROKER_ID_INVALID) {
                // A copy of this store took the id while this broker was silent.
                giveUpRole();
            }
            problem(e);
        } catch (IOException | RuntimeException e) { // another process may answer anything
            problem(e);
        }
        reviewRelaying();
        return 0;
    }

    private void reviewRelaying() {
        if (!lacksMaster()) {
            masterSeenNanos = clock.nanoTime();
        }
        boolean can =
                movesAsPlanned && !isOutOfSync && !stop.hasBegun() && !controller.areMostDown();
        if (can != canStandIn) {
            canStandIn = can;
            broker.onRelayingChanged();
        }
    }

    private void giveUpRole() {
        boolean wasLeading = assignment instanceof Leading;
        assignment = Assignment.NONE;
        if (wasLeading) {
            broker.follow(id);
        }
    }

    private void problem(Exception e) {
        String text = String.valueOf(e.getMessage());
        broker.failingTasks().failed(TASK, text);
        waitFor(text);
    }

    private void waitFor(String text) {
        leadReturn.interrupt();
        // The controllers may only be electing their leader, which is worth a wait for clients.
        if (stop.hasBegun()
                && !hasLease(leadingEpoch())
                && (leadingEpoch() == 0 || !broker.hasClients())) {
            stop.endHandOver();
        }
        reportWaiting(text);
        if (!isClosing) {
            problem.note(text);
        }
    }

    /** A broker without a role has no open port, so the doctor would take it for stopped. */
    private void reportWaiting(String why) {
        if (clock.nanoTime() - reportDueNanos < 0 || isClosing) {
            return;
        }
        reportDueNanos = clock.nanoTime() + WaitingBroker.INTERVAL.toNanos();
        var report =
                new WaitingBroker(
                        identity.brokerName(),
                        identity.address(),
                        config.controllers().get(0),
                        why);
        for (String nameServer : broker.nameServersWhileWaiting()) {
            client.oneway(
                    nameServer,
                    RemotingCommand.request(RequestCode.REPORT_WAITING, report.toJson()));
        }
    }

    private void heartbeat() throws IOException {
        long sent = clock.nanoTime();
        boolean hasResigned = hasResignedFrom(leadingEpoch());
        boolean isLeaving = stop.hasBegun() && (leadingEpoch() == 0 || hasResigned);
        Response response = controller.beat(report(isLeaving));
        if (ControllerHeartbeatResponseHeader.isDisputed(response.fields())) {
            giveUpRole();
            testimony.giveInDispute(id);
            waitFor("a member disputes the master, so the logs are compared");
            return;
        }
        Optional<ControllerAnswer> answered = ControllerAnswer.read(response);
        if (hasResigned) { // asks for the election at once
            answered = answered.filter(it -> it.master().masterEpoch() != leadingEpoch());
        }
        if (answered.isEmpty() && !hasResigned && mustWait()) {
            return;
        }
        ControllerAnswer now = answered.isPresent() ? answered.get() : elect();
        areDisputesHeard = now.header().hearsDisputes();
        requireOurs(now);
        forgotten.note(now);
        if (now.header().members() > 0) { // before the lease, with which it could confirm alone
            members = now.header().members();
        }
        if (testimony.wasAsked()) {
            comparedEpoch = now.master().masterEpoch();
        }
        testimony.end();
        if (!isOutOfSync) {
            inSyncNanos = sent;
        }
        isOutOfSync = !now.inSync().syncStateSet().contains(id);
        if (now.header().hasPreferred()) {
            movesAsPlanned = true;
        }
        if (now.master().masterBrokerId() != id) {
            if (answered.isPresent()
                    && !now.header().absent().contains(now.master().masterBrokerId())) {
                stop.noteMaster();
                masterSeenNanos = clock.nanoTime();
            }
            follow(now.master(), isLeaving);
        } else if (answered.isPresent()) {
            leadWithLease(now, sent + config.leaseNanos());
        } else {
            leadWithoutLease(now);
        }
        problem.end();
    }

    private ControllerHeartbeatRequestHeader report(boolean isLeaving) {
        Optional<Slaves> slaves = broker.slaves(leadingEpoch());
        return new ControllerHeartbeatRequestHeader(
                new BrokerHeartbeatRequestHeader(
                        identity.clusterName(),
                        identity.address(),
                        identity.brokerName(),
                        id,
                        broker.epoch(),
                        broker.logEnd(),
                        broker.confirmedOffset(),
                        config.silenceLimit().toMillis(),
                        config.priority()),
                isLeaving ? Condition.LEAVING : broker.condition(),
                true,
                Room.valueOf(broker.room().name()),
                slaves.map(Slaves::eligible).orElse(Set.of()),
                isPreferred && !broker.isBuildingTimerWheel(),
                hasResignedFrom(broker.epoch()),
                isOnNode ? broker.standing() : Standing.ELSEWHERE,
                broker.origin(),
                slaves.map(Slaves::slow).orElse(Set.of()),
                slaves.map(Slaves::suspected).orElse(Set.of()),
                broker.writeStall().toMillis(),
                broker.flushTimes(),
                isOnNode || broker.minCopies() > 1 ? broker.minCopies() : 0,
                disputedEpoch.getAndSet(0));
    }

    private void follow(MasterHeader named, boolean isLeaving) {
        leadReturn.interrupt();
        if (assignment instanceof Leading) {
            stop.staysInRoutesFor(config.clients().untilRouted());
        }
        assignment =
                new Following(
                        new Master(
                                named.masterAddress(), named.masterEpoch(), named.forcedEpoch()));
        if (!isLeaving || stop.isNeededByClients()) { // else a new role would only delay the stop
            broker.follow(id);
        }
        if (isLeaving) {
            stop.endHandOver();
        }
    }

    private void leadWithLease(ControllerAnswer now, long leaseEndNanos) throws IOException {
        negotiation.noteRivals(now);
        lead(now, leaseEndNanos);
        Optional<Slaves> slaves = broker.slaves(leadingEpoch());
        if (slaves.isPresent()) {
            negotiation.update(slaves.get(), now, true);
        }
        handOver.onAnswer(now.header().canHandOver(), !now.slaves().isEmpty());
        slaves.ifPresent(it -> resignIfDue(now, it));
    }

    /** Only the answer to a heartbeat renews the lease. Others are given also while an election runs. */
    private void leadWithoutLease(ControllerAnswer now) throws IOException {
        if (now.master().masterEpoch() != leadingEpoch()) {
            wake();
            lead(now, clock.nanoTime());
        } else if (!hasLease(leadingEpoch())) { // alone, it confirms nothing without one
            dueNanos = clock.nanoTime() + LEASE_RETRY.toNanos();
        }
        Optional<Slaves> slaves = broker.slaves(leadingEpoch());
        if (slaves.isPresent()) {
            negotiation.update(slaves.get(), now, false);
        }
    }

    private void lead(ControllerAnswer now, long leaseEndNanos) {
        MasterHeader elected = now.master();
        int epoch = elected.masterEpoch();
        Assignment before = assignment;
        assignment = new Leading(epoch, leaseEndNanos);
        if (before instanceof Leading it && it.epoch() == epoch) {
            return;
        }
        handOver.onElected(before instanceof Assignment.None);
        stop.staysInRoutesFor(Duration.ZERO); // without a successor, a stop waits for nobody
        negotiation.inherit();
        // The winner of an unclean election may have crashed before it noted where its queues end.
        // If the logs have chosen it, it is still alone in the in-sync set.
        boolean isClean =
                elected.reason().isClean()
                        && (broker.epoch() == epoch - 1 || !now.slaves().isEmpty())
                        && broker.epochOfLastRecord() >= elected.forcedEpoch();
        broker.lead(
                new Leadership(
                        epoch,
                        elected.reason(),
                        isClean,
                        now.slaves(),
                        () -> hasLease(epoch),
                        negotiation::hasUncleanRival,
                        this::wake));
    }

    private void resignIfDue(ControllerAnswer now, Slaves slaves) {
        if (stop.hasBegun()) {
            Set<Long> successors = now.slaves();
            successors.removeAll(now.header().absent());
            successors.removeAll(slaves.eligible());
            if (!successors.isEmpty()) {
                resign("this broker stops");
            } else if (!stop.isRecovering()) {
                stop.endHandOver();
            }
        } else if (now.header().mustYield()) {
            resign(
                    now.header().sick().contains(id)
                            ? "this node is too slow for the others"
                            : broker.room().isShort()
                                    ? "this disk is short of space"
                                    : "an operator has named another master");
        } else if (!now.header().canReturn()) {
            leadReturn.interrupt();
        } else if (leadReturn.tryBegin(
                now.master().reason() == ElectionReason.FIRST, broker.hasClients())) {
            resign("the preferred master is in sync");
        }
    }

    private void resign(String why) {
        log.info("handing over the lead broker={} why={}", identity.brokerName(), why);
        movesAsPlanned = true;
        broker.slaves(leadingEpoch()).ifPresent(it -> it.expectLeaving(Resignation.PATIENCE));
        resignation.begin(leadingEpoch());
        wake();
    }

    /** Logs must stand still while they are compared, so no master goes on. */
    private boolean mustWait() throws IOException {
        Optional<Undecided> undecided = testimony.give(id);
        if (undecided.isPresent()) {
            giveUpRole();
            waitFor(identity.brokerName() + ' ' + undecided.get().text());
        }
        return undecided.isPresent();
    }

    private ControllerAnswer elect() throws IOException {
        controller.call(
                RequestCode.CONTROLLER_ELECT_MASTER,
                new ElectMasterRequestHeader(
                        identity.clusterName(), identity.brokerName(), id, false),
                NO_BODY);
        var group = new GetReplicaInfoRequestHeader(identity.brokerName());
        return ControllerAnswer.read(
                        controller.call(RequestCode.CONTROLLER_GET_REPLICA_INFO, group, NO_BODY))
                .orElseThrow(() -> new IOException("no master is elected"));
    }

    /** A controller that has lost its data may have begun again with other brokers. */
    private void requireOurs(ControllerAnswer now) throws IOException {
        MasterHeader named = now.master();
        if (named.masterBrokerId() == id && !named.masterAddress().equals(identity.address())) {
            throw new IOException(
                    "broker '" + named.masterAddress() + "' has the id '" + id + "' of this one");
        }
        // The logs will have their say, and a slave keeps what its master lacks.
        boolean isSlave = named.masterBrokerId() != id;
        boolean mayFollow = isSlave && (isOnNode || now.header().hearsDisputes());
        if (named.masterEpoch() < broker.epoch() && !mayFollow) {
            if (!isSlave) { // the controllers have forgotten the elections that replaced it
                disputedEpoch.set(named.masterEpoch());
            }
            throw new IOException(
                    "its master has epoch '"
                            + named.masterEpoch()
                            + "', but this broker's log has reached '"
                            + broker.epoch()
                            + "': choose a master with electMaster");
        }
    }

    /** Whether the controller can't have elected another master yet. Hot. */
    private boolean hasLease(int epoch) {
        // A controller elects as soon as the connection ends.
        return !isClosing
                && assignment instanceof Leading it
                && it.epoch() == epoch
                && it.leaseEndNanos() - clock.nanoTime() > 0;
    }

    /** The controllers have these addresses now. Any thread. */
    public void useControllers(List<String> addresses) {
        controller.use(addresses);
    }

    /** Sets whether the lead returns to this broker. Any thread. */
    public void prefer(boolean prefers) {
        isPreferred = prefers;
    }

    @Override
    public void close() {
        isClosing = true;
        client.close();
        thread.close();
    }
}
