package io.apogeemq.broker;

import io.apogeemq.broker.admin.BrokerAdmin;
import io.apogeemq.broker.admin.ClientRelay;
import io.apogeemq.broker.admin.ConnectionAdmin;
import io.apogeemq.broker.admin.GroupAdmin;
import io.apogeemq.broker.admin.ProgressAdmin;
import io.apogeemq.broker.admin.RetentionAdmin;
import io.apogeemq.broker.admin.RoleChange;
import io.apogeemq.broker.admin.RuntimeTable;
import io.apogeemq.broker.admin.StatsAdmin;
import io.apogeemq.broker.admin.StoreAdmin;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.EpochProcessor;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.group.ConsumerListProcessor;
import io.apogeemq.broker.group.HeartbeatProcessor;
import io.apogeemq.broker.group.LockKeeper;
import io.apogeemq.broker.group.QueueLockProcessor;
import io.apogeemq.broker.group.ServerRebalance;
import io.apogeemq.broker.group.TopicRoutes;
import io.apogeemq.broker.group.UnusedGroups;
import io.apogeemq.broker.offset.ClientOffsets;
import io.apogeemq.broker.offset.LogTruncation;
import io.apogeemq.broker.offset.OffsetProcessor;
import io.apogeemq.broker.offset.OffsetReset;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.broker.pull.PullProcessor;
import io.apogeemq.broker.query.QueryMessageProcessor;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.registration.NamesrvRegistration;
import io.apogeemq.broker.replication.GroupMembers;
import io.apogeemq.broker.replication.HaStatusProcessor;
import io.apogeemq.broker.replication.Replication;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.topic.TopicProcessor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.InFlightLimits;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a broker that live as long as its role: tables, processors, and what listens to
 * clients. Built in order over an open store, and closed in reverse. A slave passes its tables and
 * connections on to the next term, so that consumers stay members of their groups.
 *
 * <p>Threads: built, started and closed by one thread. Owns the threads {@code scheduler}, {@code
 * admin-n} and {@code cold-read-n}; the io threads belong to the caller.
 */
