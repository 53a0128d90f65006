package io.apogeemq.namesrv;

import static io.apogeemq.namesrv.route.AddressKind.EXTERNAL;
import static io.apogeemq.remoting.code.RequestCode.DELETE_TOPIC_IN_NAMESRV;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_MEMBER_GROUP;
import static io.apogeemq.remoting.code.RequestCode.GET_GONE_BROKERS;
import static io.apogeemq.remoting.code.RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_KVLIST_BY_NAMESPACE;
import static io.apogeemq.remoting.code.RequestCode.GET_KV_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_ROUTEINFO_BY_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS;
import static io.apogeemq.remoting.code.RequestCode.GET_TOPICS_BY_CLUSTER;
import static io.apogeemq.remoting.code.RequestCode.GET_UNIT_TOPIC_LIST;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestTimes;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The requests of {@code externalListenPort}: lookups, in which brokers have their external addresses.
 * The port is meant for strangers, so no processor behind it changes anything, and no signature opens more.
 */
record ExternalRequests(NamesrvRequests usual) {
    /**
     * @param known the codes of the usual port; those that are no lookups are refused with the reason
     * @param lists builds long answers
     */
    ProcessorTable table(Set<Integer> known, Executor lists, RequestTimes times) {
        ProcessorTable.Builder table =
                ProcessorTable.builder()
                        .timedIn(times)
                        .on(
                                GET_ROUTEINFO_BY_TOPIC,
                                (request, reply) -> usual.routes().route(request, reply, EXTERNAL))
                        .on(
                                GET_BROKER_CLUSTER_INFO,
                                (request, reply) -> usual.clusters().clusterInfo(reply, EXTERNAL))
                        .on(
                                GET_BROKER_MEMBER_GROUP,
                                (request, reply) ->
                                        usual.clusters().memberGroup(request, reply, EXTERNAL))
                        .on(
                                GET_SYSTEM_TOPIC_LIST_FROM_NS,
                                (request, reply) -> usual.topics().ofSystem(reply, EXTERNAL),
                                lists)
                        .on(GET_GONE_BROKERS, usual.clusters()::goneNames, lists)
                        .on(GET_ALL_TOPIC_LIST_FROM_NAMESERVER, usual.topics()::all, lists)
                        .on(GET_TOPICS_BY_CLUSTER, usual.topics()::ofCluster, lists)
                        .on(GET_UNIT_TOPIC_LIST, usual.topics()::units, lists)
                        .on(
                                GET_HAS_UNIT_SUB_TOPIC_LIST,
                                usual.topics()::withUnitSubscription,
                                lists)
                        .on(
                                GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
                                usual.topics()::withUnitSubscriptionOnly,
                                lists)
                        .on(GET_KV_CONFIG, usual.kv()::get)
                        .on(GET_KVLIST_BY_NAMESPACE, usual.kv()::list)
                        .on(DELETE_TOPIC_IN_NAMESRV, this::confirmDeletion);
        ProcessorTable lookups = table.build();
        for (int code : known) {
            if (lookups.route(code) == null) {
                table.on(code, ExternalRequests::refuse);
            }
        }
        return table.build();
    }

    /** Tools send this after the brokers have deleted the topic, and ours have withdrawn its route by then. */
    private void confirmDeletion(RemotingCommand request, Reply reply) {
        if (usual.routeAdmin().hasNoRoute(request)) {
            reply.succeed();
        } else {
            refuse(request, reply);
        }
    }

    private static void refuse(RemotingCommand request, Reply reply) {
        reply.fail(
                ResponseCode.NO_PERMISSION,
                "this is the name server's externalListenPort, which only answers lookups; send "
                        + RequestCode.nameOf(request.code())
                        + " to its listenPort");
    }
}
