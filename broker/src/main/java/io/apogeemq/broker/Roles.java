package io.apogeemq.broker;

import io.apogeemq.broker.RoleState.Phase;
import io.apogeemq.broker.RoleState.Role;
import io.apogeemq.broker.RoleState.Transition;
import io.apogeemq.broker.access.UserGate;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.broker.failover.RoleKeeper;
import io.apogeemq.broker.feature.ClientPorts;
import io.apogeemq.broker.reconfigure.RoleChange;
import io.apogeemq.broker.repair.OtherMembers;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.VitalsRequests;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a broker's store open, and a {@link BrokerTerm} over it in the role that is wanted. The configuration names
 * that role, or a controller does. {@link RoleState} has the states and transitions.
 *
 * <p>Threads: one opens and starts, any asks for a change or closes. Only the thread {@code role} makes changes.
 */
final class Roles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** What happens to the store while it is closed. */
    private interface StoreChange {
        void apply() throws IOException;
    }

    /**
     * What the next term should be.
     *
     * @param role null until an elected broker knows it
     * @param change asked for by the current term, and void when that ends
     * @param promotion the same, by a standby
     */
    private record Wanted(Role role, Optional<StoreChange> change, Optional<SiteSwitch> promotion) {
        static Wanted only(Role role) {
            return new Wanted(role, Optional.empty(), Optional.empty());
        }
    }

    private final BrokerConfig config; // as at the start
    private final Machine machine;
    private final BrokerTerm.ProcessParts process;
    private final MemberStore store;
    private final Leadership byConfiguration;
    private final Optional<ElectedMember> elected;
    private final Loop roleThread;
    private final AtomicReference<Wanted> wanted = new AtomicReference<>(Wanted.only(null));
    private volatile Runnable onSettingsChange = () -> {};
    private volatile boolean hasCaughtUp; // as a slave, once in this term

    /** From a planned hand-over until this broker has caught up. Its log then loses nothing that consumers have read. */
    private volatile boolean isHandingOver;

    // written by: role
    private volatile RoleState state = RoleState.FIRST;
    private volatile BrokerTerm term; // the latest one; null before the first
    private long retryNanos;

    Roles(
            BrokerConfig config,
            UserSources users,
            VitalsRequests vitals,
            Optional<NodeSeat> seat,
            StoreFiles files,
            Machine machine) {
        this.config = config;
        this.machine = machine;
        this.store = new MemberStore(config.member(), files, new Arrivals(), machine);
        this.byConfiguration = Leadership.CONFIGURED.telling(store::markReplicated);
        this.elected =
                config.failover()
                        .map(
                                failover ->
                                        new ElectedMember(
                                                this, store, config, seat, files, machine));
        store.otherMembers().use(this::membersNow);
        elected.ifPresent(it -> store.otherMembers().use(it.epochs(), it::startingMembers));
        this.roleThread = machine.loop("role", this::turn, this::roleThreadFailed);
        var node = seat.map(it -> new BrokerTerm.Node(it.settings(), it.model()));
        var counters = new BrokerStats(config.identity().clusterName(), machine.clock());
        RoleChange.Broker roles = (kind, id) -> assign(new Role(kind, id, byConfiguration));
        this.process =
                new BrokerTerm.ProcessParts(
                        node,
                        store,
                        users,
                        new UserGate(machine.clock()),
                        counters,
                        vitals,
                        elected,
                        roles,
                        machine);
    }

    private OtherMembers.Current membersNow() {
        BrokerTerm now = term;
        return new OtherMembers.Current(
                now == null ? config.registration().nameServers() : now.nameServers(),
                settings().duration(ReplicationKeys.LOG_REPAIR_TIMEOUT),
                !settings().isSet(ReplicationKeys.LOG_REPAIR_TIMEOUT),
                now == null ? Optional.empty() : now.followedMaster());
    }

    void openStore() throws IOException {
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
                && !store.get().hadPowerCut()) {
            store.markIncomplete();
        }
    }

    /** Builds the first term, unless a controller gives the role. */
    void takeConfiguredRole() throws IOException {
        if (elected.isEmpty()) {
            var first =
                    new Role(
                            ReplicationKeys.role(config.values()),
                            config.identity().brokerId(),
                            byConfiguration);
            wanted.set(Wanted.only(first));
            buildTerm(first, byConfiguration, config, Optional.empty(), Optional.empty());
            state = state.in(Phase.SERVING);
        }
    }

    void start() {
        if (term != null) {
            term.start();
            term.registration().awaitRegistered();
            process.userGate().await();
        }
        roleThread.start();
        elected.ifPresent(it -> it.keeper().start());
    }

    void assign(Role next) {
        if (!next.equals(wanted.get().role())) {
            want(it -> new Wanted(next, it.change(), it.promotion()));
        }
    }

    private void want(UnaryOperator<Wanted> update) {
        wanted.updateAndGet(update);
        roleThread.wake();
    }

    private long turn() {
        Wanted asked = wanted.get();
        Role next = asked.role();
        long begin = machine.clock().nanoTime();
        boolean hasFailed = state.phase() == Phase.FAILED;
        if (!hasFailed && asked.equals(Wanted.only(state.role()))) {
            return Loop.UNTIL_WOKEN;
        }
        if (hasFailed && retryNanos - begin > 0) {
            return retryNanos - begin;
        }
        state = hasFailed ? state : state.in(Phase.CHANGING);
        try {
            change(state, asked);
            state = state.in(Phase.SERVING);
            log.info(
                    "this broker is {} now epoch={} logEnd={} millis={}",
                    next.isMaster() ? (state.isStandby() ? "a standby" : "the master") : "a slave",
                    elected.map(ElectedMember::epoch).orElse(0),
                    store.get().offsets().max(),
                    Duration.ofNanos(machine.clock().nanoTime() - begin).toMillis());
        } catch (IOException | RuntimeException e) {
            if (!hasFailed) {
                log.error(
                        "this broker can't take its role and serves nothing, trying again role={}",
                        next.kind(),
                        e);
            }
            state = state.in(Phase.FAILED);
            retryNanos = machine.clock().nanoTime() + RETRY.toNanos();
            closeTerm();
        }
        if (next.isMaster()) { // it confirms nothing until the old master is out of the in-sync set
            elected.ifPresent(it -> it.keeper().wake());
        }
        return 0;
    }

    private void change(RoleState from, Wanted asked) throws IOException {
        ConfigValues settings = settings();
        Role next = asked.role();
        boolean isSameRole = next.equals(from.role()) && term != null;
        Optional<SiteSwitch> promoted =
                asked.promotion().filter(it -> from.isStandby() && isSameRole);
        Transition transition = from.to(next, promoted.isPresent(), asked.change().isPresent());
        Optional<BrokerTerm> before = term().filter(it -> transition == Transition.IN_PLACE);
        boolean keepsProducers = keepsProducers(from);
        if (before.isPresent()) {
            term.leave();
        } else if (keepsProducers) {
            isHandingOver |= from.isMaster();
            term.leaveStore(isHandingOver);
        } else {
            closeTerm();
        }
        wanted.updateAndGet(it -> Wanted.only(it.role())); // also what was repeated meanwhile
        if (transition == Transition.DEMOTE && keepsProducers && store.get().resign()) {
            store.applyAll(); // the tables are loaded again, since a journal never follows twice
        } else if (transition != Transition.IN_PLACE) {
            if (openPorts().isEmpty()) {
                store.lender().open(config.bindAddress(), settings);
            }
            store.close();
            if (transition == Transition.CHANGE_STORE) {
                asked.change().orElseThrow().apply();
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
                store.get().retention().keepUnexpiredWhile(elected.get().keeper()::expectsHandOver);
                long end = store.applyAll();
                if (!isSameRole || elected.get().epoch() != next.leadership().epoch()) {
                    elected.get().begin(next.leadership().epoch(), end);
                }
            } else {
                if (!from.isMaster()) { // or a standby would fetch back what it has truncated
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

    /** A master that was replaced by surprise has sends in flight, which only a closed connection ends. */
    private boolean keepsProducers(RoleState from) {
        return from.phase() != Phase.FAILED
                && term != null
                && elected.map(ElectedMember::keeper)
                        .filter(RoleKeeper::movesAsPlanned)
                        .filter(
                                it ->
                                        !from.isMaster()
                                                || it.hasResignedFrom(
                                                        from.role().leadership().epoch()))
                        .isPresent();
    }

    private Optional<ClientPorts> openPorts() {
        return term().flatMap(BrokerTerm::openPorts);
    }

    private void buildTerm(
            Role next,
            Leadership leadership,
            BrokerConfig inRole,
            Optional<BrokerTerm> before,
            Optional<SiteSwitch> promoted)
            throws IOException {
        hasCaughtUp = false;
        if (!next.isMaster() || promoted.isPresent()) {
            store.endStandby();
        }
        state = new RoleState(state.phase(), next, store.isStandby());
        try {
            term = newTerm(leadership, inRole, before, new Site.Duty(state.isStandby(), promoted));
        } catch (Site.NotActive e) {
            store.markStandby(e.keepsLog());
            state = new RoleState(state.phase(), next, true);
            term = newTerm(leadership, inRole, before, e.duty());
        }
        term.onSettingsChange(() -> onSettingsChange.run());
        if (next.isMaster()) { // a slave changes its mode only when it is about to append
            store.get().flushAs(true);
        }
        // A standby is complete when it has caught up, but a controller would replace it meanwhile.
        if (next.isMaster() && (!state.isStandby() || elected.isPresent())) {
            store.markComplete();
            elected.ifPresent(ElectedMember::noteServed);
        }
        if (next.isMaster() && !state.isStandby()) {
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
                process, inRole, leadership, duty, changes, changes, before, openPorts());
    }

    /** Passes new messages to the current term. On the dispatch thread, or an io thread. */
    private final class Arrivals implements ArrivalListener {
        @Override
        public void onArrival(
                String topic, int queueId, long queueOffset, long tagsCode, long storeTimestamp) {
            BrokerTerm now = term;
            if (now != null) {
                now.onArrival(topic, queueId, queueOffset, tagsCode, storeTimestamp);
            }
        }

        @Override
        public boolean isAwaited() {
            BrokerTerm now = term;
            return now != null && now.isAwaited();
        }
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
        state = state.in(Phase.FAILED);
        log.error("this broker no longer changes its role, restart it", cause);
        store.get().failingTasks().ended("role", cause);
    }

    private void closeTerm() {
        isHandingOver = false;
        if (term != null) {
            elected.ifPresent(it -> it.relay().drain());
            term.close();
        }
    }

    MemberStore store() {
        return store;
    }

    Phase phase() {
        return state.phase();
    }

    /** False once the last term of a master has ended. */
    boolean isMaster() {
        return state.isMaster();
    }

    /** The latest term. It may have ended, unless the phase is {@link Phase#SERVING}. */
    Optional<BrokerTerm> term() {
        return Optional.ofNullable(term);
    }

    /** With the changes that were made at run time. */
    BrokerConfig config() {
        BrokerTerm now = term;
        return now == null ? config : now.config();
    }

    ConfigValues settings() {
        BrokerTerm now = term;
        return now == null ? config.values() : now.settings();
    }

    void onSettingsChange(Runnable listener) {
        onSettingsChange = listener;
    }

    /** @param refusal why the store takes no messages; empty if it does */
    Health health(String refusal) {
        return switch (phase()) {
            case WAITING ->
                    Health.notReady("no controller has given this broker a role yet" + whyNoRole());
            case CHANGING -> Health.notReady("changing its role");
            case FAILED -> Health.notReady("this broker can't take its role, see its log");
            case SERVING ->
                    term.waitsFor().map(Health::notReady).orElseGet(() -> healthIn(term, refusal));
        };
    }

    Duration timeOutOfSync() {
        return elected.map(it -> it.keeper().timeOutOfSync()).orElse(Duration.ZERO);
    }

    private String whyNoRole() {
        return elected.map(it -> it.keeper().problem())
                .filter(it -> !it.isEmpty())
                .map(it -> ": " + it)
                .orElse("");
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
        if (!process.userGate().isOpen()) {
            return Health.notReady("this broker waits for the users of its cluster");
        }
        if (!ha.isMaster()) {
            return Health.ready((state.isStandby() ? "standby: " : "slave: ") + ha.state());
        }
        return Health.ready(refusal.isEmpty() ? "master" : "master, takes no messages: " + refusal);
    }

    void usePeers(String nameServers, String controllers) {
        elected.ifPresent(it -> it.keeper().useControllers(List.of(controllers.split(";", -1))));
        term().filter(it -> phase() == Phase.SERVING)
                .ifPresent(it -> it.usePeers(nameServers, controllers));
    }

    void usePlanned(ConfigValues planned) {
        elected.ifPresent(it -> it.keeper().prefer(planned.bool(ReplicationKeys.PREFERRED_MASTER)));
        term().filter(it -> phase() == Phase.SERVING).ifPresent(it -> it.usePlanned(planned));
    }

    /** Empty if the broker is not elected, or if its store may have been closed meanwhile. */
    <T> Optional<T> fromOpenStore(Function<MessageStore, T> read) {
        return elected.flatMap(it -> it.fromOpenStore(read));
    }

    void resume() {
        elected.ifPresent(it -> it.keeper().resume());
    }

    void handOver(CompletableFuture<?> hurry) {
        elected.ifPresent(it -> it.keeper().handOver(hurry));
    }

    boolean isNeededByClients() {
        return elected.filter(it -> it.keeper().isNeededByClients()).isPresent();
    }

    void stay(CompletableFuture<?> hurry) {
        elected.ifPresent(it -> it.keeper().stay(hurry));
    }

    @Override
    public void close() {
        close(() -> {});
    }

    /** @param lastLook runs when the log no longer grows, before the store closes */
    void close(Runnable lastLook) {
        elected.ifPresent(it -> it.keeper().close());
        roleThread.close();
        closeTerm();
        elected.ifPresent(it -> it.relay().close());

        store.lender().close();
        try {
            lastLook.run();
        } finally {
            store.close();
        }
    }

    /** What a term asks of the next one. */
    private final class Changes implements StoreChanges, SiteChanges {
        private void whileClosed(StoreChange change) {
            want(it -> new Wanted(it.role(), Optional.of(change), it.promotion()));
        }

        @Override
        public void resign() {
            whileClosed(() -> {}); // the next term reads the journal
        }

        @Override
        public void promote(SiteSwitch step) {
            want(it -> new Wanted(it.role(), it.change(), Optional.of(step)));
        }

        @Override
        public boolean canKeep(long bytes) throws IOException {
            return store.canKeep(bytes);
        }

        @Override
        public void truncate(long logEnd) {
            store.get().losses().beforeTruncation();
            whileClosed(() -> store.truncate(logEnd));
        }

        @Override
        public void beginAt(long firstOffset) {
            whileClosed(() -> store.beginAt(firstOffset));
        }

        @Override
        public void caughtUp() throws IOException {
            term.masterOfOtherSite().ifPresent(store.otherMembers()::metAtOtherSite);
            if (!state.isStandby() && !hasCaughtUp) {
                term.followedMaster().ifPresent(store.otherMembers()::met);
            }
            store.get().losses().settle(store.get().offsets().max());
            hasCaughtUp = true;
            isHandingOver = false;
            elected.ifPresent(ElectedMember::noteServed);
            if (store.isIncomplete() || store.isRestored()) {
                store.markComplete();
                elected.ifPresent(it -> it.keeper().wake());
            }
        }
    }
}