final class BrokerTerm implements ArrivalListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);

    private static final int ADMIN_THREADS = 4;
    private static final int COLD_READ_THREADS = 4;
    private static final int QUEUED_WORK = 1024;
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANING_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration REPLICATION_INTERVAL = Duration.ofMillis(100);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    /** The running parts, closed from the top. */
    private final Deque<Step> steps = new ArrayDeque<>();

    private final BrokerConfig config;
    private final Clock clock;
    private final ScheduledExecutorService scheduler;
    private final Workers admin;
    private final LongPollTable longPolls;
    private final MessageStore store;
    private final BrokerTables tables;
    private final LogTruncation truncation;
    private final Optional<Election> election;
    private final Replication replication;
    private final Optional<MasterParts> master;
    private final Optional<SlaveParts> slave;
    private final RoleChange roleChange;
    private final ProcessorTable requests;
    private final Server server;
    private final boolean inheritsServer;
    private final NamesrvRegistration registration;
    private final GroupMembers members;
    private final PullProcessor pulls;
    private volatile int registeredPermission; // written by: admin

    private record Step(String name, AutoCloseable part) {}

    /**
     * Opens the tables without serving yet.
     *
     * @param store open, but without new messages until {@link #start}
     * @param leadership by what right a master is the master
     * @param election if a controller elects the master
     * @param storeChanges for a replica whose log differs from its master's
     * @param roles takes a role that an operator sets
     * @param before a slave's term over the same store, after its {@link #leave}
     */
    BrokerTerm(
            BrokerConfig config,
            MessageStore store,
            Leadership leadership,
            Optional<Election> election,
            StoreChanges storeChanges,
            RoleChange.Broker roles,
            Optional<BrokerTerm> before,
            Machine machine) {
        this.config = config;
        this.store = store;
        this.election = election;
        this.clock = machine.clock();
        boolean done = false;
        try {
            scheduler = machine.scheduler("scheduler");
            steps.push(new Step("scheduler", scheduler::shutdownNow));
            admin = opened("admin", machine.workers("admin", ADMIN_THREADS, QUEUED_WORK));
            Workers coldRead =
                    opened(
                            "cold reads",
                            machine.workers("cold-read", COLD_READ_THREADS, QUEUED_WORK));
            longPolls = new LongPollTable(config.pull());
            tables =
                    before.map(it -> it.tables)
                            .orElseGet(() -> BrokerTables.open(config, store, clock));
            truncation = tables.takeRole(config, leadership, store, clock);
            steps.push(new Step("consume offsets", tables::write));
            Caller client = opened("client", machine.client());
            registration =
                    new NamesrvRegistration(
                            config.identity(),
                            config.registration(),
                            tables.topics(),
                            tables.live(),
                            tables.startMillis(),
                            machine,
                            scheduler);
            if (leadership.isElected()) {
                tables.topics().renewVersion(leadership.epoch());
            }
            members =
                    new GroupMembers(
                            config.identity(), config.registration().nameServers(), client, clock);
            replication =
                    opened(
                            "replication",
                            new Replication(
                                    config.identity(),
                                    config.replication(),
                                    leadership,
                                    election.map(Election::epochs),
                                    store,
                                    members::slaves,
                                    machine));
            master =
                    config.isMaster()
                            ? Optional.of(
                                    opened(
                                            "deliveries",
                                            new MasterParts(
                                                    config,
                                                    tables,
                                                    store,
                                                    replication,
                                                    admin,
                                                    coldRead,
                                                    scheduler,
                                                    machine)))
                            : Optional.empty();
            slave =
                    config.isMaster()
                            ? Optional.empty()
                            : Optional.of(
                                    opened(
                                            "following",
                                            new SlaveParts(
                                                    config,
                                                    tables,
                                                    store,
                                                    client,
                                                    members,
                                                    election,
                                                    storeChanges,
                                                    machine)));
            roleChange =
                    new RoleChange(
                            tables.live(), () -> slave.flatMap(SlaveParts::master), roles, machine);
            pulls = pulls(coldRead);
            requests = requests(processors(client));
            inheritsServer = before.isPresent();
            server =
                    opened(
                            "server",
                            before.map(it -> it.server).orElseGet(() -> newServer(machine)));
            steps.push(new Step("registration", registration));
            done = true;
        } finally {
            if (!done) {
                close();
            }
        }
    }

    @Override
    public void onArrival(
            String topic, int queueId, long queueOffset, long tagsCode, long storeTimestamp) {
        longPolls.onArrival(topic, queueId, queueOffset, tagsCode, storeTimestamp);
        if (master.isPresent()) {
            master.get().onArrival(topic, queueId);
        }
    }

    private <T extends AutoCloseable> T opened(String name, T part) {
        steps.push(new Step(name, part));
        return part;
    }

    private PullProcessor pulls(Workers coldRead) {
        return new PullProcessor(
                config.pull(),
                config.identity(),
                store,
                tables.live(),
                new PullProcessor.Tables(
                        tables.topics(),
                        tables.groups(),
                        tables.consumers(),
                        tables.offsets(),
                        truncation,
                        tables.filters(),
                        tables.stats()),
                longPolls,
                coldRead,
                this::slavesRead);
    }

    private BrokerRequests.Processors processors(Caller routeClient) {
        return new BrokerRequests.Processors(
                pulls,
                new HeartbeatProcessor(
                        tables.consumers(),
                        tables.producers(),
                        tables.groups(),
                        tables.topics(),
                        tables.filters(),
                        admin),
                new ConsumerListProcessor(tables.consumers(), tables.filters()),
                new QueueLockProcessor(
                        tables.locks(),
                        lockKeeper(),
                        tables.topics(),
                        config.identity().brokerName()),
                new OffsetProcessor(
                        new ClientOffsets(tables.offsets(), truncation, tables.consumers()),
                        truncation,
                        tables.groups(),
                        tables.topics(),
                        store,
                        admin,
                        clock),
                new TopicProcessor(
                        tables.topics(),
                        tables.systemTopics(),
                        store,
                        tables.stats(),
                        config.identity().brokerName(),
                        () -> registration.changesRegistered()),
                new ServerRebalance(
                        tables.consumers(),
                        TopicRoutes.ofNameServers(registration::nameServers, routeClient)),
                replication,
                store::hasUnconfirmedTail,
                () -> election.ifPresent(it -> it.onNotice().run()),
                administration());
    }

    private LockKeeper lockKeeper() {
        return master.map(MasterParts::lockKeeper)
                .orElse(
                        config.failover().isPresent()
                                ? LockKeeper.ELECTED_SLAVE
                                : LockKeeper.IN_MEMORY);
    }

    /** Whether there are slaves that may serve consumers of old messages. */
    private boolean slavesRead() {
        return tables.live().values().bool(ReplicationKeys.SLAVE_READ_ENABLE)
                && (master.isEmpty() || replication.hasReplicas());
    }

    private BrokerRequests.Administration administration() {
        HaStatusProcessor haStatus =
                new HaStatusProcessor(replication, slave.map(SlaveParts::follower));
        return new BrokerRequests.Administration(
                new BrokerAdmin(
                        tables.live(),
                        new RuntimeTable(
                                store,
                                tables.stats(),
                                master.map(MasterParts::timers),
                                haStatus::rows,
                                clock),
                        roleChange),
                new GroupAdmin(
                        tables.groups(), tables.offsets(), tables.offsetFile(), tables.stats()),
                new ConnectionAdmin(tables.consumers(), tables.producers()),
                new ProgressAdmin(
                        tables.consumers(),
                        tables.offsets(),
                        tables.topics(),
                        store,
                        tables.stats(),
                        config.identity()),
                new OffsetReset(
                        tables.offsets(),
                        tables.offsetFile(),
                        tables.groups(),
                        tables.topics(),
                        store,
                        config.identity().brokerName(),
                        tables.consumers(),
                        longPolls::wakeGroup),
                new ClientRelay(
                        tables.consumers(),
                        tables.groups(),
                        tables.topics(),
                        store,
                        config.identity()),
                new StatsAdmin(tables.stats()),
                new StoreAdmin(store),
                new RetentionAdmin(store.retention()),
                new ViewMessageProcessor(store),
                new QueryMessageProcessor(store),
                haStatus,
                new EpochProcessor(config.identity(), store, election.map(Election::epochs)));
    }

    private ProcessorTable requests(BrokerRequests.Processors processors) {
        return master.isPresent()
                ? BrokerRequests.ofMaster(
                        processors, master.get().processors(), admin, store::publish)
                : BrokerRequests.ofSlave(processors, slave.orElseThrow().processors(), admin);
    }

    private Server newServer(Machine machine) {
        int port = config.identity().port();
        return machine.server(
                new ServerConfig(
                        config.bindAddress(),
                        List.of(port, port - 2),
                        ConnectionLimit.ofThisProcess(),
                        InFlightLimits.DEFAULT,
                        ConnectionOptions.DEFAULT),
                requests,
                new Connections());
    }

    /** Cleans up when a connection closes: its pulls, clients and locks. */
    private final class Connections implements ConnectionListener {
        @Override
        public void onOpen(Connection connection) {}

        @Override
        public void onClose(Connection connection) {
            longPolls.connectionClosed(connection);
            tables.connectionClosed(connection);
        }
    }

    /**
     * Starts serving, and begins to register at the name servers. Waits for none of them: a dead one
     * must not delay a new master.
     */
    void start() {
        tables.topics().addListener(longPolls);
        registeredPermission = tables.live().brokerPermission();
        tables.live().onChange(this::onSettingsChange);
        store.onWritten(replication::wake);
        replication.start(config.bindAddress());
        master.ifPresent(MasterParts::start);
        if (inheritsServer) {
            server.serve(requests, new Connections());
        } else {
            server.start();
        }
        slave.ifPresent(SlaveParts::start);
        every(REPLICATION_INTERVAL, task("replica-expiry", this::expireReplication));
        every(EXPIRY_INTERVAL, task("client-expiry", tables::expire));
        every(EXPIRY_INTERVAL, task("truncation-expiry", truncation::expire));
        every(SAMPLE_INTERVAL, task("statistics", tables.stats()::sample));
        every(
                config.values().duration(BrokerConfigKeys.FLUSH_CONSUMER_OFFSET_INTERVAL),
                () -> admin.execute(task("groups", tables::write)));
        UnusedGroups unused =
                new UnusedGroups(
                        tables.groups(),
                        tables.consumers(),
                        tables.topics(),
                        tables.stats(),
                        store::hasQueue);
        every(CLEANING_INTERVAL, () -> admin.execute(task("unused-groups", unused::clean)));

        store.failingTasks().watch("consume-offsets", tables.offsetFile()::trouble);
        store.failingTasks().watch("registration", registration::trouble);
        registration.start();
    }

    /** Returns when the name servers that respond know the broker, after three seconds at most. */
    void awaitRegistered() {
        registration.awaitRegistered();
    }

    private void every(Duration interval, Runnable work) {
        scheduler.scheduleWithFixedDelay(
                () -> runLogged(work),
                interval.toMillis(),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** The same work, listed under this name while it fails. */
    private Runnable task(String name, Runnable work) {
        return () -> {
            try {
                work.run();
                store.failingTasks().succeeded(name);
            } catch (RuntimeException | Error e) {
                store.failingTasks().failed(name, e);
                throw e;
            }
        };
    }

    private static void runLogged(Runnable work) {
        try {
            work.run();
        } catch (RejectedExecutionException e) {
            log.debug("skipping periodic work, the executor is busy or closed");
        } catch (Throwable t) { // the boundary of the scheduler, which never runs again what throws
            log.error("periodic work failed", t);
        }
    }

    private void expireReplication() {
        replication.expire();
        slave.ifPresent(parts -> parts.follower().closeIfSilent());
    }

    private void onSettingsChange() {
        BrokerConfig current = config.with(settings());
        pulls.change(current.pull());
        replication.change(current.replication());
        members.change(current.identity(), current.registration().nameServers());
        store.retention().change(RetentionKeys.read(current.values()));

        registration.change(current.identity(), current.registration());
        if (registeredPermission != tables.live().brokerPermission()) {
            tables.topics().renewVersion();
            registration.registerAll();
            registeredPermission = tables.live().brokerPermission();
        }
    }

    /** The brokers that follow this one. */
    Replication replication() {
        return replication;
    }

    /** The settings, with the changes that were made at run time. */
    ConfigValues settings() {
        return tables.live().values();
    }

    /** The master has changed, if this is another one: a slave follows nobody else any more. */
    void follow(Master current) {
        slave.ifPresent(parts -> parts.follower().followOnly(current));
    }

    /** Number of pulls that wait for a message. */
    int parkedPulls() {
        return longPolls.parked();
    }

    /** Number of name servers that know this broker. */
    int registeredCount() {
        return registration.registeredCount();
    }

    /** Closes all parts of a slave but the server. */
    void leave() {
        List<Step> kept = steps.stream().filter(step -> step.part() == server).toList();
        steps.removeAll(kept);
        close();
        steps.addAll(kept);
    }

    /** Unregisters, completes requests in flight, and closes all parts in reverse order. */
    @Override
    public void close() {
        if (server != null && !steps.isEmpty()) {
            longPolls.close();
        }
        while (!steps.isEmpty()) {
            Step step = steps.pop();
            long begin = clock.nanoTime();
            try {
                if (step.part() == server) {
                    server.drain(DRAIN_TIMEOUT);
                }
                step.part().close();
            } catch (Exception e) { // close the other parts anyway
                log.error("closing failed part={}", step.name(), e);
            }
            long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begin);
            log.info("closed part={} millis={}", step.name(), millis);
        }
    }
}
