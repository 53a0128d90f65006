package io.apogeemq.broker;

import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.FailoverConfig;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.RoleKeeper;
import io.apogeemq.broker.failover.Slaves;
import io.apogeemq.broker.failover.Stall;
import io.apogeemq.broker.failover.StartingMembers;
import io.apogeemq.broker.metrics.BrokerMetrics;
import io.apogeemq.broker.metrics.counters.BrokerStats;
import io.apogeemq.broker.registration.NamesrvLookup;
import io.apogeemq.broker.repair.OtherMembers;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.standby.site.Site;
import io.apogeemq.broker.standby.site.SiteChanges;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.closed.ForeignFormats;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.retention.DiskRoom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker: an open store, and a {@link BrokerTerm} that serves clients from it in the current role.
 *
 * <pre>
 * slave  ──▶ master   in place: the store and the connections of clients stay open
 * master ──▶ any      the store is closed and opened again, which drops every lock, waiting response
 *                     and timer of the old role
 * standby ──▶ master  in place; a standby is a master that copies another {@link Site}
 * </pre>
 *
 * The configuration names the role, or a controller does: {@link RoleKeeper}.
 *
 * <p>Threads: one builds and starts, any closes. In between only the thread {@code role} changes the
 * role and opens the store.
 */
public final class BrokerServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);
    private static final Duration SYNC_FLUSH_STALL = Duration.ofSeconds(10); // all sends time out
    private static final Duration OTHER_STALL = Duration.ofMinutes(1);
    private static final Duration MIN_LOOKUP_INTERVAL = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** What the broker is in its group. */
    private record Role(BrokerRole kind, long brokerId, Leadership leadership) {
        boolean isMaster() {
            return kind != BrokerRole.SLAVE;
        }
    }

    /** What happens to the store while it is closed. */
    private interface StoreChange {
        void apply() throws IOException;
    }

    private final BrokerConfig config; // as at the start
    private final Machine machine;
    private final UserSources users;
    private final FreePorts freePorts; // null: the port is configured
    private final MemberStore store;
    private final Leadership byConfiguration;
    private final Optional<Elected> elected;
    private final Loop roleThread;
    private final NamesrvLookup lookup = new NamesrvLookup();
    private final Optional<Loop> lookupThread;
    private final BrokerStats counters;
    private final BrokerMetrics metrics;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Role wanted; // null until an elected broker knows its role
    private volatile StoreChange wantedChange; // by the current term; null: none

    private final AtomicReference<SiteSwitch> promotion = new AtomicReference<>(); // of a standby

    private volatile boolean isStarted;
    private volatile boolean hasCaughtUp; // as a slave, once in this term

    // written by: role
    private volatile BrokerTerm term; // the latest one; null before the first
    private volatile boolean hasFailed; // the last change did
    private volatile boolean isChanging;
    private Role role; // of the latest term
    private volatile boolean isStandby; // the same
    private long retryNanos;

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
        RestoreMarker.requireAbsent(files, configured.store().rootDir());
        ForeignFormats.refuse(
                files,
                new StoreLayout(configured.store().rootDir(), configured.store().commitLogDir()),
                PeerSettings.foreignFormats(configured.values()));
        this.machine =
                runsOn.signingWith(
                        AccessConfig.of(configured.values())
                                .innerCredentials()
                                .orElse(Credentials.NONE));
        this.users = new UserSources(configured.values());
        boolean anyPort = configured.identity().port() == 0;
        this.freePorts = anyPort ? FreePorts.reserve(configured.bindAddress()) : null;
        this.config = withNameServers(anyPort ? configured.onPort(freePorts.port()) : configured);
        this.lookupThread =
                LookupKeys.isOn(config.values())
                        ? Optional.of(machine.loop("lookup", this::lookUp, this::lookupFailed))
                        : Optional.empty();
        this.store = new MemberStore(config.member(), files, this::onArrival, machine);
        this.byConfiguration = Leadership.CONFIGURED.telling(store::markReplicated);
        this.elected = config.failover().map(failover -> new Elected(failover, files));
        store.otherMembers().use(this::membersNow);
        elected.ifPresent(it -> store.otherMembers().use(it.epochs, it::startingMembers));
        this.roleThread = machine.loop("role", this::turn, this::roleThreadFailed);
        this.counters = new BrokerStats(config.identity().clusterName(), machine.clock());
        this.metrics =
                new BrokerMetrics(
                        config.identity(),
                        config.values(),
                        () -> Optional.ofNullable(term).map(BrokerTerm::metrics));
        boolean done = false;
        try {
            open();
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

    private OtherMembers.Current membersNow() {
        BrokerTerm now = term;
        return new OtherMembers.Current(
                now == null ? config.registration().nameServers() : now.nameServers(),
                settings().duration(ReplicationKeys.LOG_REPAIR_TIMEOUT),
                now == null ? Optional.empty() : now.followedMaster());
    }

    private long lookUp() {
        String fetched = lookup.fetch(settings());
        if (term != null && !isChanging && !hasFailed && !closed.get()) {
            term.useNameServers(fetched);
        }
        return Math.max(
                MIN_LOOKUP_INTERVAL.toNanos(), settings().duration(LookupKeys.INTERVAL).toNanos());
    }

    private void lookupFailed(Throwable cause) {
        log.error("this broker no longer looks up its name servers, restart it", cause);
        store.get().failingTasks().ended("lookup", cause);
    }

    private void open() throws IOException {
        long begin = machine.clock().nanoTime();
        if (freePorts == null) { // or no member knows the port
            store.lender().open(config.bindAddress(), config.values());
        }
        if (elected.isEmpty() && config.isMaster() && !store.isStandby()) {
            store.openAsMaster(
                    config.values().bool(LookupKeys.BY_ADDRESS_SERVER)
                            && config.registration().nameServers().isEmpty());
        } else {
            store.openAsSlave();
        }
        // Without a power cut that may be damage. A slave learns late what was confirmed.
        if (elected.isPresent()
                && store.get().damage().hasTornEnd()
                && !store.get().mayHaveLostMessages()) {
            store.markIncomplete();
        }
        metrics.recoveredIn(Duration.ofNanos(machine.clock().nanoTime() - begin));
        if (elected.isEmpty()) {
            wanted =
                    new Role(
                            ReplicationKeys.role(config.values()),
                            config.identity().brokerId(),
                            byConfiguration);
            buildTerm(wanted, byConfiguration, config, Optional.empty(), Optional.empty());
        }
    }

    private void buildTerm(
            Role next,
            Leadership leadership,
            BrokerConfig inRole,
            Optional<BrokerTerm> before,
            Optional<SiteSwitch> promoted)
            throws IOException {
        role = next;
        hasCaughtUp = false;
        if (!next.isMaster() || promoted.isPresent()) {
            store.endStandby();
        }
        isStandby = store.isStandby();
        try {
            term = newTerm(leadership, inRole, before, new Site.Duty(isStandby, promoted));
        } catch (Site.NotActive e) {
            store.markStandby(e.keepsLog());
            isStandby = true;
            term = newTerm(leadership, inRole, before, e.duty());
        }
        // A standby is complete when it has caught up, but a controller would replace it meanwhile.
        if (next.isMaster() && (!isStandby || elected.isPresent())) {
            store.markComplete();
        }
        if (next.isMaster() && !isStandby) {
            store.get().lead();
        }
    }

    private BrokerTerm newTerm(
            Leadership leadership,
            BrokerConfig inRole,
            Optional<BrokerTerm> before,
            Site.Duty duty) {
        var changes = new Changes();
        return new BrokerTerm(
                inRole,
                store,
                users,
                counters,
                leadership,
                elected.map(Elected::election),
                changes,
                duty,
                changes,
                (kind, id) -> assign(new Role(kind, id, byConfiguration)),
                before,
                machine);
    }

    /** Passes new messages to the current term. On the dispatch thread, or an io thread. */
    private void onArrival(
            String topic, int queueId, long queueOffset, long tagsCode, long storeTimestamp) {
        BrokerTerm now = term;
        if (now != null) {
            now.onArrival(topic, queueId, queueOffset, tagsCode, storeTimestamp);
        }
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
        if (term != null) {
            term.start();
            term.registration().awaitRegistered();
        }
        roleThread.start();
        lookupThread.ifPresent(Loop::start);
        elected.ifPresent(it -> it.roles.start());
        isStarted = true;
    }

    // ---- roles

    private void assign(Role next) {
        if (!next.equals(wanted)) {
            wanted = next;
            roleThread.wake();
        }
    }

    private long turn() {
        Role next = wanted;
        if (Objects.equals(next, role)
                && wantedChange == null
                && promotion.get() == null
                && !hasFailed) {
            return Loop.UNTIL_WOKEN;
        }
        long begin = machine.clock().nanoTime();
        if (hasFailed && retryNanos - begin > 0) {
            return retryNanos - begin;
        }
        isChanging = true;
        try {
            change(next);
            hasFailed = false;
            log.info(
                    "this broker is {} now epoch={} logEnd={} millis={}",
                    next.isMaster() ? (isStandby ? "a standby" : "the master") : "a slave",
                    elected.map(Elected::epoch).orElse(0),
                    store.get().offsets().max(),
                    Duration.ofNanos(machine.clock().nanoTime() - begin).toMillis());
        } catch (IOException | RuntimeException e) {
            if (!hasFailed) {
                log.error(
                        "this broker can't take its role and serves nothing, trying again role={}",
                        next.kind(),
                        e);
            }
            hasFailed = true;
            retryNanos = machine.clock().nanoTime() + RETRY.toNanos();
            closeTerm();
        }
        isChanging = false;
        if (next.isMaster()) { // it confirms nothing until the old master is out of the in-sync set
            elected.ifPresent(it -> it.roles.wake());
        }
        return 0;
    }

    private void change(Role next) throws IOException {
        ConfigValues settings = term == null ? config.values() : term.settings();
        boolean wasMaster = role != null && role.isMaster();
        boolean isSameRole = next.equals(role) && term != null;
        Optional<SiteSwitch> promoted =
                Optional.ofNullable(promotion.getAndSet(null))
                        .filter(it -> isStandby && isSameRole);
        boolean follows = !next.isMaster() || (isStandby && promoted.isEmpty());
        StoreChange change = follows ? wantedChange : null;
        boolean isInPlace = change == null && !hasFailed && (!wasMaster || promoted.isPresent());
        Optional<BrokerTerm> before = Optional.ofNullable(isInPlace ? term : null);
        before.ifPresentOrElse(BrokerTerm::leave, this::closeTerm);
        wantedChange = null;
        promotion.set(null); // the request may have been repeated
        if (!isInPlace) {
            store.lender().open(config.bindAddress(), settings);
            store.close();
            if (change != null) {
                change.apply();
            }
            store.openAsSlave();
            store.get().retention().change(RetentionKeys.read(settings));
            store.get().start();
        }
        if (next.isMaster()) {
            if (takesOverByForce(next.leadership(), promoted)) {
                store.get().losses().forced();
            }
            if (elected.isPresent()) {
                store.get().retention().keepUnexpiredWhile(elected.get().roles::expectsHandOver);
                long end = store.applyAll();
                if (!isSameRole || elected.get().epoch() != next.leadership().epoch()) {
                    elected.get().epochs.begin(next.leadership().epoch(), end);
                }
            } else {
                if (!wasMaster) { // or a standby would fetch back what it has truncated
                    store.fetchFromOthers(config.with(settings).member());
                }
                store.applyAll();
            }
        } else if (elected.isPresent() && elected.get().epoch() == 0) {
            store.markIncomplete(); // it is new in its group
        }
        buildTerm(
                next,
                leadership(next, promoted),
                config.as(next.kind(), next.brokerId(), settings),
                before,
                promoted);
        term.start();
    }

    private boolean takesOverByForce(Leadership given, Optional<SiteSwitch> promoted) {
        return promoted.filter(it -> it.step() == SiteSwitch.Step.FORCED).isPresent()
                || (given.isForced()
                        && !store.isStandby()
                        && elected.orElseThrow().epoch() < given.epoch());
    }

    /** Call when the last term has ended. The in-sync set may have grown since the election. */
    private Leadership leadership(Role next, Optional<SiteSwitch> promoted) {
        Leadership given = next.leadership();
        if (term == null || !given.isElected() || term.replication().epoch() != given.epoch()) {
            return given;
        }
        boolean hasAll =
                promoted.map(it -> it.step() == SiteSwitch.Step.TAKEN_OVER).orElse(given.isClean());
        return given.continued(term.replication().awaited(), hasAll);
    }

    private void roleThreadFailed(Throwable cause) {
        hasFailed = true;
        log.error("this broker no longer changes its role, restart it", cause);
        store.get().failingTasks().ended("role", cause);
    }

    private void closeTerm() {
        if (term != null) {
            term.close();
        }
    }

    private final class Changes implements StoreChanges, SiteChanges {
        @Override
        public void resign() {
            wantedChange = () -> {}; // the next term reads the journal
            roleThread.wake();
        }

        @Override
        public void promote(SiteSwitch step) {
            promotion.set(step);
            roleThread.wake();
        }

        @Override
        public boolean canKeep(long bytes) throws IOException {
            return store.canKeep(bytes);
        }

        @Override
        public void truncate(long logEnd) {
            store.get().losses().beforeTruncation();
            wantedChange = () -> store.truncate(logEnd);
            roleThread.wake();
        }

        @Override
        public void beginAt(long firstOffset) {
            wantedChange = () -> store.beginAt(firstOffset);
            roleThread.wake();
        }

        @Override
        public void caughtUp() throws IOException {
            term.masterOfOtherSite().ifPresent(store.otherMembers()::metAtOtherSite);
            if (!isStandby && !hasCaughtUp) {
                term.followedMaster().ifPresent(store.otherMembers()::met);
            }
            store.get().losses().settle(store.get().offsets().max());
            hasCaughtUp = true;
            if (store.isIncomplete()) {
                store.markComplete();
                elected.ifPresent(it -> it.roles.wake());
            }
        }
    }

    /** A broker whose master is elected by a controller. */
    private final class Elected implements RoleKeeper.Broker {
        private final LogEpochs epochs;
        private final RoleKeeper roles;
        private final StartingMembers starting;
        private final Stall flushing;
        private final Stall changing = new Stall(OTHER_STALL, machine.clock());

        Elected(FailoverConfig failover, StoreFiles files) {
            FlushConfig flush = config.store().flush();
            this.flushing =
                    new Stall(
                            flush.isSync() ? SYNC_FLUSH_STALL : OTHER_STALL.plus(flush.interval()),
                            machine.clock());
            this.epochs = new LogEpochs(files, config.store().rootDir());
            this.starting = new StartingMembers(config.identity(), failover, files, machine);
            this.roles = new RoleKeeper(config.identity(), failover, this, files, machine);
        }

        /** Once the store is open, the role keeper speaks for this broker. */
        List<String> startingMembers() {
            return store.get() == null ? starting.find() : List.of();
        }

        Election election() {
            return new Election(roles::master, epochs, roles::wake);
        }

        @Override
        public void lead(Leadership leadership) {
            assign(new Role(BrokerRole.SYNC_MASTER, 0, leadership));
        }

        @Override
        public void follow(long brokerId) {
            assign(new Role(BrokerRole.SLAVE, brokerId, Leadership.CONFIGURED));
            if (term != null) {
                roles.master().ifPresent(term::follow);
            }
        }

        @Override
        public FailingTasks failingTasks() {
            return store.get().failingTasks();
        }

        @Override
        public long logEnd() {
            return store.get().offsets().max();
        }

        @Override
        public long confirmedOffset() {
            return Math.min(store.get().confirmed().value(), logEnd());
        }

        @Override
        public int epoch() {
            return epochs.at(logEnd());
        }

        @Override
        public int epochOfLastRecord() {
            return epochs.at(logEnd() - 1);
        }

        @Override
        public Condition condition() {
            LogOffsets at = store.get().offsets();
            boolean flushHangs = flushing.isOverLimit(at.flushed() < at.max(), at.flushed());
            boolean changeHangs = changing.isOverLimit(isChanging, at.flushed() + at.dispatched());
            if (hasFailed || store.isBroken() || flushHangs || changeHangs) {
                return Condition.LEAVING;
            }
            if (store.isOutdated()) {
                return Condition.OUTDATED;
            }
            return store.isIncomplete() ? Condition.RECOVERING : Condition.READY;
        }

        @Override
        public DiskRoom room() {
            return store.get().retention().room();
        }

        @Override
        public void markOutdated() throws IOException {
            store.markOutdated();
        }

        @Override
        public Optional<Slaves> slaves(int epoch) {
            return term == null || condition() != Condition.READY
                    ? Optional.empty()
                    : term.replication().slaves(epoch);
        }
    }

    // ---- state

    /** The port for clients; the actual one if 0 was configured. */
    public int port() {
        return config.identity().port();
    }

    /** The address that was advertised at the start, {@code ip:port}. */
    public String address() {
        return config.identity().address();
    }

    /** The settings in force, with those that were changed at run time. */
    public ConfigValues settings() {
        BrokerTerm now = term;
        return now == null ? config.values() : now.settings();
    }

    /** The users that the broker knows at this moment. */
    public AccessRules accessRules() {
        BrokerTerm now = term;
        return now == null ? AccessRules.NONE : now.guard().rules();
    }

    /** What each request needs, by code. Call after the start. */
    public Map<Integer, Permission> permissions() {
        return term.guard().permissions();
    }

    StateFeature state() {
        return term.state();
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
        BrokerTerm now = term;
        if (store.isBroken()) {
            return Health.failed("the store has failed: " + refusal);
        } else if (!ended.isEmpty()) {
            return Health.failed("an error has ended the threads " + ended);
        } else if (!isStarted) {
            return Health.notReady("starting");
        } else if (hasFailed) {
            return Health.notReady("this broker can't take its role, see its log");
        } else if (isChanging) {
            return Health.notReady("changing its role");
        } else if (now == null) {
            return Health.notReady("no controller has given this broker a role yet");
        }
        return healthIn(now, refusal);
    }

    private Health healthIn(BrokerTerm now, String refusal) {
        HaStatus ha = now.haStatus();
        if (!ha.isMaster() && !hasCaughtUp) {
            return Health.notReady("this slave has not caught up with a master yet: " + ha.state());
        }
        if (now.registration().nameServers().isEmpty()
                && now.settings().bool(LookupKeys.BY_ADDRESS_SERVER)) {
            return Health.notReady("the address server has not named a name server yet");
        }
        if (now.registration().isUnknown()) {
            return Health.notReady(
                    "not registered at any name server of " + now.registration().nameServers());
        }
        if (!ha.isMaster()) {
            return Health.ready((isStandby ? "standby: " : "slave: ") + ha.state());
        }
        return Health.ready(refusal.isEmpty() ? "master" : "master, takes no messages: " + refusal);
    }

    /** Number of pulls that wait for a message. */
    public int parkedPulls() {
        return term.parkedPulls();
    }

    /** Number of name servers that know this broker. */
    public int registeredCount() {
        return term.registration().registeredCount();
    }

    /** Unregisters, completes requests in flight, and closes the store. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            elected.ifPresent(it -> it.roles.close());
            lookupThread.ifPresent(Loop::close);
            roleThread.close();
            closeTerm();
            store.lender().close();
            store.close();
            if (freePorts != null) {
                freePorts.close();
            }
        }
    }
}
