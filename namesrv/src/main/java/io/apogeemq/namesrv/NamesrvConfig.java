package io.apogeemq.namesrv;

import static io.apogeemq.common.config.ConfigKey.bool;
import static io.apogeemq.common.config.ConfigKey.duration;
import static io.apogeemq.common.config.ConfigKey.integer;
import static io.apogeemq.common.config.ConfigKey.path;
import static io.apogeemq.common.config.ConfigKey.string;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigType;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.StateDirectory;
import io.apogeemq.namesrv.controller.ControllerConfig;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.route.RouteRules;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.server.ExporterKeys;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsKeys;
import io.apogeemq.remoting.transport.ConnectionOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The settings of a name server and of a controller. Keys are RocketMQ's where the meaning is the same; keys for its
 * internals are accepted and ignored.
 *
 * <p>Files are stored in {@code data/namesrv} of the state directory by default.
 *
 * <p>Threads: immutable.
 */
public final class NamesrvConfig {
    private static final int DEFAULT_PORT = 9876;

    /** The default of {@link #METRICS_PORT} for a controller in a process of its own. */
    public static final int CONTROLLER_METRICS_PORT = 5559;

    private static final ConfigKey BIND_ADDRESS =
            string("bindAddress")
                    .defaultsTo("0.0.0.0")
                    .means("Local address to listen on.")
                    .build();
    private static final ConfigKey LISTEN_PORT =
            integer("listenPort")
                    .range(0, 65_535)
                    .defaultsTo(DEFAULT_PORT)
                    .means("Port for brokers, clients and tools; 0: any free port.")
                    .build();
    public static final ConfigKey EXTERNAL_LISTEN_PORT =
            integer("externalListenPort")
                    .range(0, 65_535)
                    .means(
                            "Port for clients in another network: it only answers lookups, with each broker's externalAddress; 0: none.")
                    .build();
    private static final ConfigKey IDLE_SECONDS =
            duration("serverChannelMaxIdleTimeSeconds", TimeUnit.SECONDS)
                    .range(1, 86_400)
                    .defaultsTo(120)
                    .means("A connection without traffic for this long is closed.")
                    .build();
    private static final ConfigKey SCAN_INTERVAL =
            duration("scanNotActiveBrokerInterval", TimeUnit.MILLISECONDS)
                    .range(10, 3_600_000)
                    .defaultsTo(5_000)
                    .means("How often to check for silent brokers.")
                    .build();
    private static final ConfigKey SUPPORT_ACTING_MASTER =
            bool("supportActingMaster")
                    .reloadable()
                    .means(
                            "Shows the first slave as master if the master is gone and the group"
                                    + " allows it.")
                    .build();
    private static final ConfigKey ENABLE_ALL_TOPIC_LIST =
            bool("enableAllTopicList")
                    .defaultsTo("true")
                    .reloadable()
                    .means("Whether clients can list all topics.")
                    .build();
    private static final ConfigKey ENABLE_TOPIC_LIST =
            bool("enableTopicList")
                    .defaultsTo("true")
                    .reloadable()
                    .means("Whether clients can list topics by cluster or unit.")
                    .build();
    private static final ConfigKey DELETE_TOPICS =
            bool("deleteTopicWithBrokerRegistration")
                    .reloadable()
                    .means("Deletes topics that are missing from a broker's full registration.")
                    .build();
    private static final ConfigKey ORDER_MESSAGE_ENABLE =
            bool("orderMessageEnable")
                    .reloadable()
                    .means("Routes include the order settings of the topic.")
                    .build();
    private static final ConfigKey RETURN_ORDER_CONFIG =
            bool("returnOrderTopicConfigToBroker")
                    .defaultsTo("true")
                    .reloadable()
                    .means("Brokers get the order settings when they register.")
                    .build();
    private static final ConfigKey NEED_WAIT =
            bool("needWaitForService")
                    .reloadable()
                    .means("Returns no routes in the first seconds, while brokers register.")
                    .build();
    private static final ConfigKey WAIT_SECONDS =
            duration("waitSecondsForService", TimeUnit.SECONDS)
                    .range(0, 3_600)
                    .defaultsTo(45)
                    .reloadable()
                    .means("How long needWaitForService waits.")
                    .build();
    public static final ConfigKey KV_CONFIG_PATH =
            path("kvConfigPath")
                    .defaultShownAs("data/namesrv/kvConfig.json in the state directory")
                    .means("File of the key-value configuration.")
                    .build();
    private static final ConfigKey CONFIG_STORE_PATH =
            path("configStorePath")
                    .defaultShownAs("data/namesrv/namesrv.properties in the state directory")
                    .means("File that keeps changes made by tools, when no file was given with -c.")
                    .build();
    private static final ConfigKey CONFIG_BLACK_LIST =
            string("configBlackList")
                    .defaultsTo("configBlackList;configStorePath;kvConfigPath")
                    .means("Keys that tools may not change, separated by ';'.")
                    .build();
    public static final ConfigKey METRICS_PORT =
            ExporterKeys.port(5558)
                    .defaultShownAs("5558; mqcontroller: " + CONTROLLER_METRICS_PORT)
                    .build();
    private static final ConfigKey METRICS_LABEL =
            string("metricsLabel")
                    .means("Labels for the series of this server, as name:value,name:value.")
                    .build();

