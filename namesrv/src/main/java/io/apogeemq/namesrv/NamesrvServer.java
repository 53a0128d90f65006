package io.apogeemq.namesrv;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.access.AdministratorCache;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.raft.RaftConfig.Start;
import io.apogeemq.namesrv.controller.raft.RaftNode;
import io.apogeemq.namesrv.kv.KvConfigs;
import io.apogeemq.namesrv.kv.KvProcessor;
import io.apogeemq.namesrv.metrics.ControllerMetrics;
import io.apogeemq.namesrv.metrics.NamesrvMetrics;
import io.apogeemq.namesrv.route.BrokerDepartures;
import io.apogeemq.namesrv.route.BrokerLiveness;
import io.apogeemq.namesrv.route.ClusterProcessor;
import io.apogeemq.namesrv.route.LifeCheck;
import io.apogeemq.namesrv.route.LivenessProcessor;
import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.namesrv.route.RegisterProcessor;
import io.apogeemq.namesrv.route.RegistryLimits;
import io.apogeemq.namesrv.route.RegistryThread;
import io.apogeemq.namesrv.route.RouteAdminProcessor;
import io.apogeemq.namesrv.route.RouteProcessor;
import io.apogeemq.namesrv.route.RouteTable;
import io.apogeemq.namesrv.route.TopicListProcessor;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.AccessRequests;
import io.apogeemq.remoting.server.ExporterKeys;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.VitalsRequests;
import io.apogeemq.remoting.transport.EventLoops;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A name server. Builds its parts in order and closes them in reverse. Several can run in one
 * process; the io threads belong to the caller. A controller may run beside it, on its own port.
 *
 * <p>Threads: started and closed by one thread. Owns the threads registry, admin-0 and external-0, the last two
 * only while they have work.
 */
