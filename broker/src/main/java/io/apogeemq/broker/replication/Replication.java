package io.apogeemq.broker.replication;

import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.Slaves;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.member.Marks;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.state.LogEnds;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.replica.RecordMark;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of a master: admits them, sends them the log, and knows how far they are.
 *
 * <p>Threads: owns {@code ha-accept} and up to two threads for each replica.
 */
public final class Replication implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replication.class);

    private static final String TASK = "ha-accept";

    private static final int MAX_CONNECTIONS = 32;
    private static final Duration ACCEPT_RETRY = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(100);

    private static final long MASTER_ID = 0;
    private static final long MAX_VERIFIED_BYTES = 16 << 20;

    /** In the answer to ATTACH_REPLICA: the replica must keep what follows the shared record. */
    static final String HAS_LOST_FIELD = "hasLost";

    /** In the same answer, if the logs differ: the end of the last record that an elected master has confirmed. */
    static final String CONFIRMED_END_FIELD = "confirmedEnd";

    private final BrokerIdentity identity;
    private final MessageStore store;
    private final Machine machine;
    private final int epoch;
    private final boolean isSynchronous;
    private final Optional<LogEnds> ends; // of a configured master
    private final Optional<LogEpochs> epochs;
    private final Tickets tickets;
    private final ReplicaGate gate;
    private final InSyncSet inSync;
    private final Site site;
    private final Standbys standbys;
    private final Supplier<List<String>> slaves;
    private final Set<ReplicaConnection> connections = new CopyOnWriteArraySet<>();
    private final Loop acceptor;
    private final PeerDeadlines deadlines;
    private final Runnable expireNow;
    private final ConfirmedNote confirmedNote;
    private volatile boolean isQuiet; // no check is planned for a log that grows
    private long checkedEnd; // of the log; confined to the scheduler
    private boolean isBusy; // at the last check; confined to the scheduler
    private volatile Link.Port server; // null until started
    private LongConsumer onEqualLog = logEnd -> {}; // set before the ports open

    /** @param slaves addresses of the registered ones; may wait for the network */
    public Replication(
            FeatureHost host,
            ReplicationConfig config,
            Leadership leadership,
            Site site,
            Optional<LogEpochs> epochs,
            Supplier<List<String>> slaves) {
        this.gate = new ReplicaGate(host.guard(), host.machine().watch().refusals());
        this.identity = host.identity();
        this.store = host.store();
        this.slaves = slaves;
        this.machine = host.machine();
        this.epoch = leadership.epoch();
        this.epochs = epochs;
        this.isSynchronous = config.isSynchronous();
        this.ends =
                epochs.isPresent()
                        ? Optional.empty()
                        : host.onMaster(() -> new LogEnds(store.smallFiles(), host.configDir()));
        this.tickets = new Tickets(epochs.isPresent());
        this.inSync =
                new InSyncSet(
                        config,
                        host.live()::minCopies,
                        leadership,
                        store,
                        address -> machine.isRefused(address, PROBE_TIMEOUT),
                        machine.clock());
        this.site = site;
        this.confirmedNote =
                new ConfirmedNote(
                        store.replicaLog().knownConfirmed(), host.replication(), machine.clock());
        this.standbys = new Standbys(site, leadership, store, machine.clock());
        this.acceptor = host.loop(TASK, this::accept, "slaves can no longer connect");
        this.deadlines = new PeerDeadlines(machine.clock(), this::expire);
        this.expireNow = host.whenDue("replica-expiry", this::check);
    }

    /** Takes settings that have changed at run time, in the same role. */
    public void change(ReplicationConfig config) {
        inSync.change(config);
    }

    /** Sets who is told the end of a replica's log, when it attaches and all of that log is here. */
    public void onEqualLog(LongConsumer listener) {
        onEqualLog = listener;
    }

    /** Whether a replica is in sync. */
    public boolean hasReplicas() {
        return inSync.size() > 0;
    }

    /** The slaves, if this is the master of an epoch. */
    public Optional<Slaves> slaves(int ofEpoch) {
        return ofEpoch == epoch && server != null ? Optional.of(inSync) : Optional.empty();
    }

    /** Of this master; 0 without a controller. */
    public int epoch() {
        return epoch;
    }

    /** The ids of the slaves that might be elected. */
    public Set<Long> awaited() {
        return inSync.held();
    }

    public Standbys standbys() {
        return standbys;
    }

    /** For acknowledgements. */
    public Replicas replicas() {
        return inSync;
    }

    /** Listens for replicas. */
    public void start(String bindAddress) {
        if (isSynchronous) {
            store.replicaLog().knownConfirmed().create();
        }
        inSync.open();
        try {
            server = machine.listen(bindAddress, identity.haPort());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "can't listen for slaves on '"
                            + bindAddress
                            + ':'
                            + identity.haPort()
                            + "', choose another haListenPort: "
                            + e.getMessage(),
                    e);
        }
        store.retention().keepForReplicas(this::oldestNeeded);
        acceptor.start();
        expireNow.run();
    }

    private long oldestNeeded() {
        // With the last record of each, by which the logs are compared if it connects again.
        return inSync.replicas().stream()
                .mapToLong(it -> it.end() - 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private long accept() {
        store.failingTasks().succeeded(TASK); // waiting for the next replica is no failure
        try {
            Link link = server.accept();
            if (connections.size()
                    >= MAX_CONNECTIONS) { // silent strangers must not keep slaves out
                connections.stream()
                        .filter(ReplicaConnection::isStranger)
                        .findFirst()
                        .ifPresent(oldest -> oldest.end("a newer connection needs its place"));
            }
            if (connections.size() >= MAX_CONNECTIONS) {
                log.warn(
                        "too many replication connections, closing the new one address={}",
                        link.peer());
                link.close();
            } else {
                connect(link);
            }
            return 0;
        } catch (ClosedChannelException e) {
            return Loop.UNTIL_WOKEN;
        } catch (IOException e) { // of one connection, or out of file descriptors
            log.warn("a replica could not connect", e);
            store.failingTasks().failed(TASK, e);
            return ACCEPT_RETRY.toNanos();
        }
    }

    private void connect(Link link) {
        ReplicaConnection connection =
                new ReplicaConnection(
                        link, store, tickets, gate, inSync, slaves, machine, connections::remove);
        connections.add(connection);
        connection.start();
        expireNow.run();
    }

    /** The log has grown. Hot: called once per read of a connection. */
    public void wake() {
        for (ReplicaConnection connection : connections) {
            connection.wake();
        }
        if (isQuiet) {
            isQuiet = false;
            expireNow.run();
        }
    }

    /** Drops replicas that are silent or too far behind. Returns the nanoseconds until one can be silent. */
    private long expire() {
        long wait = Long.MAX_VALUE;
        for (ReplicaConnection connection : connections) {
            wait = Math.min(wait, connection.expire());
        }
        // After a pause, a replica's last report is old. It gets one interval for the new records.
        if (isBusy) {
            inSync.expire();
        }
        return wait;
    }

    /** Returns the nanoseconds until the next check. */
    private long check() {
        long wait = deadlines.getAsLong();
        if (epoch > 0) {
            inSync.checkSpeed();
        }
        isBusy = (epoch > 0 || !connections.isEmpty()) && !becomesQuiet();
        if (epoch > 0 && !store.hasUnconfirmedTail()) { // an elected master acknowledges alone, too
            // Locks and offsets without a second copy must not keep it from following a better log.
            long copied =
                    Math.max(inSync.copiedEnd(), epochs.map(LogEpochs::followedEnd).orElse(0L));
            confirmedNote.keep(Math.min(store.confirmed().value(), copied));
        } else if (epochs.isPresent()) {
            confirmedNote.keep(0);
        }
        return isBusy ? Math.min(wait, SlowSlaves.CHECK_INTERVAL.toNanos()) : wait;
    }

    /** Whether only silence can change anything until the log grows. */
    private boolean becomesQuiet() {
        isQuiet = true; // first, so that a write either shows in the end or sees this
        long end = store.offsets().max();
        boolean isSettled =
                end == checkedEnd
                        && store.confirmed().value() >= end
                        && inSync.replicas().stream().allMatch(it -> it.end() >= end);
        checkedEnd = end;
        if (!isSettled) {
            isQuiet = false;
        }
        return isSettled;
    }

    /**
     * Handles ATTACH_REPLICA (30005) and ATTACH_STANDBY (30300): compares the newest records of a replica with this log. If
     * the newest of all is here, the replica may follow from its end on. Otherwise it learns which
     * one is, and asks again.
     */
    public void attach(RemotingCommand request, Reply reply) {
        AttachReplicaRequestHeader header = request.fields().as(AttachReplicaRequestHeader.class);
        boolean isStandby = request.code() == RequestCode.ATTACH_STANDBY;
        GroupMembers.requireSameName(identity, header.clusterName(), header.brokerName());
        if (isStandby) {
            standbys.admit(request.fields().requireString(Standbys.SITE_FIELD));
        } else {
            requireMember(header);
        }
        ReplicaLog mine = store.replicaLog();
        List<RecordMark> marks = Marks.read(request.body().nioBuffer());
        if (site.isStandby() && !marks.isEmpty() && store.offsets().max() == mine.firstOffset()) {
            // The slave would take this for a foreign log, and then no longer start over by itself.
            throw RequestRefused.unavailable(
                    "this standby has copied nothing from the active site yet");
        }
        int shared = 0;
        while (shared < marks.size() && !mine.has(marks.get(shared))) {
            shared++;
        }
        boolean isEqual =
                marks.isEmpty()
                        ? mine.hasNoRecordBelow(header.logEnd())
                        : mine.continues(marks.get(0), header.logEnd());
        long ticket =
                isEqual && header.isAtEnd()
                        ? tickets.issue(
                                new Tickets.Attached(
                                        isStandby ? Standbys.ID : header.brokerId(),
                                        header.brokerAddr(),
                                        header.logEnd(),
                                        Optional.of(standbys).filter(it -> isStandby)))
                        : AttachReplicaResponseHeader.NO_TICKET;
        if (ticket != AttachReplicaResponseHeader.NO_TICKET) {
            new SharedLogMarker(identity, store).set();
            onEqualLog.accept(header.logEnd());
            if (isStandby) {
                standbys.remember(request.fields(), header.brokerAddr());
            }
        }
        var answer =
                new AttachReplicaResponseHeader(
                        shared < marks.size() ? shared : AttachReplicaResponseHeader.NONE,
                        mine.firstOffset(),
                        store.offsets().max(),
                        mine.fileBytes(),
                        identity.haAddress(),
                        ticket,
                        isSynchronous,
                        true);
        long sharedEnd = shared < marks.size() ? marks.get(shared).endOffset() : 0;
        boolean differs = ticket == AttachReplicaResponseHeader.NO_TICKET;
        boolean hasLost =
                differs && hasLost(Math.max(sharedEnd, mine.firstOffset()), header.logEnd());
        boolean mayDiscard = differs && site.maySlavesDiscard(sharedEnd, epochs.isPresent());
        OptionalLong cut = new RecentCut(store).find();
        reply.succeed(
                out -> {
                    answer.write(out);
                    out.put(HAS_LOST_FIELD, hasLost);
                    cut.ifPresent(it -> out.put(RecentCut.NAME, it));
                    epochs.ifPresent(it -> out.put(LogEpochs.COLD_START, it.coldStart()));
                    if (differs && epoch > 0) {
                        out.put(
                                CONFIRMED_END_FIELD,
                                mine.endOfRecordsBelow(mine.knownConfirmed().offset()));
                    }
                    if (mayDiscard) {
                        out.put(Standbys.DISCARD_FIELD, true);
                    }
                },
                epochs.map(it -> it.describe(identity, store.offsets().max()).toJson())
                        .orElse(new byte[0]));
    }

    /**
     * Whether a replica's tail may be the last copy of a part of this log. The replica's confirmed offset can't tell:
     * that one lags, and a power cut sets it back. A term that begins just where the logs part may have written that tail.
     */
    private boolean hasLost(long from, long replicaEnd) {
        long to = Math.min(replicaEnd, store.offsets().max());
        if (epochs.isPresent()) {
            return isDamaged(
                    from,
                    epochs.get().all().stream()
                            .mapToLong(it -> it.startOffset())
                            .filter(it -> it > from)
                            .reduce(to, Math::min));
        }
        if (ends.isEmpty()) {
            // A standby passes on only what the active site has confirmed.
            return site.isStandby() && (!isSynchronous || isDamaged(from, to));
        }
        LogEnds.Start start =
                ends.get().firstFrom(from).orElse(new LogEnds.Start(to, LogEnds.Cause.RESTART));
        // A synchronous slave that has led in between may have a tail that was never confirmed.
        return start.cause() == LogEnds.Cause.LOSS
                || (start.cause() == LogEnds.Cause.RESTART && !isSynchronous)
                || isDamaged(from, start.logEnd() > from ? Math.min(to, start.logEnd()) : to);
    }

    private boolean isDamaged(long from, long end) {
        long to = Math.min(end, from + MAX_VERIFIED_BYTES);
        try {
            return from < to && store.repairs().hasDamage(from, to);
        } catch (IOException e) {
            return true; // what can't be read is damaged
        }
    }

    private void requireMember(AttachReplicaRequestHeader header) {
        if (identity.brokerId() != MASTER_ID && header.brokerId() != MASTER_ID) {
            throw new RequestRefused( // a slave would cut its log to the end of this one
                    ResponseCode.SYSTEM_ERROR, Remarks.SLAVE_TOO);
        }
        if (header.masterEpoch() != epoch) { // the log of another term would cut the wrong records
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "this broker is the master of epoch '"
                            + epoch
                            + "', not '"
                            + header.masterEpoch()
                            + "' (0: without a controller)");
        }
    }

    HaStatus status() {
        return inSync.status();
    }

    @Override
    public void close() {
        if (server != null) {
            try {
                server.close();
            } catch (IOException e) {
                log.warn("the replication port can't be closed", e);
            }
        }
        acceptor.close();
        inSync.close();
        standbys.connected().close();
        connections.forEach(ReplicaConnection::close);
        if (epoch > 0) {
            epochs.ifPresent(it -> it.end(inSync.copiedEnd()));
        }
    }
}
