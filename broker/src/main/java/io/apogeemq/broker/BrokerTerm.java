package io.apogeemq.broker;

import io.apogeemq.broker.access.AccessFeature;
import io.apogeemq.broker.access.UserGate;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.ack.ChangeAcks;
import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.archive.ArchiveFeature;
import io.apogeemq.broker.archive.LongRetentions;
import io.apogeemq.broker.archive.read.ArchiveReadFeature;
import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.budget.BudgetFeature;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.copyjob.CopyJobFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.failover.ClientTimes;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.FailoverFeature;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.failover.Takeover;
import io.apogeemq.broker.feature.ClientPorts;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.group.AskedSubscriptions;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.growth.GrowthFeature;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.lag.inspect.InspectFeature;
import io.apogeemq.broker.lite.LiteFeature;
import io.apogeemq.broker.lock.LockFeature;
import io.apogeemq.broker.lookup.LookupFeature;
import io.apogeemq.broker.metrics.MetricsFeature;
import io.apogeemq.broker.metrics.StatusFeature;
import io.apogeemq.broker.metrics.VitalsFeature;
import io.apogeemq.broker.offset.ElderGroupsFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.query.QueryFeature;
import io.apogeemq.broker.reconfigure.ReconfigureFeature;
import io.apogeemq.broker.reconfigure.RoleChange;
import io.apogeemq.broker.reconfigure.StoredSettings;
import io.apogeemq.broker.registration.NamesrvRegistration;
import io.apogeemq.broker.registration.RegistrationFeature;
import io.apogeemq.broker.relay.Relay;
import io.apogeemq.broker.relay.RelayFeature;
import io.apogeemq.broker.repair.RepairFeature;
import io.apogeemq.broker.replication.Follower;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.replication.Replication;
import io.apogeemq.broker.replication.ReplicationFeature;
import io.apogeemq.broker.replication.Seeding;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.retry.RetryFeature;
import io.apogeemq.broker.retry.deadletter.DeadLetterFeature;
import io.apogeemq.broker.salvage.SalvageFeature;
import io.apogeemq.broker.send.SendFeature;
import io.apogeemq.broker.send.SendFeature.Needs;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.broker.standby.Rejoining;
import io.apogeemq.broker.standby.SiteFence;
import io.apogeemq.broker.standby.StandbyFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.storage.LossFeature;
import io.apogeemq.broker.storage.RetentionFeature;
import io.apogeemq.broker.storage.StorageFeature;
import io.apogeemq.broker.storage.backup.BackupFeature;
import io.apogeemq.broker.storage.unread.UnreadFeature;
import io.apogeemq.broker.subscription.SubscriptionFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.server.VitalsRequests;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The features of a broker, for as long as it has one role. They are built and started in the order
 * of the list, and stopped in reverse. A slave's features pass their tables on to the next term.
 *
 * <p>Threads: built, started and closed by one thread.
 */
final class BrokerTerm implements ArrivalListener, AutoCloseable {
    /**
     * What a node tells its broker at the start.
     *
     * @param model see {@link Seeding}
     */
    record Node(ConfigValues settings, Optional<String> model) {}

    /**
     * What all terms of a broker share.
     *
     * @param node present if the broker runs on a node
     * @param store open, but without new messages until {@link BrokerTerm#start}
     * @param elected if a controller elects the master
     * @param roles takes a role that an operator sets
     */
    record ProcessParts(
            Optional<Node> node,
            MemberStore store,
            UserSources users,
            UserGate userGate,
            BrokerStats counters,
            VitalsRequests vitals,
            Optional<ElectedMember> elected,
            RoleChange.Broker roles,
            Machine machine) {}

    private final FlowFeature flow;
    private final FeatureHost host;
    private final StateFeature state;
    private final Site site;
    private final ReplicationFeature replication;
    private final AccessFeature access;
    private final DelayFeature delays;
    private final PullFeature pulls;
    private final LiteFeature lite;
    private final FollowerFeature follower;
    private final ClientPorts ports;
    private final RegistrationFeature registration;
    private final MetricsFeature metrics;
    private final boolean isElected;
    private final UserGate userGate;
    private final Seeding.Gate gate = new Seeding.Gate();
    private volatile BrokerConfig config; // with the changes made at run time; written by: admin
    private boolean keepsStore; // for the next term
    private boolean keepsConsumers; // the same

