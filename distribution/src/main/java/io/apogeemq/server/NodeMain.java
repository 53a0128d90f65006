package io.apogeemq.server;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.access.UserSources;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.monitoring.MetricSource;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.monitoring.PlanMetrics;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.DataOwner;
import io.apogeemq.node.Founding;
import io.apogeemq.node.ImageVolume;
import io.apogeemq.node.JoinMarker;
import io.apogeemq.node.MovedStores;
import io.apogeemq.node.Mover;
import io.apogeemq.node.NodeBrokers;
import io.apogeemq.node.NodeClosing;
import io.apogeemq.node.NodeController;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.node.NodeNetwork;
import io.apogeemq.node.NodeRequests;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.PlanWatch;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** Runs all servers of one machine of a cluster in one process. */
public final class NodeMain implements ServerProgram {
    private static final String USAGE =
            """
            usage: mqnode FOLDER [options] [key=value ...]
              FOLDER                   this machine's folder from 'mqadmin initCluster'
              -p, --printConfigItem    print the effective settings of each server and exit
                  --version            print the version and exit
              -h, --help               print this and exit
            Precedence: key=value arguments, environment (APOGEE_KEY_NAME), node.conf.
            """;

    /** Starts the node and waits for a signal to stop it. */
    public static void main(String[] args) throws InterruptedException {
        // The first logger opens the file, so this class has none.
        logDir(List.of(args))
                .ifPresentOrElse(
                        dir ->
                                System.getProperties()
                                        .putIfAbsent("apogeemq.logDir", dir.toString()),
                        () -> System.setProperty("apogeemq.logTo", "stdout"));
        ServerMain.run(new NodeMain(), args);
    }

    /** Empty if no server will start. */
    private static Optional<Path> logDir(List<String> args) {
        if (args.isEmpty() || args.stream().anyMatch(it -> it.startsWith("-"))) {
            return Optional.empty();
        }
        Path folder = Path.of(args.get(0)).toAbsolutePath();
        ConfigSchema schema =
                ConfigSchema.builder().add(NodeKeys.STATE_DIR, ConfigSchema.STRICT).build();
        Function<Map<String, String>, ConfigValues> settings =
                variables ->
                        schema.resolver()
                                .file(ConfigFile.read(folder.resolve(NodeFiles.SETTINGS)))
                                .environment(variables)
                                .words(args.subList(1, args.size()))
                                .option("mqnode", ConfigSchema.STRICT, "false")
                                .resolve();
        try {
            ConfigValues values = ImageVolume.resolve(folder, System.getenv(), settings);
            return Optional.of(NodeKeys.stateDir(folder, values).resolve(NodeFiles.LOGS));
        } catch (ConfigException reportedByTheStart) {
            return Optional.empty();
        }
    }

    @Override
    public String usage() {
        return USAGE;
    }

    @Override
    public Options options() {
        return new Options().addOption("p", "printConfigItem", false, "print the settings");
    }

    @Override
    public List<String> run(Start start) throws ParseException {
        if (start.line().getArgList().isEmpty() || start.configFile().isPresent()) {
            throw new ParseException("name the folder of this node, without -c");
        }
        NodeSettings node = checkedSettings(start);
        start.warnings().check(node.given());
        if (start.line().hasOption("p")) {
            return printed(node);
        }
        node.overridden().forEach(start.warnings()::add);
        ImageVolume.warning(node, start.environment()).ifPresent(start.warnings()::add);
        PeerSettings.warnings(node.given()).forEach(start.warnings()::add);

        OwnNames.IN_DNS.await(node.given(), start.parts());
        OwnNames.IN_DNS.awaitOwnAddress(node, start.parts());
        var network = new NodeNetwork(node);
        network.checkMachine(start.warnings()::add);
        network.requireFreePorts();
        MovedStores.check(node);
        List<String> lines = startServers(start, node);
        network.unreachablePeers().forEach(start.warnings()::add);
        return lines;
    }

    /** Throws what is wrong with the settings of any server, before one of them starts. */
    private static NodeSettings checkedSettings(Start start) {
        List<String> args = start.line().getArgList();
        NodeSettings node =
                NodeSettings.read(
                        Path.of(args.get(0)), start.environment(), args.subList(1, args.size()));
        node.brokers().forEach(broker -> UserSources.check(broker.values()));
        node.nameServer();
        node.controller();
        new DataOwner(node).check();
        return node;
    }