    /**
     * Keys that tools can never change. With another port or local address nobody would find the
     * name server after a restart.
     */
    private static final Set<String> NEVER_CHANGEABLE =
            Set.of(
                    "bindAddress",
                    "configBlackList",
                    "configStorePath",
                    "controllerDLegerGroup",
                    "controllerDLegerPeers",
                    "controllerDLegerSelfId",
                    "controllerStorePath",
                    "externalListenPort",
                    "kvConfigPath",
                    "listenPort",
                    "rocketmqHome");

    /** All settings of the name server. */
    public static final ConfigSchema SCHEMA =
            TlsKeys.addTo(
                            ConfigSchema.builder()
                                    .section("Network")
                                    .add(
                                            BIND_ADDRESS,
                                            LISTEN_PORT,
                                            EXTERNAL_LISTEN_PORT,
                                            IDLE_SECONDS))
                    .section("Brokers and routes")
                    .add(SCAN_INTERVAL, SUPPORT_ACTING_MASTER, DELETE_TOPICS)
                    .add(ENABLE_ALL_TOPIC_LIST, ENABLE_TOPIC_LIST)
                    .add(ORDER_MESSAGE_ENABLE, RETURN_ORDER_CONFIG, NEED_WAIT, WAIT_SECONDS)
                    .section("Files")
                    .add(KV_CONFIG_PATH, CONFIG_STORE_PATH, CONFIG_BLACK_LIST, ConfigSchema.STRICT)
                    .section("Metrics and health")
                    .add(ExporterKeys.TYPE, METRICS_PORT, ExporterKeys.HOST, METRICS_LABEL)
                    .section("Access control")
                    .add(AccessKeys.shared())
                    .section("Controller")
                    .add(ControllerKeys.ENABLED, ControllerKeys.GROUP, ControllerKeys.PEERS)
                    .add(ControllerKeys.SELF, ControllerKeys.STORE_PATH)
                    .add(ControllerKeys.ALLOWS_UNCLEAN)
                    .critical(BIND_ADDRESS, CONFIG_BLACK_LIST, KV_CONFIG_PATH)
                    .critical(ControllerKeys.PEERS, ControllerKeys.SELF, ControllerKeys.GROUP)
                    .critical(ControllerKeys.STORE_PATH, ControllerKeys.ALLOWS_UNCLEAN)
                    // If they were ignored, each controller would elect masters on its own.
                    .replaced(
                            "jRaft",
                            ControllerKeys.PEERS,
                            "list the controllers in controllerDLegerPeers=n0-host:port;n1-host:port,"
                                    + " with the ports of jRaftControllerRPCAddr, and name this one in"
                                    + " controllerDLegerSelfId")
                    .withoutEffect(
                            "thread pools and queues have fixed sizes",
                            "clientRequestThreadPoolNums",
                            "clientRequestThreadPoolQueueCapacity",
                            "defaultThreadPoolNums",
                            "defaultThreadPoolQueueCapacity",
                            "unRegisterBrokerQueueCapacity",
                            "serverWorkerThreads",
                            "serverSelectorThreads",
                            "serverCallbackExecutorThreads",
                            "serverNettyWorkerGroupEnable",
                            "serverOnewaySemaphoreValue",
                            "serverAsyncSemaphoreValue")
                    .withoutEffect(
                            "sockets and buffers are tuned automatically",
                            "serverSocketSndBufSize",
                            "serverSocketRcvBufSize",
                            "serverSocketBacklog",
                            "serverPooledByteBufAllocatorEnable",
                            "writeBufferHighWaterMark",
                            "writeBufferLowWaterMark",
                            "useEpollNativeSelector")
                    .withoutEffect(
                            "every shutdown completes requests in flight, within a second",
                            "enableShutdownGracefully",
                            "shutdownWaitTimeSeconds")
                    .withoutEffect(
                            "other environments are not queried", "clusterTest", "productEnvName")
                    .withoutEffect(
                            "the start script or -Dapogeemq.home sets the installation directory",
                            "rocketmqHome")
                    .withoutEffect(
                            "brokers find the members of their group themselves",
                            "notifyMinBrokerIdChanged")
                    .withoutEffect(
                            "the controller looks for failed masters all the time, and always tells"
                                    + " brokers about new ones",
                            "scanInactiveMasterInterval",
                            "notifyBrokerRoleChanged",
                            "electMasterMaxRetryCount")
                    .withoutEffect(
                            "there is one kind of controller, described by controllerDLegerPeers",
                            "controllerType",
                            "jraftConfig",
                            "isProcessReadEvent",
                            "mappedFileSize",
                            "controllerThreadPoolNums",
                            "controllerRequestThreadPoolQueueCapacity")
                    .withoutEffect(
                            "metrics are scraped, not pushed",
                            "metricsGrpcExporterTarget",
                            "metricsGrpcExporterHeader",
                            "metricGrpcExporterTimeOutInMills",
                            "metricGrpcExporterIntervalInMills",
                            "metricLoggingExporterIntervalInMills",
                            "metricsInDelta")
                    .build();