    /**
     * Builds the features without serving yet.
     *
     * @param leadership by what right a master is the master
     * @param storeChanges for a replica whose log differs from its master's
     * @param duty whether a master is a standby, or was one until now
     * @param before a slave's term over the same store, after its {@link #leave}
     * @param openPorts if the last term has left them open
     */
    BrokerTerm(
            ProcessParts process,
            BrokerConfig inRole,
            Leadership leadership,
            Site.Duty duty,
            StoreChanges storeChanges,
            SiteChanges siteChanges,
            Optional<BrokerTerm> before,
            Optional<ClientPorts> openPorts) {
        Optional<Node> node = process.node();
        MemberStore store = process.store();
        Optional<Election> election = process.elected().map(ElectedMember::election);
        Optional<Relay> relay = process.elected().map(ElectedMember::relay);
        config = inRole;
        userGate = process.userGate();
        isElected = election.isPresent();
        LiveConfig live =
                before.isPresent()
                        ? before.get().host.live()
                        : new LiveConfig(config.values(), config.file(), process.machine().clock());
        live.replace(config.values());
        process.elected().ifPresent(it -> live.setDefaultCopies(it.keeper()::defaultCopies));
        live.onChange(() -> change(inRole.with(live.values()))); // before the listeners of features
        host =
                new FeatureHost(
                        config.identity(),
                        live,
                        store.get(),
                        config.configDir(),
                        () -> config.registration().nameServers(),
                        duty.isStandby(),
                        before.map(it -> it.host),
                        process.machine());
        try {
            openPorts.ifPresent(it -> it.bequeath(host));
            limitMessageSize(); // a store that was opened again has the limit of the start
            var takeover = Takeover.of(host, leadership, store.isIncomplete());
            var relaying =
                    relay.map(it -> new RelayFeature(host, it, leadership.epoch(), this::replicas));

            // Tables
            var changeAcks =
                    new ChangeAcks(host.store(), this::replicas, gate::waitsFor, host.scheduler());
            state = new StateFeature(host, changeAcks);
            access =
                    new AccessFeature(
                            host,
                            state,
                            process.users(),
                            process.userGate(),
                            config.bindAddress(),
                            this::followedMaster,
                            gate::isOpen);
            host.guard().mayLackUsersWhile(() -> mayLackUsers(store));
            site = new Site(host, state, duty);
            var stored =
                    node.map(Node::settings)
                            .map(
                                    it ->
                                            new StoredSettings(
                                                    host, state, site, it, store.isRestored()));
            Runnable takeSettings = () -> stored.ifPresent(StoredSettings::follow);
            var fence = new SiteFence(host, site, siteChanges);
            var stats = new StatsFeature(host, state, process.counters());
            var topics =
                    new TopicFeature(
                            host,
                            state,
                            config.topics(),
                            takeover.isPromoted(),
                            stats,
                            this::registered);
            var groups =
                    new GroupFeature(
                            host,
                            state,
                            topics,
                            config.send().delayLevels(),
                            store.otherMembers()::electable);
            var notes =
                    new DeliveryNotes(
                            host,
                            state,
                            stats,
                            topics,
                            groups,
                            store.otherMembers()::unseenFor,
                            store.otherMembers()::mayExist);
            var offsets =
                    new OffsetFeature(host, state, leadership, takeover, topics, groups, notes);
            Takeover.complete(host);
            new ElderGroupsFeature(host, state, topics, offsets);
            var repair =
                    new RepairFeature(host, store.otherMembers(), store.lender(), stats, offsets);
            replication =
                    new ReplicationFeature(
                            host, this::replicating, leadership, site, election, repair);
            replication.replicas().onEqualLog(offsets.truncation()::onEqualReplica);
            var core =
                    new Core(
                            host, state, stats, topics, groups, offsets, notes, replication.acks());

            // Messages
            var archive =
                    new ArchiveFeature(
                            core, site::lastSwitch, duty.isForced(), store::isIncomplete);
            new ArchiveReadFeature(core, archive);
            new LockFeature(core);
            delays = new DelayFeature(core, config.store(), config.timers(), config.send());
            var transactions = new TransactionFeature(core, delays);
            this.flow = new FlowFeature(core);
            var waiting = delays.timers().map(it -> new Needs(transactions.open(), it::count));
            var sends = new SendFeature(core, () -> config.send(), flow, waiting);
            relaying.ifPresent(it -> it.beforePassing(sends::noteRelayed));
            var broadcasts = new BroadcastFeature(core);
            new RetryFeature(core, delays, broadcasts);
            var subscriptions = new SubscriptionFeature(core);
            pulls =
                    new PullFeature(
                            core,
                            subscriptions.sieves(),
                            new AskedSubscriptions(host, groups.absent()),
                            () -> config.pull(),
                            flow,
                            replication::slavesRead);
            lite = new LiteFeature(core, pulls);
            var pops = new PopFeature(core, delays, flow, pulls, lite, broadcasts);
            subscriptions.settleWith(delays, pops::retryTopicForRedrive);
            var deadLetters = new DeadLetterFeature(core);
            var letters = deadLetters.table();
            var copyJobs = new CopyJobFeature(core, delays, pops, letters);
            var retention = new RetentionFeature(core, copyJobs);
            new LongRetentions(core, archive, retention.retentions());
            deadLetters.carryWith(delays, transactions, copyJobs::heldFrom);
            new GrowthFeature(core);
            var lookup = new LookupFeature(core, delays, transactions, pops, letters);
            new QueryFeature(
                    host, state, this::masterAtThisSite, lookup::delayed, lookup::delivered);
            var otherSite = new Rejoining(host, site);
            follower =
                    new FollowerFeature(
                            core,
                            election,
                            site,
                            otherSite,
                            storeChanges,
                            replication,
                            delays,
                            takeSettings);
            node.flatMap(Node::model)
                    .ifPresent(
                            it ->
                                    new Seeding(
                                            core,
                                            it,
                                            gate,
                                            site,
                                            siteChanges,
                                            follower,
                                            access::hasStoredUsers,
                                            takeSettings));
            var sites =
                    new StandbyFeature(
                            core,
                            site,
                            fence,
                            access,
                            archive,
                            replication,
                            follower,
                            store::isIncomplete,
                            siteChanges);

            // Administration
            new FailoverFeature(host, election);
            new BackupFeature(host, follower.tables());
            new StorageFeature(host);
            var unread = new UnreadFeature(core, archive, flow.disk());
            new VitalsFeature(host, process.vitals());
            new LossFeature(host, stats);
            new SalvageFeature(core, site, follower, changeAcks);
            new BudgetFeature(core, broadcasts);
            new ReconfigureFeature(
                    core, follower, stored, process.roles(), retention::requireHarmless);
            new StatusFeature(core, delays, follower);
            var lag = new LagFeature(core, delays);
            var inspect =
                    new InspectFeature(
                            core, flow, pulls, pops, lag, letters, subscriptions, unread);

            // Clients come last and leave first. Nothing below declares a request.
            host.onStart(store.lender()::close);
            relaying.ifPresent(it -> host.onStart(it::start));
            relaying.ifPresent(it -> host.onStop("handlers", () -> endHandlers(it)));
            ports = new ClientPorts(host, config.bindAddress(), openPorts);
            host.onStart(follower::start);
            registration =
                    new RegistrationFeature(
                            host,
                            () -> config.identity(),
                            () ->
                                    gate.isOpen()
                                            ? config.registration()
                                            : config.registration().withoutNameServers(),
                            leadership,
                            topics.configs(),
                            () -> relaying.filter(RelayFeature::canStandIn).isPresent());
            host.onStop("waiting pulls", () -> pulls.stop(keepsConsumers));
            var times =
                    new ClientTimes(live.values().duration(ReplicationKeys.CLIENT_ROUTE_INTERVAL));
            host.onStart(
                    () ->
                            groups.absent()
                                    .start(times.untilRouted(), times.untilKnown(), host.clock()));
            host.onStop("last consumers", groups.absent()::stop);
            var measured =
                    new MetricsFeature.Sources(
                            core,
                            archive,
                            unread,
                            lag,
                            inspect,
                            delays,
                            transactions,
                            flow,
                            pulls,
                            pops,
                            broadcasts,
                            letters,
                            follower,
                            sites,
                            registration);
            metrics = new MetricsFeature(host, measured);
        } catch (RuntimeException | Error e) {
            host.close();
            throw e;
        }
    }

