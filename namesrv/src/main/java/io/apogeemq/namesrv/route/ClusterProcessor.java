package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.vitals.RecentReports;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists clusters and their members: GET_BROKER_CLUSTER_INFO (106) and GET_BROKER_MEMBER_GROUP
 * (901).
 *
 * <p>Source: wire spec, requests-namesrv, sections 7 and 8.
 *
 * <p>Threads: io, without a lock; {@link #gone} on the admin executor.
 */
public final class ClusterProcessor {
    private static final int MAX_WAITING = 256;
    private static final int MAX_REPORT_BYTES = 4096;

    private final RouteTable routes;
    private final RecentReports<WaitingBroker> waiting;

    /** Answers from this table. */
    public ClusterProcessor(RouteTable routes, Clock clock) {
        this.waiting =
                new RecentReports<>(clock, MAX_WAITING, WaitingBroker.INTERVAL.multipliedBy(3));
        this.routes = routes;
    }

    /** GET_BROKER_CLUSTER_INFO (106). */
    public void clusterInfo(RemotingCommand request, Reply reply) {
        AddressKind addresses = AddressKind.askedFor(request);
        if (request.fields().booleanOr(NodeLookup.OWN, false)) {
            reply.succeed(PeerView.headerOf(routes), own(addresses).toJson());
        } else {
            clusterInfo(reply, addresses);
        }
    }

    private ClusterInfo own(AddressKind addresses) {
        return routes.snapshot().showing(addresses).clusterInfo();
    }

    /** The same with these addresses. */
    public void clusterInfo(Reply reply, AddressKind addresses) {
        routes.borrowed().clusterInfo(own(addresses), addresses).thenAccept(reply::succeedWith);
    }

    /** GET_GONE_BROKERS (30087). */
    public void gone(RemotingCommand request, Reply reply) {
        reply.succeedWith(
                routes.gone(waiting.all().stream().map(RecentReports.Aged::report).toList()));
    }

    /** The same for strangers, who learn nothing of controllers. */
    public void goneNames(RemotingCommand request, Reply reply) {
        reply.succeedWith(routes.gone(List.of()));
    }

    /** REPORT_WAITING (30125). */
    public void noteWaiting(RemotingCommand request, Reply reply) {
        if (request.body().readableBytes() > MAX_REPORT_BYTES) {
            throw RequestRefused.invalid(
                    "the report of a waiting broker has at most " + MAX_REPORT_BYTES + " bytes");
        }
        WaitingBroker broker = WireJson.object(request.bodyBytes()).as(WaitingBroker.class);
        waiting.put(broker.address(), broker);
        reply.succeed();
    }

    /** GET_BROKER_MEMBER_GROUP (901); an unknown group has no members. */
    public void memberGroup(RemotingCommand request, Reply reply) {
        memberGroup(request, reply, AddressKind.askedFor(request));
    }

    /** The same with these addresses. */
    public void memberGroup(RemotingCommand request, Reply reply, AddressKind addresses) {
        BrokerNameHeader header = request.fields().as(BrokerNameHeader.class);
        String set = header.brokerName();
        if (routes.borrowed().lenders().containsKey(set)) {
            routes.borrowed()
                    .clusterInfo(own(addresses), addresses)
                    .thenApply(it -> Optional.ofNullable(it.brokerAddrTable().get(set)))
                    .thenAccept(it -> sendMembers(reply, header, it));
        } else {
            sendMembers(
                    reply,
                    header,
                    routes.snapshot().showing(addresses).group(set).map(BrokerGroup::data));
        }
    }

    private static void sendMembers(
            Reply reply, BrokerNameHeader header, Optional<BrokerData> set) {
        SortedMap<Long, String> members = set.map(BrokerData::brokerAddrs).orElseGet(TreeMap::new);
        reply.succeedWith(
                new BrokerMemberGroup(header.clusterName(), header.brokerName(), members));
    }
}