    /** The order of the start, and in reverse of the stop. */
    private static List<String> startServers(Start start, NodeSettings written) {
        Parts parts = start.parts();
        Consumer<String> warn = start.warnings()::add;
        ConfigValues shared = written.shared();
        EventLoops loops = parts.add(BrokerMain.ioThreads(shared, warn));
        loops.lockdown().trustOnlyRegistrations();
        EventLoops routing = loops.separateRouting();
        TlsStart.rehearse(loops, () -> checkedSettings(start).shared());
        loops.watch().rehearsal().belongToNode(written.name());
        MonitoringPort monitoring = parts.add(new MonitoringPort(routing, BrokerMain.STARTING));
        monitoring.open(shared, MetricsKeys.PORT);
        DurableFiles disk = DurableFiles.onDisk();
        PlanWatch watch = parts.add(new PlanWatch(written, disk, disk, Machine.of(routing)));
        watch.catchUp(it -> NodeBrokers.hasStores(StoreFiles.onDisk(), it));
        NodeSettings node = watch.settings();
        new DataOwner(node).note();

        var marker = new JoinMarker(disk, watch::settings);
        var brokers =
                new NodeBrokers(
                        NodeSettings::broker,
                        marker,
                        Machine.of(loops),
                        StoreFiles.onDisk(),
                        ServerMain::reason);
        NamesrvServer nameServer = parts.add(new NamesrvServer(node.nameServer(), routing));
        NodeController controller =
                parts.add(new NodeController(() -> watch.settings().controller(), loops.control()));
        Founding founding =
                parts.add(
                        new Founding(
                                watch::settings,
                                marker,
                                Founding.Servers.of(controller, brokers),
                                Machine.of(routing)));
        Mover mover = new Mover(watch, founding::giveUpControllerData, Machine.of(routing));
        var requests =
                new NodeRequests(founding, watch, mover, brokers::roomBytes, brokers::logBytes);
        var closing = new NodeClosing(watch, loops.lockdown());
        closing.onTlsRequired(loops.tls()::enforce);
        if (!AccessConfig.of(shared).trustedServerAddresses().isEmpty()) {
            // Apache's brokers register there, and every application also connects to another port.
            loops.tls().ignorePlaintextOn(ClusterPlan.NAME_SERVER_PORT);
        }
        nameServer.answerForNode(
                (request, reply) -> {
                    if (request.code() == RequestCode.CLOSE_NODE) {
                        closing.serve(request, reply);
                    } else {
                        requests.serve(request, reply);
                    }
                },
                node.plan().brokerNames());
        Optional<PeerWatch> peers = Optional.empty();
        if (!watch.isRemoved()) { // or no master would register with it
            nameServer.start();
            peers = Optional.of(nameServer.watchPeers(Machine.of(loops), requests::surroundings));
        }
        controller.start().ifPresent(warn);
        founding.start();
        Parts gateway = parts.add(new Parts()); // it still serves while the brokers hand over
        parts.add(brokers).follow(node);
        parts.hurried().thenRun(brokers::hurry);
        parts.endWith(
                watch.start(
                        now -> {
                            controller.follow(now.plan());
                            brokers.follow(now);
                        },
                        brokers::isLeaving));
        parts.add(mover).start();

        List<String> lines = new ArrayList<>();
        lines.add(
                "The node["
                        + node.name()
                        + "] boot success. The name servers are "
                        + node.plan().nameServers());
        List<MetricSource> metrics = new ArrayList<>(List.of(nameServer::collectMetrics));
        metrics.add(controller::collectMetrics);
        metrics.add(new PlanMetrics(mover::progress, node.nameServer().metricsLabels()));
        startGateway(
                        gateway,
                        watch,
                        brokers,
                        loops,
                        () -> monitoring.awaitBalancers(parts.hurried()),
                        metrics::add,
                        peers)
                .ifPresent(lines::add);
        startConsole(parts, watch, loops, closing).ifPresent(lines::add);
        monitoring.watch(
                () ->
                        founding.health()
                                .orElseGet(
                                        () ->
                                                Stream.of(
                                                                Optional.of(controller.health()),
                                                                brokers.health())
                                                        .flatMap(Optional::stream)
                                                        .reduce(nameServer.health(), Health::and)),
                out -> metrics.forEach(it -> it.collect(out)));
        monitoring.join(brokers::collectMetrics);
        parts.add(monitoring::beginStop); // first of all in a stop
        brokers.awaitStart().forEach(warn);
        lines.add(AccessConfig.of(shared).summary());
        return lines;
    }