    private final ConfigValues values;
    private final Path home;
    private final Optional<Path> file; // given with -c
    private final AccessConfig access;

    private NamesrvConfig(ConfigValues values, Path home, Optional<Path> file) {
        this.values = values;
        this.home = home;
        this.file = file;
        this.access = access(values);
        int externalPort = values.intOf(EXTERNAL_LISTEN_PORT);
        if (externalPort != 0 && externalPort == values.intOf(LISTEN_PORT)) {
            throw values.refusal(EXTERNAL_LISTEN_PORT, "it must differ from listenPort");
        }
        if (hasController()) {
            controller(
                    RaftConfig.Start.LISTED,
                    () -> false,
                    () -> false); // reports a wrong group before anything starts
        }
    }

    /**
     * Creates settings for an embedded name server.
     *
     * @param home the installation; files are stored below it
     * @throws ConfigException when a critical key is misspelled or a value is wrong
     */
    public static NamesrvConfig of(Path home, Map<String, String> settings) {
        List<String> words =
                settings.entrySet().stream().map(s -> s.getKey() + '=' + s.getValue()).toList();
        return new NamesrvConfig(SCHEMA.resolver().words(words).resolve(), home, Optional.empty());
    }

    /** From values of {@link #SCHEMA}. Tools save their changes in the file, which need not exist. */
    public static NamesrvConfig of(ConfigValues values, Path home, Path file) {
        return new NamesrvConfig(values, home, Optional.of(file));
    }

