package io.apogeemq.broker;

import io.apogeemq.broker.RoleState.Phase;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.broker.metrics.BrokerMetrics;
import io.apogeemq.broker.offset.PopTakeover;
import io.apogeemq.broker.registration.NamesrvLookup;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.broker.storage.backup.RestoredRetention;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.VitalsRequests;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.closed.ForeignFormats;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker: an open store, and a {@link BrokerTerm} that serves clients from it in the current role.
 *
 * <p>Threads: one builds and starts, any closes. In between, {@link Roles} changes the role.
 */
public final class BrokerServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);
    private static final Duration MIN_LOOKUP_INTERVAL = Duration.ofMillis(100);

    private final BrokerConfig config; // as at the start
    private final Machine machine;
    private final FreePorts freePorts; // null: the port is configured
    private final MemberStore store;
    private final Roles roles;
    private final NamesrvLookup lookup = new NamesrvLookup();
    private final Optional<Loop> lookupThread;
    private final BrokerMetrics metrics;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean isStarted;

    /**
     * Opens the store and the tables without serving yet.
     *
     * @param loops io threads, shared with the rest of the process and not closed here
     */
    public BrokerServer(BrokerConfig configured, EventLoops loops) {
        this(configured, Machine.of(loops), StoreFiles.onDisk());
    }

    /** A broker on another machine or file system, such as a simulated one. */
    public BrokerServer(BrokerConfig configured, Machine runsOn, StoreFiles files) {
        this(configured, runsOn, files, Optional.empty());
    }

    /** @param seat present if the broker runs on a node */
    public BrokerServer(
            BrokerConfig configured, Machine runsOn, StoreFiles files, Optional<NodeSeat> seat) {
        RestoreMarker.requireAbsent(files, configured.store().rootDir());
        RestoredRetention.require(
                files,
                configured.store().rootDir(),
                configured.values().duration(RetentionKeys.FILE_RESERVED_TIME));
        ForeignFormats.refuse(
                files,
                new StoreLayout(configured.store().rootDir(), configured.store().commitLogDir()),
                PeerSettings.foreignFormats(configured.values()));
        this.machine =
                runsOn.signingWith(
                        AccessConfig.of(configured.values())
                                .innerCredentials()
                                .orElse(Credentials.NONE));
        var users = new UserSources(configured.values());
        boolean anyPort = configured.identity().port() == 0;
        this.freePorts = anyPort ? FreePorts.reserve(configured.bindAddress()) : null;
        this.config = withNameServers(anyPort ? configured.onPort(freePorts.port()) : configured);
        this.lookupThread =
                LookupKeys.isOn(config.values())
                        ? Optional.of(machine.loop("lookup", this::lookUp, this::lookupFailed))
                        : Optional.empty();
        var vitals =
                new VitalsRequests(
                        machine.watch(), machine.clock(), this::health, this::failingTasks);
        this.roles = new Roles(config, users, vitals, seat, files, machine);
        this.store = roles.store();
        this.metrics =
                new BrokerMetrics(
                        config.identity(),
                        config.values(),
                        () -> roles.term().map(BrokerTerm::metrics));
        boolean done = false;
        try {
            open(files);
            done = true;
        } catch (IOException e) {
            throw new StoreException(
                    "store '" + config.store().rootDir() + "' can't be opened: " + e.getMessage(),
                    e);
        } finally {
            if (!done) {
                close();
            }
        }
    }

    /** Before the store opens, since a master asks the name servers for its slaves then. */
    private BrokerConfig withNameServers(BrokerConfig given) {
        ConfigValues values = given.values();
        if (!LookupKeys.isOn(values)) {
            return given;
        }
        return given.with(
                BrokerConfigKeys.SCHEMA.update(
                        values, Map.of(LookupKeys.FETCHED.name(), lookup.fetch(values))));
    }

    private long lookUp() {
        String fetched = lookup.fetch(settings());
        if (roles.phase() == Phase.SERVING && !closed.get()) {
            term().useNameServers(fetched);
        }
        return Math.max(
                MIN_LOOKUP_INTERVAL.toNanos(), settings().duration(LookupKeys.INTERVAL).toNanos());
    }

    private void lookupFailed(Throwable cause) {
        log.error("this broker no longer looks up its name servers, restart it", cause);
        store.get().failingTasks().ended("lookup", cause);
    }

    private void open(StoreFiles files) throws IOException {
        long begin = machine.clock().nanoTime();
        if (freePorts == null) { // or no member knows the port
            store.lender().open(config.bindAddress(), config.values());
        }
        var layout = new StoreLayout(config.store().rootDir(), config.store().commitLogDir());
        ForeignFormats.noteTakeover(files, layout);
        roles.openStore();
        PopTakeover.runIfMarked(
                store.get(), ForeignFormats.takeoverMarker(layout), config.configDir());
        metrics.recoveredIn(Duration.ofNanos(machine.clock().nanoTime() - begin));
        roles.takeConfiguredRole();
    }

    /**
     * Starts serving and registers at the name servers. Returns when those that respond know the
     * broker, after three seconds at most. An elected broker does that when it has its role.
     */
    public void start() {
        log.info("{}", AccessConfig.of(config.values()).summary());
        store.get().start();
        if (freePorts != null) {
            freePorts.handOver();
        }
        roles.start();
        lookupThread.ifPresent(Loop::start);
        isStarted = true;
    }

    private Optional<FailingTasks> failingTasks() {
        return Optional.of(store.get().failingTasks());
    }

    private BrokerTerm term() {
        return roles.term().orElseThrow();
    }

    /** The port for clients; the actual one if 0 was configured. */
    public int port() {
        return config.identity().port();
    }

    /** The address that was advertised at the start, {@code ip:port}. */
    public String address() {
        return config.identity().address();
    }

    /** Whether it advertises this address now, or did at the start. Never blocks. */
    public boolean isListedAs(String listed) {
        return listed.equals(address()) || listed.equals(roles.config().identity().address());
    }

    /** The largest body that it takes now. Never blocks. */
    public int maxMessageBytes() {
        return roles.config().send().maxMessageBytes();
    }

    /** The end of its log; 0 for a store that has never had a record. */
    public long logEnd() {
        return store.get().offsets().max();
    }

    /** The bytes between the start and the end of its log. */
    public long logBytes() {
        LogOffsets offsets = store.get().offsets();
        return offsets.max() - offsets.min();
    }

    /** The settings in force, with those that were changed at run time. */
    public ConfigValues settings() {
        return roles.settings();
    }

    /** Sets who is called when settings have changed, on the thread that changed them. */
    public void onSettingsChange(Runnable listener) {
        roles.onSettingsChange(listener);
    }

    /** The users that the broker knows at this moment. */
    public AccessRules accessRules() {
        return roles.term().map(it -> it.guard().rules()).orElse(AccessRules.NONE);
    }

    /** What each request needs, by code. Call after the start. */
    public Map<Integer, Permission> permissions() {
        return term().guard().permissions();
    }

    StateFeature state() {
        return term().state();
    }

    public BrokerMetrics metrics() {
        return metrics;
    }

    /**
     * Whether the broker is alive and ready. Never blocks. A lost name server, a lost master or a full
     * disk leave it ready: otherwise it would be taken from the consumers that it can still serve.
     */
    public Health health() {
        if (closed.get()) {
            return Health.notReady("stopping");
        }
        StoreState state = store.get().state();
        String refusal = state instanceof StoreState.NotWritable it ? it.detail() : "";
        List<String> ended = store.get().failingTasks().endedThreads();
        if (store.isBroken()) {
            return Health.failed("the store has failed: " + refusal);
        } else if (!ended.isEmpty()) {
            return Health.failed("an error has ended the threads " + ended);
        } else if (!isStarted) {
            return Health.notReady("starting");
        }
        return roles.health(refusal);
    }

    /** For how long a controller has had this broker outside the in-sync set; usually zero. */
    public Duration timeOutOfSync() {
        return roles.timeOutOfSync();
    }

    /** Number of pulls that wait for a message. */
    public int parkedPulls() {
        return term().parkedPulls();
    }

    /** Number of name servers that know this broker. */
    public int registeredCount() {
        return term().registration().registeredCount();
    }

    /**
     * Takes other addresses, each list as {@code host:port;host:port}, without saving them. A broker between two roles
     * misses the call, so repeat it. May block for seconds.
     */
    public void usePeers(String nameServers, String controllers) {
        roles.usePeers(nameServers, controllers);
    }

    /**
     * The same for all that a node derives from its plan: also {@code preferredMaster}, {@code minInSyncReplicas} and
     * {@code diskSpaceReserve}, unless an operator has set them.
     */
    public void usePlanned(ConfigValues planned) {
        usePeers(
                planned.text(BrokerConfigKeys.NAMESRV_ADDR),
                planned.text(ReplicationKeys.CONTROLLER_ADDR));
        roles.usePlanned(planned);
    }

    /** For an elected broker that should leave its replica set for good. Close the result. */
    public Departure departure() {
        return new Departure(this, roles, config.identity(), machine);
    }

    /**
     * Call before a planned {@link #close}. An elected master lets a slave take over, and passes the
     * requests of its clients on to it. Blocks for four seconds at most, or for 20 while the controllers stall.
     *
     * @param hurry ends the wait for stalled controllers when it completes
     */
    public void handOver(CompletableFuture<?> hurry) {
        if (isStarted && !closed.get()) {
            roles.handOver(hurry);
        }
    }

    /** The same without a way to hurry it. */
    public void handOver() {
        handOver(new CompletableFuture<>());
    }

    /**
     * Call between {@link #handOver} and {@link #close}. A former master serves clients that still have its address in
     * their routes, for about {@code clientRouteInterval}. Returns at once if there are none.
     *
     * @param hurry ends the wait when it completes
     */
    public void stay(CompletableFuture<?> hurry) {
        if (isStarted && !closed.get()) {
            roles.stay(hurry);
        }
    }

    /** Unregisters, completes requests in flight, and closes the store. */
    @Override
    public void close() {
        close(() -> {});
    }

    /** See {@link Roles#close(Runnable)}. */
    void close(Runnable lastLook) {
        if (closed.compareAndSet(false, true)) {
            lookupThread.ifPresent(Loop::close);
            roles.close(lastLook);
            if (freePorts != null) {
                freePorts.close();
            }
        }
    }
}
