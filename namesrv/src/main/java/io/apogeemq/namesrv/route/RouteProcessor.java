package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.namesrv.kv.KvConfigs;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Returns the route of a topic: GET_ROUTEINFO_BY_TOPIC (105).
 *
 * <p>Source: wire spec, requests-core, section 7; requests-namesrv, section 6.
 *
 * <p>Threads: io; takes no lock.
 */
public final class RouteProcessor implements RequestProcessor {
    /** Release 4.9.4, the first to accept quoted broker ids. */
    private static final int FIRST_VERSION_WITH_STANDARD_JSON = 401;

    /** A client gives up after 3 s. Brokers register within 2 s. */
    private static final Duration LONGEST_HOLD = Duration.ofSeconds(2);

    private static final Duration TIME_TO_REGISTER = Duration.ofSeconds(10);
    private static final long HOLD_STEP_MILLIS = 100;

    private final RouteTable routes;
    private final KvConfigs configs;
    private final Supplier<RouteRules> rules;
    private final Clock clock;
    private final long startNanos;
    private volatile Set<String> awaited =
            Set.of(); // empty once they have come, or the time is over

    /** Starts the time that brokers get to register, if the rules ask for it. */
    public RouteProcessor(
            RouteTable routes, KvConfigs configs, Supplier<RouteRules> rules, Clock clock) {
        this.routes = routes;
        this.configs = configs;
        this.rules = rules;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** Gives no route in the first seconds while one of these replica sets has no master here. Clients then keep theirs. */
    public RouteProcessor awaiting(Set<String> brokerNames) {
        awaited = Set.copyOf(brokerNames);
        return this;
    }

    private boolean isIncomplete() {
        if (awaited.isEmpty()) {
            return false;
        }
        RouteSnapshot now = routes.snapshot();
        if (clock.nanoTime() - startNanos > TIME_TO_REGISTER.toNanos()
                || awaited.stream()
                        .filter(it -> !routes.borrowed().lenders().containsKey(it))
                        .allMatch(it -> now.group(it).filter(BrokerGroup::hasMaster).isPresent())) {
            awaited = Set.of();
        }
        return !awaited.isEmpty();
    }

    /** A client that has no route yet would fail, so a lookup waits before it is refused. */
    private void hold(
            RemotingCommand request, Reply reply, AddressKind addresses, long sinceNanos) {
        Executor later =
                work ->
                        reply.connection()
                                .ioThread()
                                .schedule(work, HOLD_STEP_MILLIS, TimeUnit.MILLISECONDS);
        if (clock.nanoTime() - sinceNanos > LONGEST_HOLD.toNanos()
                || !reply.handOver(
                        request, later, (kept, same) -> route(kept, same, addresses, sinceNanos))) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "name server not ready: it has just started, and not every replica set has a master here yet; ask again in a few seconds");
        }
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        route(request, reply, AddressKind.askedFor(request));
    }

    /** Answers with these addresses, whatever the request asks for. */
    public void route(RemotingCommand request, Reply reply, AddressKind addresses) {
        route(request, reply, addresses, awaited.isEmpty() ? 0 : clock.nanoTime());
    }

    private void route(
            RemotingCommand request, Reply reply, AddressKind addresses, long sinceNanos) {
        GetRouteInfoRequestHeader header = GetRouteInfoRequestHeader.read(request.fields());
        // A slave looks up the topic of its set before it registers.
        if (isIncomplete() && !awaited.contains(header.topic())) {
            hold(request, reply, addresses, sinceNanos);
            return;
        }
        RouteRules current = rules.get();
        requireTimeToRegister(current);
        RouteSnapshot snapshot = routes.snapshot().showing(addresses);
        Optional<TopicPlacement> topic =
                snapshot.topics()
                        .find(header.topic())
                        .map(snapshot::withWayForRetries)
                        .map(TopicPlacement::asClientsSeeIt);
        boolean isStandard =
                header.acceptStandardJsonOnly()
                        || request.version() >= FIRST_VERSION_WITH_STANDARD_JSON;
        RouteView view = view(header, current);
        BorrowedRoutes borrowed = routes.borrowed().forAnswerTo(request);
        if (borrowed.isEmpty() && !wantsZone(header) && topic.isPresent()) {
            routes.clients()
                    .sendRoute(reply, RouteJson.of(topic.get(), snapshot, view, isStandard));
            return;
        }
        if (borrowed.isEmpty() && topic.isEmpty()) {
            routes.clients().refuseRoute(reply, notFound(header.topic(), snapshot));
            return;
        }
        TopicRouteData own =
                topic.map(it -> snapshot.route(it, view))
                        .orElseGet(
                                () ->
                                        new TopicRouteData(
                                                view.orderConf(),
                                                List.of(),
                                                List.of(),
                                                Map.of(),
                                                Map.of()));
        borrowed.route(header, own, addresses)
                .thenAccept(it -> answer(reply, header, it, isStandard));
    }

    private void answer(
            Reply reply,
            GetRouteInfoRequestHeader header,
            TopicRouteData whole,
            boolean isStandard) {
        if (whole.queueDatas().isEmpty()) {
            routes.clients().refuseRoute(reply, notFound(header.topic(), routes.snapshot()));
            return;
        }
        TopicRouteData route = wantsZone(header) ? inZone(whole, header.zoneName()) : whole;
        routes.clients().sendRoute(reply, isStandard ? route.toJson() : route.toBareKeyJson());
    }

    private static boolean wantsZone(GetRouteInfoRequestHeader header) {
        return header.zoneMode() && !header.zoneName().isEmpty();
    }

    /** Whether routes are held back while brokers register. */
    public boolean isWaitingForBrokers() {
        return clock.nanoTime() - startNanos < rules.get().waitForBrokers().toNanos();
    }

    private void requireTimeToRegister(RouteRules current) {
        if (isWaitingForBrokers()) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "name server not ready: it waits "
                            + current.waitForBrokers().toSeconds()
                            + " s after its start for brokers to register (needWaitForService),"
                            + " ask again later");
        }
    }

    private RouteView view(GetRouteInfoRequestHeader asked, RouteRules current) {
        return new RouteView(
                current.supportActingMaster(),
                current.orderMessageEnable()
                        ? configs.value(KvConfigs.ORDER_NAMESPACE, asked.topic()).orElse("")
                        : "",
                asked.realMasters() ? Optional.empty() : Optional.of(routes.standIns()));
    }

    private static RequestRefused notFound(String topic, RouteSnapshot snapshot) {
        String reason =
                snapshot.hasBrokers()
                        ? "the topic does not exist (registered broker names: "
                                + snapshot.groupCount()
                                + "): create it (mqadmin updateTopic), or send to it if a broker has"
                                + " autoCreateTopicEnable=true"
                        : "no broker is registered here: start one with namesrvAddr set to this name"
                                + " server, or see in the broker's log why it did not register";
        return new RequestRefused(
                ResponseCode.TOPIC_NOT_EXIST,
                "No topic route info in name server for the topic: " + topic + "\n" + reason);
    }

    /** The brokers of the zone, and those without a master, which have no zone. */
    private static TopicRouteData inZone(TopicRouteData route, String zone) {
        List<BrokerData> brokers =
                route.brokerDatas().stream()
                        .filter(
                                broker ->
                                        broker.zoneName().equalsIgnoreCase(zone)
                                                || broker.masterAddress().isEmpty())
                        .toList();
        Set<String> names = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (BrokerData broker : brokers) {
            names.add(broker.brokerName());
            addresses.addAll(broker.brokerAddrs().values());
        }
        List<QueueData> queues =
                route.queueDatas().stream()
                        .filter(here -> names.contains(here.brokerName()))
                        .toList();
        Map<String, List<String>> filterServers =
                route.filterServerTable().entrySet().stream()
                        .filter(servers -> addresses.contains(servers.getKey()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return new TopicRouteData(
                route.orderTopicConf(),
                queues,
                brokers,
                filterServers,
                route.topicQueueMappingByBroker());
    }
}