    /**
     * Resolves the settings of a process. Precedence, highest first: {@code key=value} arguments,
     * environment, the file given with -c. Without -c: changes made by tools, then {@code
     * conf/namesrv.conf}.
     *
     * @throws ConfigException with everything that is wrong
     */
    public static NamesrvConfig resolve(
            Path home, Optional<Path> file, Map<String, String> environment, List<String> words) {
        return resolve(home, StateDirectory.of(home, environment), file, environment, words);
    }

    /** The same with the parent of {@code data/}. */
    public static NamesrvConfig resolve(
            Path home,
            Path stateDir,
            Optional<Path> file,
            Map<String, String> environment,
            List<String> words) {
        ConfigResolver resolver = SCHEMA.resolver().environment(environment).words(words);
        if (file.isPresent()) {
            resolver.file(ConfigFile.read(file.get()));
            return new NamesrvConfig(resolver.resolve(), stateDir, file);
        }
        readIfExists(home.resolve("conf").resolve("namesrv.conf"), resolver);
        NamesrvConfig withoutChanges = new NamesrvConfig(resolver.resolve(), stateDir, file);
        readIfExists(withoutChanges.updatePath(), resolver);
        return new NamesrvConfig(resolver.resolve(), stateDir, file);
    }

    private static void readIfExists(Path file, ConfigResolver resolver) {
        if (Files.exists(file)) {
            resolver.file(ConfigFile.read(file));
        }
    }

    private static Path dataDirectory(Path home) {
        return home.resolve("data").resolve("namesrv");
    }

    /** The text form. */
    public ConfigValues values() {
        return values;
    }

    NamesrvConfig with(ConfigValues changed) {
        return new NamesrvConfig(changed, home, file);
    }

    public ServerConfig server() {
        return server(values.intOf(LISTEN_PORT));
    }

    /** Strangers can't take the last quarter of the process's connections, which brokers need. */
    Optional<ServerConfig> externalServer() {
        int port = values.intOf(EXTERNAL_LISTEN_PORT);
        if (port == 0) {
            return Optional.empty();
        }
        ServerConfig usual = server(port);
        int connections = usual.maxConnections() - usual.maxConnections() / 4;
        return Optional.of(
                new ServerConfig(
                        usual.bindAddress(), usual.ports(), connections, usual.connection()));
    }

    private ServerConfig server(int port) {
        ConnectionOptions usual = ConnectionOptions.DEFAULT;
        return new ServerConfig(
                values.text(BIND_ADDRESS),
                List.of(port),
                ConnectionLimit.ofThisProcess(),
                new ConnectionOptions(
                        values.duration(IDLE_SECONDS),
                        usual.maxCallsInFlight(),
                        usual.maxUnsentBytes()));
    }

    /** Who may do what. */
    public AccessConfig access() {
        return access;
    }

    /** Without any credentials the switches have no effect: not even a broker could register. */
    private static AccessConfig access(ConfigValues values) {
        boolean knowsNobody =
                Stream.of(
                                AccessKeys.INNER_CREDENTIALS,
                                AccessKeys.INITIAL_USER,
                                AccessKeys.TRUSTED_SERVER_ADDRESSES)
                        .allMatch(key -> values.text(key).isEmpty());
        return AccessConfig.of(
                knowsNobody
                        ? SCHEMA.update(
                                values,
                                Map.of(
                                        AccessKeys.AUTHENTICATION_ENABLED.name(), "false",
                                        AccessKeys.AUTHORIZATION_ENABLED.name(), "false"))
                        : values);
    }

    /** One line that says what is open to whom. */
    public String accessSummary() {
        if (access.isEnabled() && !access.isLogOnly()) {
            return "access control is on: anybody may look up routes, only servers and super users may change them"
                    + access.exceptions();
        }
        boolean isAskedFor =
                values.bool(AccessKeys.AUTHENTICATION_ENABLED)
                        || values.bool(AccessKeys.AUTHORIZATION_ENABLED);
        return isAskedFor && !access.isEnabled()
                ? access.summary()
                        + "; it stays off until "
                        + AccessKeys.INNER_CREDENTIALS
                        + " is set"
                : access.summary();
    }

