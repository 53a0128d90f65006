package io.apogeemq.namesrv;

import static io.apogeemq.remoting.access.Permission.ANYBODY;
import static io.apogeemq.remoting.access.Permission.SERVER;
import static io.apogeemq.remoting.access.Permission.SUPER_USER;
import static io.apogeemq.remoting.code.RequestCode.ADD_WRITE_PERM_OF_BROKER;
import static io.apogeemq.remoting.code.RequestCode.BROKER_HEARTBEAT;
import static io.apogeemq.remoting.code.RequestCode.CLOSE_NODE;
import static io.apogeemq.remoting.code.RequestCode.DELETE_KV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.DELETE_TOPIC_IN_NAMESRV;
import static io.apogeemq.remoting.code.RequestCode.FOUND_CLUSTER;
import static io.apogeemq.remoting.code.RequestCode.GET_ACCESS_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_ADMINISTRATORS;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER;
import static io.apogeemq.remoting.code.RequestCode.GET_AUTHORITIES;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_MEMBER_GROUP;
import static io.apogeemq.remoting.code.RequestCode.GET_GONE_BROKERS;
import static io.apogeemq.remoting.code.RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_KVLIST_BY_NAMESPACE;
import static io.apogeemq.remoting.code.RequestCode.GET_KV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_NAMESRV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_NODE_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_RECENT_LOG;
import static io.apogeemq.remoting.code.RequestCode.GET_ROUTEINFO_BY_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS;
import static io.apogeemq.remoting.code.RequestCode.GET_TOLERATED_CLIENTS;
import static io.apogeemq.remoting.code.RequestCode.GET_TOPICS_BY_CLUSTER;
import static io.apogeemq.remoting.code.RequestCode.GET_UNIT_TOPIC_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_VITALS;
import static io.apogeemq.remoting.code.RequestCode.INSTALL_CERTIFICATE;
import static io.apogeemq.remoting.code.RequestCode.PUT_KV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.PUT_PLAN;
import static io.apogeemq.remoting.code.RequestCode.QUERY_DATA_VERSION;
import static io.apogeemq.remoting.code.RequestCode.REGISTER_BROKER;
import static io.apogeemq.remoting.code.RequestCode.REGISTER_CHANGES;
import static io.apogeemq.remoting.code.RequestCode.REGISTER_TOPIC_IN_NAMESRV;
import static io.apogeemq.remoting.code.RequestCode.REPORT_WAITING;
import static io.apogeemq.remoting.code.RequestCode.RETIRE_BROKER_NAME;
import static io.apogeemq.remoting.code.RequestCode.SHARE_ADMINISTRATORS;
import static io.apogeemq.remoting.code.RequestCode.UNREGISTER_BROKER;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_NAMESRV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.WHO_AM_I;
import static io.apogeemq.remoting.code.RequestCode.WIPE_WRITE_PERM_OF_BROKER;

import io.apogeemq.namesrv.access.AdministratorCache;
import io.apogeemq.namesrv.kv.KvProcessor;
import io.apogeemq.namesrv.route.ClusterProcessor;
import io.apogeemq.namesrv.route.LivenessProcessor;
import io.apogeemq.namesrv.route.RegisterProcessor;
import io.apogeemq.namesrv.route.RouteAdminProcessor;
import io.apogeemq.namesrv.route.RouteProcessor;
import io.apogeemq.namesrv.route.TopicListProcessor;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.server.AccessRequests;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RecentLog;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.server.VitalsRequests;
import java.util.concurrent.Executor;

/** Maps request codes to processors, permissions and threads. A name server knows only the super users of
 * brokers, so whatever clients look up is open to anybody. */
