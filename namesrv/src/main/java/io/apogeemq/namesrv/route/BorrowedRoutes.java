package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.namesrv.GetTopicsByClusterRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.ExternalLookup;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The replica sets for which another name server answers. Each lookup is passed on, so no topic is copied or gets old.
 * If a lender does not answer, the own registry counts.
 *
 * <p>Threads: immutable. Futures complete on io threads, and never fail.
 *
 * @param lenders the addresses of name servers, by broker name
 * @param caller null, as the clock, only if there are no lenders
 */
record BorrowedRoutes(Map<String, String> lenders, Caller caller, Clock clock) {
    static final BorrowedRoutes NONE = new BorrowedRoutes(Map.of(), null, null);

    /** Our clients give a name server one second. */
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    private static final TopicRouteData NO_ROUTE = TopicRouteData.of(List.of(), List.of());

    boolean isEmpty() {
        return lenders.isEmpty();
    }

    /** A borrower gets nothing that is borrowed, so no lookup goes round in a circle. */
    BorrowedRoutes forAnswerTo(RemotingCommand request) {
        return isEmpty() || request.fields().booleanOr(NodeLookup.OWN, false) ? NONE : this;
    }

    /** Without queues if the topic does not exist. */
    CompletableFuture<TopicRouteData> route(
            GetRouteInfoRequestHeader asked, TopicRouteData own, AddressKind addresses) {
        return ask(
                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                        new GetRouteInfoRequestHeader(
                                asked.topic(), true, "", false, asked.realMasters()),
                        addresses,
                        it -> it.isSuccess() ? TopicRouteData.fromJson(it.body()) : NO_ROUTE)
                .thenApply(lent -> merged(own, lent));
    }

    private static TopicRouteData merged(TopicRouteData own, Map<String, TopicRouteData> lent) {
        Map<String, TopicRouteData> sources = new TreeMap<>(lent);
        own.queueDatas().forEach(it -> sources.putIfAbsent(it.brokerName(), own));
        List<QueueData> queues = new ArrayList<>();
        List<BrokerData> brokers = new ArrayList<>();
        sources.forEach(
                (set, route) -> {
                    route.queueDatas().stream()
                            .filter(it -> it.brokerName().equals(set))
                            .forEach(queues::add);
                    route.brokerDatas().stream()
                            .filter(it -> it.brokerName().equals(set))
                            .forEach(brokers::add);
                });
        String order =
                lent.values().stream()
                        .map(TopicRouteData::orderTopicConf)
                        .reduce(
                                own.orderTopicConf(),
                                (first, next) -> first.isEmpty() ? next : first);
        return new TopicRouteData(
                order, queues, brokers, own.filterServerTable(), own.topicQueueMappingByBroker());
    }

    CompletableFuture<ClusterInfo> clusterInfo(ClusterInfo own, AddressKind addresses) {
        return ask(
                        RequestCode.GET_BROKER_CLUSTER_INFO,
                        CommandHeader.EMPTY,
                        addresses,
                        it -> ClusterInfo.fromJson(it.body()))
                .thenApply(lent -> lent.isEmpty() ? own : mergedInfo(own, lent));
    }

    private static ClusterInfo mergedInfo(ClusterInfo own, Map<String, ClusterInfo> lent) {
        Map<String, BrokerData> sets = new TreeMap<>(own.brokerAddrTable());
        lent.forEach((set, info) -> sets.compute(set, info.brokerAddrTable()::getOrDefault));
        Map<String, List<String>> clusters = new TreeMap<>();
        sets.forEach(
                (set, it) ->
                        clusters.computeIfAbsent(it.cluster(), any -> new ArrayList<>()).add(set));
        return new ClusterInfo(sets, clusters);
    }

    /** The lenders' answers to a request for a list of topics, by broker name. Blocks, so that few lists are in memory. */
    Map<String, List<String>> topics(RemotingCommand request) {
        if (isEmpty()) {
            return Map.of();
        }
        var header = new GetTopicsByClusterRequestHeader(request.fields().stringOr("cluster", ""));
        var bodies = ask(request.code(), header, AddressKind.USUAL, Response::body);
        clock.awaitEnd(bodies, TIMEOUT);
        Map<String, List<String>> lists = new HashMap<>();
        bodies.getNow(Map.of())
                .forEach(
                        (set, body) ->
                                lists.put(set, WireJson.read(body, TopicList.class).topicList()));
        return lists;
    }

    /** Asks each lender once, and returns the answers by broker name. */
    private <T> CompletableFuture<Map<String, T>> ask(
            int code, CommandHeader header, AddressKind addresses, Function<Response, T> read) {
        CommandHeader marked =
                out -> {
                    header.write(out);
                    out.put(NodeLookup.OWN, true);
                    out.put(ExternalLookup.FIELD, addresses == AddressKind.EXTERNAL);
                };
        Map<String, CompletableFuture<Optional<T>>> calls = new HashMap<>();
        for (String lender : new TreeSet<>(lenders.values())) {
            calls.put(
                    lender,
                    caller.ask(lender, RemotingCommand.request(code, marked), TIMEOUT)
                            .thenApply(
                                    it ->
                                            Optional.of(it)
                                                    .filter(BorrowedRoutes::isAnswer)
                                                    .map(read))
                            .exceptionally(silent -> Optional.empty()));
        }
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        done -> {
                            Map<String, T> bySet = new TreeMap<>();
                            lenders.forEach(
                                    (set, lender) ->
                                            calls.get(lender)
                                                    .join()
                                                    .ifPresent(it -> bySet.put(set, it)));
                            return bySet;
                        });
    }

    private static boolean isAnswer(Response response) {
        return response.isSuccess() || response.code() == ResponseCode.TOPIC_NOT_EXIST;
    }
}