public final class NamesrvServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NamesrvServer.class);
    private static final int ADMIN_THREADS = 1; // file changes must stay in order
    private static final int ADMIN_QUEUE = 256;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

    private final NamesrvConfig config;
    private final EventLoops loops;
    private final Clock clock;
    private final Deque<Part> started = new ArrayDeque<>(); // last first
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final RequestTimes times = new RequestTimes();
    private RequestProcessor node = NamesrvServer::refuseForNode; // set before the start
    private RemotingServer server; // set by start
    private LiveConfig live; // set by start
    private Guard guard; // set by start
    private AdministratorCache administrators; // set by start
    private volatile Running running; // null before the start and from the stop on

    /** The parts that health and metrics are read from. */
    private record Running(
            RouteTable routes, RouteProcessor lookups, Optional<ControllerServer> controller) {}

    /** A running part, and how to stop it. */
    private record Part(String name, Runnable stop) {}

    private volatile Set<String> setsOfNode = Set.of();
    private volatile Optional<PeerWatch> peers = Optional.empty();

    /** Creates a name server that is not started. */
    public NamesrvServer(NamesrvConfig config, EventLoops loops) {
        this(config, loops, Clock.SYSTEM);
    }

    NamesrvServer(NamesrvConfig config, EventLoops loops, Clock clock) {
        this.config = requireNonNull(config, "config");
        this.loops = requireNonNull(loops, "loops");
        this.clock = requireNonNull(clock, "clock");
    }

    /**
     * Lets a node answer GET_NODE_STATE and FOUND_CLUSTER on this port. Call before the start.
     *
     * @param brokerNames of the cluster; the first routes wait for their masters
     */
    public void answerForNode(RequestProcessor requests, Set<String> brokerNames) {
        node = requests;
        setsOfNode = brokerNames;
    }

    /** Lets the name server of a node compare itself with the others, until it is closed. Call after the start. */
    public PeerWatch watchPeers(Machine machine, Supplier<PeerWatch.Surroundings> around) {
        peers =
                Optional.of(
                        part(
                                "peers",
                                new PeerWatch(running.routes(), machine, around)::start,
                                PeerWatch::close));
        return peers.get();
    }

    private static void refuseForNode(RemotingCommand request, Reply reply) {
        reply.fail(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "this name server is no part of mqnode");
    }

    /**
     * Starts serving.
     *
     * @throws PortUnavailable if the port can't be bound
     * @throws MqException if the key-value configuration can't be read
     */
    public void start() {
        warnAbout(config);
        try {
            startParts();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void startParts() {
        live = new LiveConfig(config);
        guard =
                part(
                        "guard",
                        () ->
                                Machine.of(loops, clock)
                                        .guard(
                                                config.access(),
                                                live::isAccessLogOnly,
                                                "namesrv",
                                                ""),
                        Guard::close);
        administrators =
                new AdministratorCache(
                        config.access(),
                        config.kvConfigPath().resolveSibling("administrators.json"));
        guard.useRules(administrators::rules);
        KvConfigs kv = part("kv-configs", this::openKvConfigs, none -> {});
        RegistryThread registry =
                part(
                        "registry",
                        () -> new RegistryThread(loops.watch().tasks()),
                        RegistryThread::close);
        BoundedExecutor admin =
                part(
                        "admin",
                        () -> new BoundedExecutor("admin", ADMIN_THREADS, ADMIN_QUEUE),
                        BoundedExecutor::close);
        BrokerLiveness liveness = new BrokerLiveness(clock);
        RouteTable routes =
                new RouteTable(liveness, RegistryLimits.forHeap(Runtime.getRuntime().maxMemory()));
        BrokerDepartures departures = new BrokerDepartures(routes, liveness, registry);
        ConfigProcessor settings = new ConfigProcessor(live);
        RouteProcessor lookups =
                new RouteProcessor(routes, kv, live::routeRules, clock).awaiting(setsOfNode);
        NamesrvRequests requests =
                new NamesrvRequests(
                        lookups,
                        new ClusterProcessor(routes, clock),
                        new TopicListProcessor(routes, live::routeRules),
                        new RegisterProcessor(
                                routes, kv, live::routeRules, new LifeCheck(registry), clock),
                        new LivenessProcessor(liveness),
                        new RouteAdminProcessor(routes),
                        new KvProcessor(kv),
                        administrators,
                        new CertificateProcessor(loops.tls().ownCertificate(), guard),
                        settings,
                        node);
        server =
                part(
                        "server",
                        () -> listen(requests, registry, admin, departures),
                        NamesrvServer::stopServing);
        config.externalServer()
                .ifPresent(external -> startExternalPort(external, requests, routes));
        departures.checkEvery(config.scanInterval());
        Optional<ControllerServer> controller =
                config.hasController()
                        ? Optional.of(
                                startController(
                                        controller(live, settings, loops.control(), Start.LISTED)))
                        : Optional.empty();
        running = new Running(routes, lookups, controller);
    }

    /** It has a thread of its own for lists, so that strangers can't fill the queue of administrators. */
    private void startExternalPort(
            ServerConfig external, NamesrvRequests requests, RouteTable routes) {
        BoundedExecutor lists =
                part(
                        "external-lists",
                        () -> new BoundedExecutor("external", 1, ADMIN_QUEUE),
                        BoundedExecutor::close);
        ProcessorTable table =
                new ExternalRequests(requests)
                        .table(guard.permissions().keySet(), lists, times)
                        .admitting(guard::admitByAddress);
        part(
                "external-server",
                () -> {
                    var listening =
                            new RemotingServer(external, loops, table, routes.clientListener());
                    try {
                        listening.start();
                    } catch (PortUnavailable e) {
                        throw new PortUnavailable(
                                external.bindAddress(),
                                e.port(),
                                NamesrvConfig.EXTERNAL_LISTEN_PORT.name(),
                                e.getCause());
                    }
                    return listening;
                },
                NamesrvServer::stopServing);
    }

    private ControllerServer startController(ControllerServer controller) {
        controller
                .ended()
                .exceptionally(
                        cause -> {
                            failure.completeExceptionally(cause);
                            return null;
                        });
        return part(
                "controller",
                () -> {
                    controller.start();
                    return controller;
                },
                ControllerServer::close);
    }

    /** Whether it is alive and ready, together with its controller. Never blocks. */
    public Health health() {
        Running now = running;
        if (now == null) {
            return Health.notReady("the name server is not running");
        }
        Health own =
                now.lookups().isWaitingForBrokers()
                        ? Health.notReady("waiting for brokers to register (needWaitForService)")
                        : peers.flatMap(PeerWatch::health).orElse(Health.ready("name server"));
        // A controller that was removed from its group stops, and the name server goes on.
        return now.controller()
                .filter(controller -> !controller.ended().isDone())
                .map(controller -> own.and(controller.health()))
                .orElse(own);
    }

    /** Passes on its metrics and those of its controller, each family once. May block. */
    public void collectMetrics(Consumer<MetricSnapshot> out) {
        Running now = running;
        if (now != null) {
            NamesrvMetrics.collect(
                    now.routes().status(), times.rows(), live.config().metricsLabels(), out);
            now.controller()
                    .ifPresent(it -> ControllerMetrics.collect(it, config.metricsLabels(), out));
        }
    }

    /** Fails when the controller beside this name server can't go on; never completes otherwise. */
    public CompletableFuture<Void> failure() {
        return failure.copy();
    }

    private static ControllerServer controller(
            LiveConfig live, ConfigProcessor settings, EventLoops loops, Start start) {
        return new ControllerServer(
                live.config()
                        .controller(
                                start,
                                () -> live.config().allowsUncleanElections(),
                                live::isAccessLogOnly),
                loops,
                settings::get,
                settings::update);
    }

    /** A controller without a name server, not started. */
    public static ControllerServer controllerAlone(NamesrvConfig config, EventLoops loops) {
        return controllerAlone(config, loops, Start.LISTED);
    }

    /** The same for a node, whose plan lists the controllers. */
    public static ControllerServer controllerAlone(
            NamesrvConfig config, EventLoops loops, Start start) {
        warnAbout(config);
        LiveConfig live = new LiveConfig(config);
        return controller(live, new ConfigProcessor(live), loops, start);
    }

    /** Whether the controller of a node with these settings has been a full member of a group. Reads the disk. */
    public static boolean hasControllerData(NamesrvConfig config) {
        return RaftNode.hasData(config.controller(Start.JOIN, () -> false, () -> false).raft());
    }

    private static void warnAbout(NamesrvConfig config) {
        config.notice().ifPresent(log::warn);
        log.info("{}", config.accessSummary());
        ExporterKeys.unsupported(config.values())
                .ifPresent(
                        type ->
                                log.warn(
                                        "metricsExporterType={} is not supported; scrape /metrics instead",
                                        type));
    }

    private KvConfigs openKvConfigs() {
        try {
            return KvConfigs.open(config.kvConfigPath());
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "key-value configuration can't be read: " + e.getMessage(),
                    e);
        }
    }

    private RemotingServer listen(
            NamesrvRequests requests,
            RegistryThread registry,
            BoundedExecutor admin,
            BrokerDepartures departures) {
        var vitals = new VitalsRequests(loops.watch(), clock, this::health, Optional::empty);
        var access = new AccessRequests(guard, config.server().bindAddress());
        RemotingServer listening =
                new RemotingServer(
                        config.server(),
                        loops,
                        requests.table(guard, access, vitals, registry, admin, times),
                        departures);
        listening.start();
        return listening;
    }

    private static void stopServing(RemotingServer server) {
        server.drain(DRAIN_TIMEOUT);
        server.close();
    }

    private <T> T part(String name, Supplier<T> start, Consumer<T> stop) {
        long startNanos = System.nanoTime();
        T part = start.get();
        started.push(new Part(name, () -> stop.accept(part)));
        log.info("started part={} millis={}", name, millisSince(startNanos));
        return part;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Accepts the users of a broker in the same process in place of its own. Call after the start. */
    public void useRules(Supplier<AccessRules> current) {
        guard.useRules(current);
        administrators.retire();
    }

    /** Takes a changed setting of a broker in the same process, without saving it. Call after the start. */
    public void useSetting(String key, String value) {
        live.setUnsaved(key, value);
    }

    /** What each request needs, by code. Call after the start. */
    public Map<Integer, Permission> permissions() {
        return guard.permissions();
    }

    /** The port it listens on. */
    public int port() {
        return server.port();
    }

    /** Completes requests in flight, for up to a second, and stops. */
    @Override
    public void close() {
        running = null;
        while (!started.isEmpty()) {
            Part part = started.pop();
            long startNanos = System.nanoTime();
            part.stop().run();
            log.info("stopped part={} millis={}", part.name(), millisSince(startNanos));
        }
    }
}
