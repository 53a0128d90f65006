package io.apogeemq.broker.feature;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the features of a broker in one role: lends them the store and threads, and takes their
 * declarations. Requests go straight to the declared handlers, not through this class.
 *
 * <p>Threads: one declares, starts and closes; any reads. Owns the threads {@code scheduler}, {@code
 * admin-n}, {@code replication-n} and {@code cold-read-n}.
 */
public final class FeatureHost implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FeatureHost.class);

    private static final int ADMIN_THREADS = 4;
    private static final int COLD_READ_THREADS = 4;

    /** More than there are followers, so that none waits while the others fetch tables. */
    private static final int REPLICATION_THREADS = 8;

    /** As many as the memory budget lets in. */
    private static final int QUEUED_WORK = 4096;

    private final BrokerIdentity identity;
    private final boolean isMaster;
    private final boolean isStandby;
    private final LiveConfig live;
    private final MessageStore store;
    private final Path configDir;
    private final Supplier<List<String>> nameServers;
    private final boolean hasPredecessor;
    private final Map<Lasting<?>, Object> lasting = new HashMap<>();
    private final Machine machine;
    private final ScheduledExecutorService scheduler;
    private final Workers admin;
    private final Workers replication;
    private final Workers coldRead;
    private final Caller client;

    private final Lifecycle lifecycle;
    private final Guard guard;
    private final ProcessorTable.GuardedBuilder requests;
    private final List<Consumer<Connection>> disconnects = new ArrayList<>();
    private final PeriodicTasks periodic;
    private final Optional<DispatchBarrier> barrier;
    private boolean hasPorts;
    private BiFunction<Integer, RequestProcessor, RequestProcessor> wrapper =
            (code, handler) -> handler;
    private volatile boolean isClosed;

    /**
     * @param store open, but without new messages until {@link #start}
     * @param isStandby a master that copies another site runs the features of a slave
     * @param before of a slave over the same store, which is closed
     */
    public FeatureHost(
            BrokerIdentity identity,
            LiveConfig live,
            MessageStore store,
            Path configDir,
            Supplier<List<String>> nameServers,
            boolean isStandby,
            Optional<FeatureHost> before,
            Machine machine) {
        this.identity = identity;
        this.isMaster =
                !isStandby
                        && ReplicationKeys.role(live.values()) != BrokerConfigKeys.BrokerRole.SLAVE;
        this.isStandby = isStandby;
        this.live = live;
        this.store = store;
        this.configDir = configDir;
        this.nameServers = nameServers;
        this.hasPredecessor = before.isPresent();
        before.ifPresent(it -> lasting.putAll(it.lasting));
        this.machine = machine;
        this.lifecycle = new Lifecycle(machine.clock());
        this.scheduler = machine.scheduler("scheduler");
        this.admin = machine.workers("admin", ADMIN_THREADS, QUEUED_WORK);
        this.replication = machine.workers("replication", REPLICATION_THREADS, QUEUED_WORK);
        this.coldRead =
                new ColdReadQueue(
                        machine.workers("cold-read", COLD_READ_THREADS, Integer.MAX_VALUE));
        this.periodic = new PeriodicTasks(scheduler, admin, store.failingTasks());
        this.barrier =
                machine.readsAwaitDispatch()
                        ? onMaster(() -> new DispatchBarrier(store))
                        : Optional.empty();
        this.client = machine.client();
        this.guard =
                machine.guard(
                        AccessConfig.of(live.values()),
                        live::isAccessLogOnly,
                        identity.brokerName() + "@" + identity.address(),
                        identity.clusterName());
        this.requests =
                ProcessorTable.guardedBy(guard).limitingParsing(RequestCode::carriesMessages);
        onStop("audit log", guard);
        onStop("scheduler", scheduler::shutdownNow);
        onStop("admin", admin);
        onStop("requests of members", replication);
        onStop("cold reads", coldRead);
        onStop("client", client);
    }

    // ---- what features use

    /** As at the beginning of this role. */
    public BrokerIdentity identity() {
        return identity;
    }

    public boolean isMaster() {
        return isMaster;
    }

    /** Whether this is the master of a site that copies another one. */
    public boolean isStandby() {
        return isStandby;
    }

    public LiveConfig live() {
        return live;
    }

    public MessageStore store() {
        return store;
    }

    /** Where the files of tables are. */
    public Path configDir() {
        return configDir;
    }

    /** Their addresses at this moment. */
    public List<String> nameServers() {
        return nameServers.get();
    }

    /** Whether this role follows a slave in place, and gets its {@link Lasting} parts. */
    public boolean hasPredecessor() {
        return hasPredecessor;
    }

    Map<Lasting<?>, Object> lasting() {
        return lasting;
    }

    public Machine machine() {
        return machine;
    }

    public Clock clock() {
        return machine.clock();
    }

    /** A single thread, for short tasks. */
    public ScheduledExecutorService scheduler() {
        return scheduler;
    }

    /** For work that may wait for the disk. */
    public Workers admin() {
        return admin;
    }

    /** The same for work that a change of the master waits for. Tools can't occupy it. */
    public Workers replication() {
        return replication;
    }

    /** For reading old messages from the disk. Add work through its {@code Reply}, which limits it. */
    public Workers coldRead() {
        return coldRead;
    }

    /** For asking name servers. */
    public Caller client() {
        return client;
    }

    /** Checks who sends a request, before its handler gets it. */
    public Guard guard() {
        return guard;
    }

    /**
     * A thread that is listed among the failing tasks if an error ends it.
     *
     * @param consequence what no longer happens then, for the log
     */
    public Loop loop(String name, Loop.Turn turn, String consequence) {
        return store.failingTasks()
                .watching(machine)
                .loop(name, turn, e -> log.error("{}, restart this broker", consequence, e));
    }

    /** Builds a part that only a master has. */
    public <T> Optional<T> onMaster(Supplier<T> part) {
        return isMaster ? Optional.of(part.get()) : Optional.empty();
    }

    // ---- what features declare

    /** Declares a request. Codes that no feature declares are unsupported. */
    public void serve(
            int code, RequestProcessor handler, Permission permission, RunsOn thread, Roles roles) {
        serve(code, Optional.of(handler), permission, thread, roles);
    }

    /** The same for a handler that exists only in these roles, see {@link #onMaster}. */
    public void serve(
            int code,
            Optional<? extends RequestProcessor> handler,
            Permission permission,
            RunsOn thread,
            Roles roles) {
        if (hasPorts) {
            throw new IllegalStateException(
                    "request code " + code + " comes too late, list its feature before the ports");
        }
        if (!isAmong(roles)) {
            requests.on(
                    code,
                    wrapper.apply(
                            code,
                            isStandby ? FeatureHost::refuseAsStandby : FeatureHost::refuseAsSlave),
                    permission);
            return;
        }
        RequestProcessor processor = wrapper.apply(code, handler.orElseThrow());
        if (barrier.isPresent()
                && !RequestCode.carriesMessages(code)
                && !permission.isOnlyForServers()) {
            processor = barrier.get().before(processor);
        }
        if (thread == RunsOn.IO) {
            requests.on(code, processor, permission);
        } else {
            Executor pool =
                    switch (thread) {
                        case REPLICATION -> replication;
                        case COLD_READ -> coldRead;
                        default -> admin;
                    };
            requests.on(code, processor, permission, pool);
        }
    }

    /** Declares what stands between the guard and the handler of each code that is declared later. */
    public void wrapHandlers(BiFunction<Integer, RequestProcessor, RequestProcessor> around) {
        wrapper = around;
    }

    /** Declares where the times of all requests are recorded. */
    public void timeRequests(RequestTimes times) {
        requests.timedIn(times);
    }

    private boolean isAmong(Roles roles) {
        return switch (roles) {
            case ANY_ROLE -> true;
            case MASTER -> isMaster;
            case FOLLOWED -> isMaster || identity.brokerId() == 0;
        };
    }

    private static void refuseAsStandby(RemotingCommand request, Reply reply) {
        reply.fail(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "this broker is a standby: use the NameServers of the active site");
    }

    /** How a slave answers a request that is for masters. */
    public static void refuseAsSlave(RemotingCommand request, Reply reply) {
        reply.fail(Reason.SLAVE.refusal("only its master takes this request"));
    }

    /** Guards a handler that would show messages which the next master may lack. */
    public RequestProcessor ifConfirmed(RequestProcessor handler) {
        return (request, reply) -> {
            if (store.hasUnconfirmedTail()) {
                throw RequestRefused.unavailable(
                        "the other replicas have not confirmed this broker's log yet, try again");
            }
            handler.process(request, reply);
        };
    }

    /** Declares short periodic work, which runs on the scheduler. */
    public void every(Duration interval, String name, Runnable work) {
        every(interval, name, work, Runnable::run);
    }

    /** Declares periodic work that may block. A turn is skipped if the executor is full. */
    public void every(Duration interval, String name, Runnable work, Executor executor) {
        periodic.add(name, interval, executor, work);
    }

    /**
     * Declares a short check of deadlines, which runs on the scheduler at least once a second.
     *
     * @param check returns the nanoseconds after which it must run again
     * @return makes it run now; for any thread
     */
    public Runnable whenDue(String name, LongSupplier check) {
        return periodic.addCheck(name, check);
    }

    /** Called on the io thread of a client's connection that has closed. */
    public void onDisconnect(Consumer<Connection> listener) {
        disconnects.add(listener);
    }

    /** Parts start in the order of these calls. */
    public void onStart(Runnable start) {
        lifecycle.onStart(start);
    }

    /** Parts are closed in the reverse order of these calls, also if they never started. */
    public void onStop(String name, AutoCloseable part) {
        lifecycle.onStop(name, part);
    }

    // ---- what the broker does with it

    ProcessorTable requests() {
        hasPorts = true;
        // Sends only stage their messages: those of one read of a connection are written together.
        return (isMaster ? requests.beforeAnswers(this::publish) : requests).build();
    }

    private void publish() {
        if (!isClosed) { // the ports may outlast the store
            store.publish();
        }
    }

    /** Lets the features forget a connection. Call on its io thread. */
    public void disconnected(Connection connection) {
        disconnects.forEach(listener -> listener.accept(connection));
    }

    public void start() {
        lifecycle.start();
        periodic.start();
    }

    @Override
    public void close() {
        lifecycle.stop();
        isClosed = true;
    }
}
