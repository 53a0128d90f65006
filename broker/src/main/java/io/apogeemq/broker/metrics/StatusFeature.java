package io.apogeemq.broker.metrics;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_RUNTIME_INFO;
import static io.apogeemq.remoting.code.RequestCode.VIEW_BROKER_STATS_DATA;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.namesrv.KvTable;

/** Reports the state and traffic of the broker to RocketMQ's tools. */
public final class StatusFeature {
    public StatusFeature(Core core, DelayFeature delays, FollowerFeature follower) {
        FeatureHost host = core.host();
        StatsFeature stats = core.stats();
        stats.addStatusRows(follower.status()::rows);
        var runtime =
                new RuntimeTable(
                        host.store(),
                        stats.counters(),
                        delays.timers(),
                        stats::statusRows,
                        host.clock());
        var traffic = new StatsAdmin(stats.counters(), core.topics().configs());
        host.serve(
                GET_BROKER_RUNTIME_INFO,
                (request, reply) -> reply.succeedWith(new KvTable(runtime.rows())),
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);
        host.serve(VIEW_BROKER_STATS_DATA, traffic::view, Permission.cluster(GET), ADMIN, ANY_ROLE);
    }
}
