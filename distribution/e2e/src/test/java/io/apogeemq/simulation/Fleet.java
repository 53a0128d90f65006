package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.namesrv.kv.KvConfigs;
import io.apogeemq.namesrv.route.BrokerDepartures;
import io.apogeemq.namesrv.route.BrokerLiveness;
import io.apogeemq.namesrv.route.ClusterProcessor;
import io.apogeemq.namesrv.route.LifeCheck;
import io.apogeemq.namesrv.route.LivenessProcessor;
import io.apogeemq.namesrv.route.RegisterProcessor;
import io.apogeemq.namesrv.route.RegistryLimits;
import io.apogeemq.namesrv.route.RegistryThread;
import io.apogeemq.namesrv.route.RouteAdminProcessor;
import io.apogeemq.namesrv.route.RouteProcessor;
import io.apogeemq.namesrv.route.RouteRules;
import io.apogeemq.namesrv.route.RouteTable;
import io.apogeemq.namesrv.route.TopicListProcessor;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three broker names with a real registry of routes, and the kills that strike them. One name may be a pair that fails over. */
final class Fleet implements AutoCloseable {
    static final RequestProcessor NO_NODE =
            (request, reply) -> reply.fail(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "no node");

    private static final Logger log = LoggerFactory.getLogger(Fleet.class);

    private final Timeline time;
    private final Network network;
    private final EventLoops unusedLoops = new EventLoops("unused", 1, EventLoops.Transport.AUTO);
    private final SortedMap<String, List<BrokerHost>> hosts = new TreeMap<>(); // by broker name
    private final List<Terminal> terminals = new ArrayList<>();
    private final AdminClient admin;
    private final FlushMode flush;
    private int kills;
    private int machines;
    private boolean isCalm;

    Fleet(Timeline time) {
        this.time = time;
        this.network = new Network(time);
        this.admin = terminal().admin();
        this.flush = Layout.drawFlush(time);
    }

    void start() {
        serveRoutes(new SimulatedProcess(time, network, NameServer.HOST));
        String pair = time.anyOf(List.of("a", "b", "c", "", "", "", "", "", ""));
        if (!pair.isEmpty()) {
            new ControllerGroup(time, network, false, group -> {}).restart(0);
        }
        int number = 0;
        for (String name : List.of("a", "b", "c")) {
            boolean isPair = name.equals(pair);
            var kind = isPair ? Layout.Kind.ELECTED : Layout.Kind.ASYNC_MASTER;
            var layout = new Layout(kind, isPair ? 2 : 1, 1, flush, false, true);
            for (int i = 0; i < layout.brokers(); i++) {
                var host =
                        new BrokerHost(
                                time,
                                network,
                                layout,
                                ++number,
                                "brokerName=" + name,
                                "autoCreateTopicEnable=false",
                                "messageDelayLevel=1s 8s 1s");
                host.configure(true);
                host.start();
                hosts.computeIfAbsent(name, it -> new ArrayList<>()).add(host);
            }
        }
    }

    static void serveRoutes(SimulatedProcess process) {
        serveRoutes(process, NO_NODE, Set.of());
    }

    /** @param node answers for the node of this NameServer */
    static RouteTable serveRoutes(
            SimulatedProcess process, RequestProcessor node, Set<String> awaited) {
        return serveRoutes(process, node, awaited, it -> it);
    }

