package io.apogeemq.broker.replication;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.broker.feature.RunsOn.REPLICATION;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.ResourceType.GROUP;
import static io.apogeemq.remoting.code.RequestCode.COPY_TABLES;
import static io.apogeemq.remoting.code.RequestCode.FETCH_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_CONSUMER_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_DELAY_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_HA_STATUS;
import static io.apogeemq.remoting.code.RequestCode.GET_TIMER_METRICS;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Roles;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.site.Site;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import java.util.Optional;
import java.util.function.Supplier;

/** Copies the master's log and tables to a slave. Any role shows its own tables to other members. */
public final class FollowerFeature {
    private final FeatureHost host;
    private final GroupMembers members;
    private final Optional<Slave> slave;
    private final HaStatusProcessor status;
    private final MasterTables tables;

    private record Slave(Follower follower, TableCopies copies) {}

    /**
     * @param election if a controller elects the master; otherwise name servers know it
     * @param takeSettings puts the copied settings of the replica set into effect
     */
    public FollowerFeature(
            Core core,
            Optional<Election> election,
            Site site,
            Follower.Lookup otherSite,
            StoreChanges changes,
            ReplicationFeature replication,
            DelayFeature delays,
            Runnable takeSettings) {
        FeatureHost host = core.host();
        this.host = host;
        this.members = replication.members();
        Supplier<DelayOffsetTable> delayOffsets;
        if (host.isMaster()) {
            slave = Optional.empty();
            delayOffsets = delays.deliveries()::progress;
        } else {
            // The epochs of a standby are those of its own site's controller.
            var epochs = election.filter(it -> !site.isStandby()).map(Election::epochs);
            Follower.Lookup master =
                    site.isStandby()
                            ? otherSite
                            : election.map(FollowerFeature::lookup).orElse(members::master);
            var follower =
                    new Follower(
                            host,
                            epochs,
                            master,
                            site,
                            changes,
                            cutAt -> core.offsets().truncation().learnOfCut(host.store(), cutAt));
            var copies =
                    new TableCopies(
                            core,
                            follower,
                            delays.copiedProgress(),
                            !site.isStandby(),
                            changes,
                            takeSettings);
            slave = Optional.of(new Slave(follower, copies));
            delayOffsets = copies::delayOffsets;
            host.whenDue("master-expiry", new PeerDeadlines(host.clock(), follower::closeIfSilent));
            host.onStop("following", () -> stop(follower, copies));
        }

        status = new HaStatusProcessor(replication.replicas(), slave.map(Slave::follower));
        tables = new MasterTables(core, delayOffsets, delays::deliveredTimers);
        host.serve(GET_BROKER_HA_STATUS, status, Permission.cluster(GET), IO, ANY_ROLE);
        host.serve(FETCH_STATE, tables::state, Permission.SERVER, REPLICATION, Roles.FOLLOWED);
        host.serve(COPY_TABLES, tables::copy, Permission.SERVER, REPLICATION, Roles.FOLLOWED);
        host.serve(
                GET_ALL_CONSUMER_OFFSET,
                tables::consumerOffsets,
                Permission.listing(GROUP).orVisiblePart().orServer(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_ALL_DELAY_OFFSET,
                tables::delayOffsets,
                Permission.cluster(GET).orServer(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_TIMER_METRICS,
                tables::timerMetrics,
                Permission.cluster(GET).orServer(),
                ADMIN,
                ANY_ROLE);
    }

    private static Follower.Lookup lookup(Election election) {
        return new Follower.Lookup() {
            @Override
            public Optional<Master> get() {
                return election.master().get();
            }

            @Override
            public boolean dispute(Master lacking) {
                return election.onDispute().test(lacking);
            }

            @Override
            public boolean doubts(Master elected) {
                return election.doubts().test(elected);
            }
        };
    }

    /** Call when the ports are open: a master takes a slave whose port refuses for ended. */
    public void start() {
        if (slave.isPresent()) {
            slave.get().follower.start();
            slave.get().copies.start();
        }
    }

    /** A record has reached its queue. Hot. */
    public void onArrival(String topic) {
        if (slave.isPresent() && TopicName.BROKER_STATE.equals(topic)) {
            slave.get().copies.replaySoon();
        }
    }

    /** The master has changed, if this is another one: a slave follows nobody else any more. */
    public void followOnly(Master current) {
        slave.ifPresent(it -> it.follower.followOnly(current));
    }

    /** The address of a slave's configured master, if one is known. May wait for the network. */
    public Optional<String> master() {
        return slave.flatMap(
                it -> members.master().map(Master::address).or(() -> it.follower.state().master()));
    }

    /** The address of the master that a slave follows, or has tried last. Never waits. */
    public Optional<String> followed() {
        return slave.flatMap(it -> it.follower.state().master());
    }

    public Optional<Follower> follower() {
        return slave.map(Slave::follower);
    }

    /** Whether a slave has copied the tables of a master in this term. */
    public boolean hasTables() {
        return slave.filter(it -> it.copies.hasCopied()).isPresent();
    }

    public HaStatusProcessor status() {
        return status;
    }

    public MasterTables tables() {
        return tables;
    }

    private void stop(Follower follower, TableCopies copies) {
        host.client().close(); // or a name server that is frozen would delay the next role
        follower.close();
        copies.close();
    }
}