    private boolean mayLackUsers(MemberStore store) {
        boolean isBehind = !host.isMaster() && (store.isIncomplete() || store.isRestored());
        return !gate.isOpen()
                || !userGate.isOpen()
                || (isBehind && !state.journal().hasTablesOfMaster());
    }

    // What early features need of later ones, once the broker serves.

    private Replicas replicas() {
        return replication().replicas();
    }

    private CompletableFuture<Void> registered() {
        return registration().changesRegistered();
    }

    /** Why a member of a new replica set serves no clients yet. */
    Optional<String> waitsFor() {
        return gate.waitsFor();
    }

    /** Whether no key of this broker opens the password of some user. */
    boolean locksUsersOut() {
        return !access.lockedUsers().isEmpty();
    }

    /** The master that a slave follows, or has tried last. */
    Optional<String> followedMaster() {
        return follower.followed();
    }

    boolean isConnectedToMaster() {
        return follower.follower().flatMap(Follower::connectedMaster).isPresent();
    }

    boolean isBuildingTimerWheel() {
        return delays.isBuildingWheel();
    }

    boolean sendsAwaitDisk() {
        return flow.sendsAwaitDisk();
    }

    private Optional<String> masterAtThisSite() {
        return followedMaster().filter(any -> isConnectedToMaster() && !site.isStandby());
    }