    /** @param watch comes between the brokers' registrations and the registry */
    static RouteTable serveRoutes(
            SimulatedProcess process,
            RequestProcessor node,
            Set<String> awaited,
            UnaryOperator<RequestProcessor> watch) {
        var registry = new RegistryThread(process.scheduler("registry"));
        var liveness = new BrokerLiveness(process);
        var routes = new RouteTable(liveness, RegistryLimits.forHeap(1L << 28));
        KvConfigs none = noConfigs();
        var brokers =
                new RegisterProcessor(
                        routes, none, () -> RouteRules.DEFAULT, new LifeCheck(registry), process);
        var clusters = new ClusterProcessor(routes, process);
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                new RouteProcessor(routes, none, () -> RouteRules.DEFAULT, process)
                                        .awaiting(awaited))
                        .on(RequestCode.REGISTER_BROKER, watch.apply(brokers::register))
                        .on(RequestCode.REGISTER_CHANGES, watch.apply(brokers::register))
                        .on(RequestCode.UNREGISTER_BROKER, brokers::unregister)
                        .on(
                                RequestCode.BROKER_HEARTBEAT,
                                new LivenessProcessor(liveness)::heartbeat)
                        .on(
                                RequestCode.QUERY_DATA_VERSION,
                                new LivenessProcessor(liveness)::queryDataVersion)
                        .on(RequestCode.GET_BROKER_CLUSTER_INFO, clusters::clusterInfo)
                        .on(RequestCode.GET_BROKER_MEMBER_GROUP, clusters::memberGroup)
                        .on(RequestCode.GET_GONE_BROKERS, clusters::gone)
                        .on(RequestCode.REPORT_WAITING, clusters::noteWaiting)
                        .on(RequestCode.RETIRE_BROKER_NAME, new RouteAdminProcessor(routes)::retire)
                        .on(
                                RequestCode.WIPE_WRITE_PERM_OF_BROKER,
                                new RouteAdminProcessor(routes)::wipeWritePermission)
                        .on(RequestCode.GET_NODE_STATE, node)
                        .on(RequestCode.FOUND_CLUSTER, node)
                        .on(RequestCode.PUT_PLAN, node)
                        .on(
                                RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                                new TopicListProcessor(routes, () -> RouteRules.DEFAULT)::all,
                                process.workers("lists", 1, 256))
                        .on(
                                RequestCode.DELETE_TOPIC_IN_NAMESRV,
                                new RouteAdminProcessor(routes)::deleteTopic)
                        .build();
        var departures = new BrokerDepartures(routes, liveness, registry);
        if (!awaited.isEmpty()) { // on a node
            departures.checkEvery(Duration.ofSeconds(5));
        }
        process.server(ServerConfig.onPort(NameServer.PORT), table, departures).start();
        return routes;
    }

    private static KvConfigs noConfigs() {
        try {
            return KvConfigs.open(Path.of("target", "no-such-kvConfig.json"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- the machines of clients

    Network network() {
        return network;
    }

    Terminal terminal() {
        var terminal = new Terminal(time, network, nextHost(), NameServer.ADDRESS, unusedLoops);
        terminals.add(terminal);
        return terminal;
    }

    RoutedClient client() {
        return new RoutedClient(time, network, new SimulatedProcess(time, network, nextHost()));
    }

    private String nextHost() {
        machines++;
        return "127.1." + machines / 250 + "." + (1 + machines % 250);
    }

    /** For the test's own questions. */
    AdminClient admin() {
        return admin;
    }

    // ---- the brokers

    /** Without those that are retired. */
    List<String> names() {
        return List.copyOf(hosts.keySet());
    }

    String master(String name) {
        return admin.cluster().master(name).address();
    }

    /** Shuts a drained broker down for good. */
    void retire(String name) {
        log.info("retiring {}", name);
        awaitWhole();
        hosts.remove(name).forEach(host -> host.stop(Long.MAX_VALUE / 2));
        kills++;
    }

    /** Goes on until {@link #calm}. None of these faults may lose a message. */
    void strikeNowAndThen() {
        time.after(
                3 * Timeline.SECOND + time.upTo(30 * Timeline.SECOND),
                () -> {
                    if (!isCalm) {
                        strike(time.anyOf(hosts.get(time.anyOf(names()))));
                        strikeNowAndThen();
                    }
                });
    }

    private void strike(BrokerHost host) {
        long downNanos = time.upTo(6 * Timeline.SECOND);
        log.info("striking {} for {} ms", host, downNanos / Timeline.MILLISECOND);
        kills++;
        if (time.oneIn(4)) {
            host.stop(downNanos);
        } else if (flush != ASYNC_FLUSH && time.oneIn(2)) {
            host.cutPower(downNanos);
        } else {
            host.kill(downNanos);
        }
    }

    void calm() {
        isCalm = true;
    }

    /** The result of some work, if all brokers were up and registered throughout. */
    <T> Optional<T> undisturbed(Supplier<T> work) {
        int killsBefore = kills;
        try {
            boolean isWhole =
                    hosts.values().stream().flatMap(List::stream).allMatch(BrokerHost::isRunning)
                            && admin.cluster().masters().stream()
                                    .map(BrokerNode::brokerName)
                                    .toList()
                                    .equals(names());
            return isWhole
                    ? Optional.of(work.get()).filter(it -> kills == killsBefore)
                    : Optional.empty();
        } catch (ClientException e) {
            log.info("disturbed: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Repeats work until it succeeds on a whole cluster. */
    void insist(String what, Supplier<Boolean> work) {
        long deadline = time.now() + 60 * Timeline.SECOND;
        while (!undisturbed(work).orElse(false)) {
            time.check(time.now() < deadline, () -> "it is impossible to " + what);
            time.sleep(Timeline.SECOND / 2);
        }
    }

    /** The same for a command of mqadmin. */
    void insist(String command) {
        insist(command, () -> run(command).hasSucceeded());
    }

    void awaitWhole() {
        insist("find all brokers", () -> true);
    }

    Terminal run(String command) {
        return terminal().start(command, 0).endWithin(20 * Timeline.SECOND);
    }

    @Override
    public void close() {
        terminals.forEach(Terminal::close);
        unusedLoops.close();
    }
}