    /** Whether a controller runs beside the name server. */
    public boolean hasController() {
        return values.bool(ControllerKeys.ENABLED);
    }

    /**
     * The settings of the controller, inside this name server or on its own.
     *
     * @param allowsUnclean the current value of a setting that can change
     * @param isLogOnly likewise
     * @throws ConfigException if the controller is no member of its group
     */
    ControllerConfig controller(
            RaftConfig.Start start, BooleanSupplier allowsUnclean, BooleanSupplier isLogOnly) {
        RaftConfig raft = ControllerKeys.raft(values, home).with(start);
        int port = HostAndPort.portOf(raft.peers().get(raft.selfId()));
        return new ControllerConfig(server(port), raft, allowsUnclean, access, isLogOnly);
    }

    /** Which of the controllers these settings are for. */
    public String controllerId() {
        return values.text(ControllerKeys.SELF);
    }

    boolean allowsUncleanElections() {
        return values.bool(ControllerKeys.ALLOWS_UNCLEAN);
    }

    RouteRules routeRules() {
        return new RouteRules(
                values.bool(SUPPORT_ACTING_MASTER),
                values.bool(ENABLE_ALL_TOPIC_LIST),
                values.bool(ENABLE_TOPIC_LIST),
                values.bool(DELETE_TOPICS),
                values.bool(ORDER_MESSAGE_ENABLE),
                values.bool(RETURN_ORDER_CONFIG),
                values.bool(NEED_WAIT) ? values.duration(WAIT_SECONDS) : Duration.ZERO);
    }

    /** The operator's labels for all series. */
    public Map<String, String> metricsLabels() {
        return ExporterKeys.labels(values.text(METRICS_LABEL));
    }

    Duration scanInterval() {
        return values.duration(SCAN_INTERVAL);
    }

    Path kvConfigPath() {
        return values.path(KV_CONFIG_PATH).orElse(dataDirectory(home).resolve("kvConfig.json"));
    }

    /** The file for changes made by tools. */
    Path updatePath() {
        return file.or(() -> values.path(CONFIG_STORE_PATH))
                .orElseGet(() -> dataDirectory(home).resolve("namesrv.properties"));
    }

    /** Whether tools can't change the key. */
    boolean isBlackListed(String key) {
        return NEVER_CHANGEABLE.contains(key)
                || SCHEMA.key(key).filter(it -> it.type() == ConfigType.PATH).isPresent()
                || TlsKeys.isOne(key)
                || List.of(values.text(CONFIG_BLACK_LIST).split(";")).contains(key);
    }

    /** A one-line notice about keys that have no effect. */
    Optional<String> notice() {
        return values.notice();
    }

    /** The effective settings, sorted. */
    public SortedMap<String, String> effective() {
        SortedMap<String, String> all = new TreeMap<>();
        for (ConfigSetting setting : values.settings()) {
            all.put(setting.key().name(), setting.plainText());
        }
        all.put(KV_CONFIG_PATH.name(), kvConfigPath().toString());
        all.put(CONFIG_STORE_PATH.name(), updatePath().toString());
        all.put(
                ControllerKeys.STORE_PATH.name(),
                ControllerKeys.storePath(values, home).toString());
        return all;
    }

    /** The lines of {@link #effective} with source and meaning. */
    public List<String> explained() {
        SortedMap<String, String> all = effective();
        Set<String> lines = new TreeSet<>();
        for (ConfigSetting setting : values.settings()) {
            String name = setting.key().name();
            lines.add(
                    name
                            + '='
                            + all.get(name)
                            + "  # "
                            + setting.source()
                            + ": "
                            + setting.key().meaning());
        }
        return List.copyOf(lines);
    }
}