    /** The master that a standby follows, or the standby of this active site. */
    Optional<String> masterOfOtherSite() {
        return site.isStandby() ? followedMaster() : site.standbyMaster();
    }

    List<String> nameServers() {
        return host.nameServers();
    }

    /** Starts serving. Waits for no name server: a dead one must not delay a new master. */
    void start() {
        host.start();
    }

    @Override
    public void onArrival(
            String topic, int queueId, long queueOffset, long tagsCode, long storeTimestamp) {
        pulls.longPolls().onArrival(topic, queueId, queueOffset, tagsCode, storeTimestamp);
        delays.onArrival(topic, queueId);
        lite.onArrival(topic, queueOffset);
        follower.onArrival(topic);
    }

    @Override
    public boolean isAwaited() {
        return pulls.longPolls().parked() > 0;
    }

    NamesrvRegistration registration() {
        return registration.nameServers();
    }

    /** The brokers that follow this one. */
    Replication replication() {
        return replication.replicas();
    }

    /** The settings, with the changes that were made at run time. */
    ConfigValues settings() {
        return host.live().values();
    }

    BrokerConfig config() {
        return config;
    }

    void onSettingsChange(Runnable listener) {
        host.live().onChange(listener);
    }

    void useNameServers(String fetched) {
        host.live().setFetchedNameServers(fetched);
    }

    void follow(Master current) {
        follower.followOnly(current);
    }

    StateFeature state() {
        return state;
    }

    Guard guard() {
        return host.guard();
    }

    MetricsFeature metrics() {
        return metrics;
    }

    HaStatus haStatus() {
        return follower.status().status();
    }

    int parkedPulls() {
        return pulls.longPolls().parked();
    }

    /** Stops a slave's features, but keeps the connections of its clients for the next term. */
    void leave() {
        keepsStore = true;
        state.passOn();
        leaveStore(true);
    }

    /** Stops the features, so that the store can close or resign. The relay goes on serving the clients that stay. */
    void leaveStore(boolean consumersStay) {
        keepsConsumers = consumersStay;
        ports.passOn();
        if (isElected && !site.isStandby()) {
            registration().passOn();
        }
        host.close();
    }

    void usePeers(String nameServers, String controllers) {
        host.live().setUnsaved(BrokerConfigKeys.NAMESRV_ADDR, nameServers);
        host.live().setUnsaved(ReplicationKeys.CONTROLLER_ADDR, controllers);
    }

    void usePlanned(ConfigValues planned) {
        host.live().follow(ReplicationKeys.PREFERRED_MASTER, planned);
        host.live().follow(ReplicationKeys.MIN_IN_SYNC_REPLICAS, planned);
        host.live().follow(RetentionKeys.DISK_SPACE_RESERVE, planned);
    }

    private void endHandlers(RelayFeature relaying) {
        if (!keepsStore) {
            relaying.end(keepsConsumers);
        }
    }

    Optional<ClientPorts> openPorts() {
        return Optional.of(ports).filter(ClientPorts::isOpen);
    }

    /** Unregisters, completes requests in flight, and stops all features. */
    @Override
    public void close() {
        host.close();
        registration().leaveIfPassedOn(); // to a term that could not be built
        ports.close(); // the same
    }

    private ReplicationFeature.Config replicating() {
        return new ReplicationFeature.Config(
                config.identity(), config.bindAddress(), config.replication(), config.send());
    }

    private void change(BrokerConfig changed) {
        config = changed;
        limitMessageSize();
        host.store().retention().change(RetentionKeys.read(changed.values()));
    }

    private void limitMessageSize() {
        if (host.isMaster()) {
            host.store().limitMessageSize(config.store().maxMessageBytes());
        }
    }
}
