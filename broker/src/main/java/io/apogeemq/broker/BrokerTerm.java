package io.apogeemq.broker;

import io.apogeemq.broker.access.AccessFeature;
import io.apogeemq.broker.access.GuardFeature;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.ack.ChangeAcks;
import io.apogeemq.broker.backup.BackupFeature;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.copyjob.CopyJobFeature;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.FailoverFeature;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.failover.Takeover;
import io.apogeemq.broker.feature.ClientPorts;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.growth.GrowthFeature;
import io.apogeemq.broker.inspect.InspectFeature;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.lock.LockFeature;
import io.apogeemq.broker.metrics.MetricsFeature;
import io.apogeemq.broker.metrics.StatusFeature;
import io.apogeemq.broker.offset.ElderGroupsFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.query.QueryFeature;
import io.apogeemq.broker.reconfigure.ReconfigureFeature;
import io.apogeemq.broker.reconfigure.RoleChange;
import io.apogeemq.broker.registration.NamesrvRegistration;
import io.apogeemq.broker.registration.RegistrationFeature;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.replication.Replication;
import io.apogeemq.broker.replication.ReplicationFeature;
import io.apogeemq.broker.replication.StoreChanges;
import io.apogeemq.broker.retry.RetryFeature;
import io.apogeemq.broker.send.SendFeature;
import io.apogeemq.broker.send.SendFeature.Needs;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.stats.BrokerStats;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.storage.StorageFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The features of a broker, for as long as it has one role. They are built and started in the order
 * of the list, and stopped in reverse. A slave's features pass their tables on to the next term.
 *
 * <p>Threads: built, started and closed by one thread.
 */
final class BrokerTerm implements ArrivalListener, AutoCloseable {
    private final FeatureHost host;
    private final StateFeature state;
    private final AccessFeature access;
    private final TopicFeature topics;
    private final GroupFeature groups;
    private final OffsetFeature offsets;
    private final ReplicationFeature replication;
    private final DelayFeature delays;
    private final PullFeature pulls;
    private final PopFeature pops;
    private final CopyJobFeature copyJobs;
    private final GrowthFeature growth;
    private final FollowerFeature follower;
    private final ClientPorts ports;
    private final RegistrationFeature registration;
    private final MetricsFeature metrics;
    private volatile BrokerConfig config; // with the changes made at run time; written by: admin

