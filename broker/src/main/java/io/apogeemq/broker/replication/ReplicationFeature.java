package io.apogeemq.broker.replication;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.FOLLOWED;
import static io.apogeemq.broker.feature.RunsOn.REPLICATION;
import static io.apogeemq.remoting.code.RequestCode.ATTACH_REPLICA;
import static io.apogeemq.remoting.code.RequestCode.ATTACH_STANDBY;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.repair.RepairFeature;
import io.apogeemq.broker.send.SendConfig;
import io.apogeemq.broker.site.Site;
import io.apogeemq.remoting.access.Permission;
import java.util.Optional;
import java.util.function.Supplier;

/** Sends the log to other members of the group, and knows when a message may be acknowledged. */
public final class ReplicationFeature {
    /** The settings of this feature, as they are at one moment. */
    public record Config(
            BrokerIdentity identity,
            String bindAddress,
            ReplicationConfig replication,
            SendConfig send) {}

    private final FeatureHost host;
    private final GroupMembers members;
    private final Replication replicas;
    private final Optional<AckPolicy> acks;

    public ReplicationFeature(
            FeatureHost host,
            Supplier<Config> current,
            Leadership leadership,
            Site site,
            Optional<Election> election,
            RepairFeature repair) {
        this.host = host;
        Config config = current.get();
        members =
                new GroupMembers(config.identity, host.nameServers(), host.client(), host.clock());
        replicas =
                new Replication(
                        host,
                        config.replication,
                        leadership,
                        site,
                        election.map(Election::epochs),
                        members::slaves);
        acks = host.onMaster(() -> newAcks(config.send));

        repair.remember(host, replicas.standbys()::status);
        var attach = repair.repairingFirst(replicas::attach);
        host.serve(ATTACH_REPLICA, attach, Permission.SERVER, REPLICATION, ANY_ROLE);
        host.serve(ATTACH_STANDBY, attach, Permission.SERVER, REPLICATION, FOLLOWED);
        host.live().onChange(() -> change(current.get()));
        host.onStart(
                () -> {
                    host.store().onWritten(replicas::wake);
                    replicas.start(config.bindAddress);
                });
        host.onStop("replication", replicas);
    }

    /** Empty on a slave. */
    public Optional<AckPolicy> acks() {
        return acks;
    }

    /** The brokers that follow this one. */
    public Replication replicas() {
        return replicas;
    }

    /** Whether there are slaves that may serve consumers of old messages. */
    public boolean slavesRead() {
        return host.live().values().bool(ReplicationKeys.SLAVE_READ_ENABLE)
                && (!host.isMaster() || replicas.hasReplicas());
    }

    GroupMembers members() {
        return members;
    }

    private AckPolicy newAcks(SendConfig config) {
        return new AckPolicy(
                config.waitsForFlush(),
                config.ackTimeout(),
                host.store().confirmed(),
                replicas.replicas(),
                host.scheduler(),
                host.clock());
    }

    private void change(Config config) {
        acks.ifPresent(it -> it.change(config.send.ackTimeout()));
        replicas.change(config.replication);
        members.change(config.identity, host.nameServers());
    }
}
