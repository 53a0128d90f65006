package io.apogeemq.broker.admin;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE;
import static io.apogeemq.remoting.code.RequestCode.DELETE_EXPIRED_COMMITLOG;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_RUNTIME_INFO;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_BROKER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.VERIFY_STORE;
import static io.apogeemq.remoting.code.RequestCode.VIEW_BROKER_STATS_DATA;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.store.MessageStore;

/** What administrators see and change of the broker itself: settings, role, statistics, store. */
public final class BrokerAdminFeature {
    /** @param roles takes a role that an operator sets */
    public BrokerAdminFeature(
            FeatureHost host,
            TopicFeature topics,
            StatsFeature stats,
            DelayFeature delays,
            FollowerFeature follower,
            RoleChange.Broker roles) {
        MessageStore store = host.store();
        stats.addStatusRows(follower.status()::rows);
        var runtime =
                new RuntimeTable(
                        store, stats.counters(), delays.timers(), stats::statusRows, host.clock());
        var roleChange = new RoleChange(host.live(), follower::master, roles, host.machine());
        var broker = new BrokerAdmin(host.live(), runtime, roleChange);
        var traffic = new StatsAdmin(stats.counters(), topics.configs());
        var retention = new RetentionAdmin(store.retention());
        host.serve(
                GET_BROKER_RUNTIME_INFO,
                broker::runtimeInfo,
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);
        host.serve(GET_BROKER_CONFIG, broker::show, Permission.cluster(GET), ADMIN, ANY_ROLE);
        host.serve(
                UPDATE_BROKER_CONFIG, broker::update, Permission.cluster(UPDATE), ADMIN, ANY_ROLE);
        host.serve(VIEW_BROKER_STATS_DATA, traffic::view, Permission.cluster(GET), ADMIN, ANY_ROLE);
        host.serve(
                VERIFY_STORE,
                new StoreAdmin(store)::verify,
                StoreAdmin.PERMISSION,
                ADMIN,
                ANY_ROLE);
        host.serve(
                DELETE_EXPIRED_COMMITLOG,
                retention::deleteExpiredLog,
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
        host.serve(
                CLEAN_EXPIRED_CONSUMEQUEUE,
                retention::cleanQueues,
                Permission.cluster(UPDATE),
                IO,
                ANY_ROLE);
    }
}