record NamesrvRequests(
        RouteProcessor routes,
        ClusterProcessor clusters,
        TopicListProcessor topics,
        RegisterProcessor brokers,
        LivenessProcessor liveness,
        RouteAdminProcessor routeAdmin,
        KvProcessor kv,
        AdministratorCache administrators,
        CertificateProcessor certificate,
        ConfigProcessor config,
        RequestProcessor node) {

    ProcessorTable table(
            Guard guard,
            AccessRequests access,
            VitalsRequests vitals,
            Executor registry,
            Executor admin,
            RequestTimes times) {
        return ProcessorTable.guardedBy(guard)
                .timedIn(times)
                .on(GET_ROUTEINFO_BY_TOPIC, routes, ANYBODY)
                .on(GET_BROKER_CLUSTER_INFO, clusters::clusterInfo, ANYBODY)
                .on(GET_BROKER_MEMBER_GROUP, clusters::memberGroup, ANYBODY)
                .on(GET_GONE_BROKERS, clusters::gone, ANYBODY, admin)
                .on(REPORT_WAITING, clusters::noteWaiting, SERVER)
                .on(GET_NODE_STATE, node, ANYBODY, admin)
                .on(FOUND_CLUSTER, node, SUPER_USER, admin)
                .on(CLOSE_NODE, node, SUPER_USER, admin)
                .on(PUT_PLAN, node, SERVER, admin)
                .on(REGISTER_BROKER, brokers::register, SERVER, registry)
                .on(REGISTER_CHANGES, brokers::register, SERVER, registry)
                .on(UNREGISTER_BROKER, brokers::unregister, SERVER, registry)
                .on(BROKER_HEARTBEAT, liveness::heartbeat, SERVER)
                .on(QUERY_DATA_VERSION, liveness::queryDataVersion, SERVER)
                .on(GET_ALL_TOPIC_LIST_FROM_NAMESERVER, topics::all, ANYBODY, admin)
                .on(GET_TOPICS_BY_CLUSTER, topics::ofCluster, ANYBODY, admin)
                .on(GET_SYSTEM_TOPIC_LIST_FROM_NS, topics::ofSystem, ANYBODY, admin)
                .on(GET_UNIT_TOPIC_LIST, topics::units, ANYBODY, admin)
                .on(GET_HAS_UNIT_SUB_TOPIC_LIST, topics::withUnitSubscription, ANYBODY, admin)
                .on(
                        GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
                        topics::withUnitSubscriptionOnly,
                        ANYBODY,
                        admin)
                .on(
                        DELETE_TOPIC_IN_NAMESRV,
                        routeAdmin::deleteTopic,
                        SUPER_USER.except(
                                "if the brokers have deleted it already",
                                routeAdmin::hasNoRoute,
                                ANYBODY),
                        registry)
                .on(REGISTER_TOPIC_IN_NAMESRV, routeAdmin::registerTopic, SERVER, registry)
                .on(
                        WIPE_WRITE_PERM_OF_BROKER,
                        routeAdmin::wipeWritePermission,
                        SUPER_USER,
                        registry)
                .on(ADD_WRITE_PERM_OF_BROKER, routeAdmin::addWritePermission, SUPER_USER, registry)
                .on(RETIRE_BROKER_NAME, routeAdmin::retire, SUPER_USER, registry)
                .on(PUT_KV_CONFIG, kv::put, SUPER_USER, admin)
                .on(GET_KV_CONFIG, kv::get, ANYBODY)
                .on(DELETE_KV_CONFIG, kv::delete, SUPER_USER, admin)
                .on(GET_KVLIST_BY_NAMESPACE, kv::list, ANYBODY)
                .on(INSTALL_CERTIFICATE, certificate::install, SUPER_USER, admin)
                .on(GET_AUTHORITIES, certificate::authorities, SUPER_USER.reading(), admin)
                .on(GET_NAMESRV_CONFIG, config::get, Permission.ANY_USER)
                .on(UPDATE_NAMESRV_CONFIG, config::update, SUPER_USER, admin)
                .on(SHARE_ADMINISTRATORS, administrators::share, SERVER, admin)
                .on(GET_ADMINISTRATORS, administrators::versions, SUPER_USER.reading(), admin)
                .on(GET_ACCESS_STATE, access::state, AccessRequests.STATE, admin)
                .on(GET_TOLERATED_CLIENTS, access::tolerated, SUPER_USER.reading(), admin)
                .on(GET_VITALS, vitals::show, VitalsRequests.PERMISSION, admin)
                .on(GET_RECENT_LOG, RecentLog::serve, RecentLog.PERMISSION, admin)
                .on(WHO_AM_I, access::whoAmI, AccessRequests.WHO_AM_I)
                .build();
    }
}