    /**
     * Builds the features without serving yet.
     *
     * @param store open, but without new messages until {@link #start}
     * @param leadership by what right a master is the master
     * @param election if a controller elects the master
     * @param storeChanges for a replica whose log differs from its master's
     * @param roles takes a role that an operator sets
     * @param before a slave's term over the same store, after its {@link #leave}
     */
    BrokerTerm(
            BrokerConfig inRole,
            MemberStore store,
            UserSources users,
            BrokerStats counters,
            Leadership leadership,
            Optional<Election> election,
            StoreChanges storeChanges,
            RoleChange.Broker roles,
            Optional<BrokerTerm> before,
            Machine machine) {
        config = inRole;
        LiveConfig live =
                before.isPresent()
                        ? before.get().host.live()
                        : new LiveConfig(config.values(), config.file(), machine.clock());
        live.replace(config.values());
        live.onChange(() -> change(inRole.with(live.values()))); // before the listeners of features
        host = new FeatureHost(config.identity(), live, store.get(), config.configDir(), machine);
        try {
            limitMessageSize(); // a store that was opened again has the limit of the start
            var takeover = Takeover.of(host, leadership, store.isIncomplete());

            // Tables
            var changeAcks =
                    new ChangeAcks(host.store(), () -> replication().replicas(), host.scheduler());
            state = new StateFeature(host, changeAcks, before.map(it -> it.state));
            access =
                    new AccessFeature(
                            host, state, users, this::followedMaster, before.map(it -> it.access));
            var stats = new StatsFeature(host, counters);
            topics =
                    new TopicFeature(
                            host,
                            state,
                            config.topics(),
                            takeover.isPromoted(),
                            stats,
                            () -> registration().changesRegistered(),
                            before.map(it -> it.topics));
            groups =
                    new GroupFeature(
                            host,
                            state,
                            topics,
                            stats,
                            this::nameServers,
                            before.map(it -> it.groups));
            offsets =
                    new OffsetFeature(
                            host, state, takeover, topics, groups, before.map(it -> it.offsets));
            Takeover.complete(host);
            new ElderGroupsFeature(host, topics, offsets, this::nameServers);

            // Messages
            replication = new ReplicationFeature(host, this::replicating, leadership, election);
            Supplier<AckPolicy> acks = replication::acks;
            new LockFeature(host, topics, groups, acks);
            delays =
                    new DelayFeature(
                            host, config.store(), config.timers(), config.send(), topics, acks);
            var transactions = new TransactionFeature(host, groups, offsets, delays, stats, acks);
            var needs =
                    delays.timers()
                            .map(it -> new Needs(acks.get(), transactions.open(), it::count));
            var flow = new FlowFeature(host, state, topics, groups, stats);
            var sends =
                    new SendFeature(host, () -> config.send(), topics, groups, stats, flow, needs);
            new RetryFeature(host, topics, groups, offsets, delays, sends, stats, acks);
            pulls =
                    new PullFeature(
                            host,
                            () -> config.pull(),
                            state,
                            topics,
                            groups,
                            offsets,
                            stats,
                            flow,
                            replication::slavesRead);
            pops =
                    new PopFeature(
                            host,
                            new PopFeature.Needs(
                                    state, topics, groups, offsets, stats, delays, flow, sends,
                                    pulls, acks),
                            before.map(it -> it.pops));
            copyJobs =
                    new CopyJobFeature(
                            host,
                            state,
                            topics,
                            groups,
                            offsets,
                            delays,
                            pulls,
                            pops,
                            acks,
                            this::nameServers,
                            before.map(it -> it.copyJobs));
            growth =
                    new GrowthFeature(
                            host,
                            state,
                            topics,
                            groups,
                            offsets,
                            stats,
                            delays,
                            before.map(it -> it.growth));
            new QueryFeature(host, state);
            follower =
                    new FollowerFeature(
                            host,
                            state,
                            election,
                            storeChanges,
                            replication,
                            topics,
                            groups,
                            offsets,
                            delays);

            // Administration
            new GuardFeature(host, config.bindAddress());
            new FailoverFeature(host, election);
            new BackupFeature(host, follower.tables());
            new StorageFeature(host);
            new ReconfigureFeature(host, follower, roles);
            new StatusFeature(host, topics, stats, delays, follower);
            var lag = new LagFeature(host, topics, groups, offsets, stats, delays, pops);
            new InspectFeature(host, topics, groups, offsets, stats, flow, pops, lag);

            // Clients come last and leave first. Nothing below declares a request.
            ports = new ClientPorts(host, config.bindAddress(), before.map(it -> it.ports));
            host.onStart(follower::start);
            registration =
                    new RegistrationFeature(
                            host,
                            () -> config.identity(),
                            () -> config.registration(),
                            leadership,
                            topics.configs(),
                            before.map(it -> it.registration));
            host.onStop("waiting pulls", pulls.longPolls()::close);
            metrics =
                    new MetricsFeature(
                            host,
                            new MetricsFeature.Sources(
                                    counters,
                                    topics.configs(),
                                    groups,
                                    lag,
                                    delays,
                                    transactions,
                                    flow,
                                    pulls,
                                    pops,
                                    follower,
                                    registration));
        } catch (RuntimeException | Error e) {
            host.close();
            throw e;
        }
    }

    private Optional<String> followedMaster() {
        return follower.followed();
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

    void useNameServers(String fetched) {
        host.live().setFetchedNameServers(fetched);
    }

    void follow(Master current) {
        follower.followOnly(current);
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
        ports.passOn();
        host.close();
    }

    /** Unregisters, completes requests in flight, and stops all features. */
    @Override
    public void close() {
        host.close();
        ports.close(); // if they were kept for a term that could not be built
    }

    private List<String> nameServers() {
        return config.registration().nameServers();
    }

    private ReplicationFeature.Config replicating() {
        return new ReplicationFeature.Config(
                config.identity(),
                config.bindAddress(),
                nameServers(),
                config.replication(),
                config.send());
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