    /** It belongs to no broker, so it serves whichever of them lead or are down. */
    private static Optional<String> startGateway(
            Parts parts,
            PlanWatch watch,
            NodeBrokers brokers,
            EventLoops loops,
            Runnable awaitBalancers,
            Consumer<MetricSource> report,
            Optional<PeerWatch> peers) {
        NodeSettings node = watch.settings();
        ConfigValues shared = node.shared();
        if (!GrpcKeys.hasPort(shared)) {
            return Optional.empty();
        }
        loops.setOwnHost(node.name()); // as routes have it
        Map<String, String> own =
                Map.of(
                        ProxyKeys.SHARED_PORT.name(),
                        Integer.toString(ProxyKeys.NO_PORT),
                        ProxyKeys.CLUSTER.name(),
                        shared.text(BrokerConfigKeys.BROKER_CLUSTER_NAME));
        Credentials credentials =
                AccessConfig.of(shared).innerCredentials().orElse(Credentials.NONE);
        // It demands no checks of the brokers, which have the same settings and are as open to
        // clients.
        GrpcStart.startAlone(
                parts,
                node.resolver(ProxyKeys.SCHEMA, own).resolve(),
                brokers::maxMessageBytes,
                () ->
                        watch.settings().plan().nodes().stream()
                                .map(ClusterPlan::nameServerOf)
                                .toList(),
                credentials,
                false,
                false,
                loops,
                awaitBalancers,
                report,
                peers);
        return Optional.of(
                "gRPC endpoint: " + ClusterPlan.inUrl(node.name()) + ':' + GrpcKeys.port(shared));
    }

    private static Optional<String> startConsole(
            Parts parts, PlanWatch watch, EventLoops loops, NodeClosing closing) {
        NodeSettings node = watch.settings();
        int port = node.given().intOf(NodeKeys.CONSOLE_PORT);
        if (port < 0) {
            return Optional.empty();
        }
        Set<String> hosts =
                new HashSet<>(ClusterPlan.split(node.given().text(NodeKeys.CONSOLE_HOSTS)));
        hosts.add(node.name());
        var config =
                new ConsoleConfig(
                        node.bindAddress(),
                        port,
                        hosts,
                        false,
                        TlsStart.settings(node.shared()),
                        AccessConfig.of(node.shared()).clients());
        Console console =
                parts.add(
                        Console.start(
                                config,
                                () -> watch.settings().plan().nameServers(),
                                loops.budget()));
        closing.onTlsRequired(console::requireTls);
        // People type their passwords there, so it is https also if the port takes both.
        String scheme = config.tls().mode() == TlsMode.DISABLED ? "http" : "https";
        return Optional.of(
                "The console is at %s://%s:%s"
                        .formatted(
                                scheme,
                                ClusterPlan.inUrl(node.name()),
                                URI.create(console.url()).getPort()));
    }

    private static List<String> printed(NodeSettings node) {
        List<String> lines = new ArrayList<>(List.of("# node"));
        List<ConfigKey> ofNode = List.of(NodeKeys.all());
        node.given().settings().stream()
                .filter(it -> ofNode.contains(it.key()))
                .forEach(it -> lines.add(it.key().name() + '=' + it.shownText()));
        lines.add("# namesrv");
        node.nameServer().effective().forEach((key, value) -> lines.add(key + '=' + value));
        node.controller()
                .ifPresent(
                        controller -> {
                            lines.add("# controller");
                            controller
                                    .effective()
                                    .forEach((key, value) -> lines.add(key + '=' + value));
                        });
        for (BrokerConfig broker : node.brokers()) {
            lines.add("# " + broker.identity().brokerName());
            broker.values()
                    .settings()
                    .forEach(it -> lines.add(it.key().name() + '=' + it.shownText()));
        }
        lines.addAll(StartWarnings.withoutEffect(node.given()));
        return lines;
    }
}
