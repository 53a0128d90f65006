package io.apogeemq.broker.metrics;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_RUNTIME_INFO;
import static io.apogeemq.remoting.code.RequestCode.VIEW_BROKER_STATS_DATA;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.admin.ViewBrokerStatsDataRequestHeader;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reports the state and traffic of the broker to RocketMQ's tools. */
public final class StatusFeature {
    public StatusFeature(Core core, DelayFeature delays, FollowerFeature follower) {
        FeatureHost host = core.host();
        StatsFeature stats = core.stats();
        stats.addStatusRows(follower.status()::rows);

        var runtime = new RuntimeTable(core, delays.timers());
        host.serve(
                GET_BROKER_RUNTIME_INFO,
                (request, reply) -> {
                    Map<String, String> rows = new TreeMap<>(runtime.rows());
                    host.guard()
                            .refusedClient(reply.rights())
                            .ifPresent(it -> rows.put(StatusKeys.REFUSED_CLIENT, it));
                    boolean isWhole = reply.rights().sightIn(request).isWhole();
                    reply.succeedWith(
                            new KvTable(
                                    isWhole
                                            ? rows
                                            : OnlyVisible.part(
                                                    rows, Set.of(StatusKeys.STANDBY_OF))));
                },
                Permission.cluster(GET).orVisiblePart(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                VIEW_BROKER_STATS_DATA,
                (request, reply) -> view(core, request, reply),
                Permission.using(
                        "Get on the cluster; for the traffic of a topic or group, any right on it",
                        StatusFeature::requireStatistic),
                ADMIN,
                ANY_ROLE);
    }

    /** The key of a group's statistic is topic@group. */
    private static void requireStatistic(RemotingCommand request, Rights rights) {
        var header = request.fields().as(ViewBrokerStatsDataRequestHeader.class);
        String key = header.statsKey();
        int at = key.indexOf('@');
        boolean isOwn =
                header.statsName().startsWith("TOPIC_")
                        ? rights.sight().hasTopic(key)
                        : header.statsName().startsWith("GROUP_")
                                && at > 0
                                && rights.sight().hasGroup(key.substring(at + 1));
        if (!isOwn) {
            rights.requireCluster(List.of(GET));
        }
    }

    /** One named statistic of the last minute, hour and day. */
    private static void view(Core core, RemotingCommand request, Reply reply) {
        var header = request.fields().as(ViewBrokerStatsDataRequestHeader.class);
        Optional<BrokerStatsData> data =
                core.stats()
                        .counters()
                        .view(
                                header.statsName(),
                                header.statsKey(),
                                topic -> core.topics().configs().find(topic).isPresent());
        if (data.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "The stats <" + header.statsName() + "> <" + header.statsKey() + "> not exist");
            return;
        }
        reply.succeedWith(data.get());
    }
}
