package io.apogeemq.server;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A NameServer and a Broker in this process that share io threads. The broker registers with this
 * NameServer and those in its settings.
 *
 * <p>Threads: started and closed by one thread; owns the io threads.
 */
public final class StandaloneServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StandaloneServer.class);

    private final Parts parts;
    private final EventLoops loops;
    private final BrokerServer broker;
    private final String nameServerAddress;
    private final List<String> bootLines;
    private final MonitoringPort monitoring;

    private StandaloneServer(
            Parts parts,
            EventLoops loops,
            BrokerServer broker,
            String nameServerAddress,
            List<String> bootLines,
            MonitoringPort monitoring) {
        this.monitoring = monitoring;
        this.parts = parts;
        this.loops = loops;
        this.broker = broker;
        this.nameServerAddress = nameServerAddress;
        this.bootLines = bootLines;
    }

    /**
     * Starts both servers for a test: without an HTTP port, and with {@link Machine#awaitingDispatch}.
     *
     * @param home the directory whose {@code data/} is the default location for files
     * @param nameServerPort 0: any free port
     * @param brokerValues settings of the broker; the NameServer listens on the same local address
     * @param file the file of the settings, which also stores changes made by tools
     * @throws ConfigException if the settings are inconsistent; nothing was started
     */
    public static StandaloneServer start(
            Path home, int nameServerPort, ConfigValues brokerValues, Optional<Path> file) {
        return start(
                home,
                nameServerPort,
                0,
                brokerValues,
                file,
                true,
                log::warn,
                (broker, loops) -> {});
    }

    /**
     * Starts both servers for a program, with the port for metrics and health that the broker's settings name.
     *
     * @param externalPort of the NameServer; 0: none
     * @param preparation runs when the broker serves, and before the probe says that it is ready
     */
    static StandaloneServer startMonitored(
            Path home,
            int nameServerPort,
            int externalPort,
            ConfigValues brokerValues,
            Optional<Path> file,
            Consumer<String> warn,
            BiConsumer<BrokerServer, EventLoops> preparation) {
        return start(
                home, nameServerPort, externalPort, brokerValues, file, false, warn, preparation);
    }

    private static StandaloneServer start(
            Path home,
            int nameServerPort,
            int externalPort,
            ConfigValues given,
            Optional<Path> file,
            boolean isForTests,
            Consumer<String> warn,
            BiConsumer<BrokerServer, EventLoops> preparation) {
        BrokerConfig.of(given, file, home); // reports invalid settings before anything starts
        ConfigValues brokerValues = withInnerCredentials(given);
        NamesrvConfig namesrvConfig =
                NamesrvConfig.of(
                        home, nameServerSettings(brokerValues, nameServerPort, externalPort));
        Parts parts = new Parts();
        boolean done = false;
        try {
            EventLoops loops = parts.add(BrokerMain.ioThreads(brokerValues, warn));
            MonitoringPort monitoring = parts.add(new MonitoringPort(loops, BrokerMain.STARTING));
            if (!isForTests) {
                monitoring.open(brokerValues, MetricsKeys.PORT);
            }
            NamesrvServer nameServer = parts.add(new NamesrvServer(namesrvConfig, loops));
            nameServer.start();
            BrokerConfig brokerConfig =
                    BrokerConfig.of(withNameServer(brokerValues, nameServer.port()), file, home);
            Machine machine = isForTests ? Machine.of(loops).awaitingDispatch() : Machine.of(loops);
            BrokerServer broker =
                    parts.add(new BrokerServer(brokerConfig, machine, StoreFiles.onDisk()));
            nameServer.useRules(broker::accessRules);
            passOnChanges(broker, nameServer);
            broker.start();
            preparation.accept(broker, loops);
            monitoring.watch(
                    () -> nameServer.health().and(broker.health()),
                    out -> {
                        nameServer.collectMetrics(out);
                        broker.metrics().collect(out);
                    });
            done = true;
            String bindAddress = brokerConfig.bindAddress();
            return new StandaloneServer(
                    parts,
                    loops,
                    broker,
                    localAddress(bindAddress) + ':' + nameServer.port(),
                    List.of(
                            NamesrvMain.bootLine(bindAddress, nameServer),
                            BrokerMain.bootLine(brokerConfig, broker)),
                    monitoring);
        } finally {
            if (!done) {
                parts.close();
            }
        }
    }

    /** The NameServer has these settings from the broker. Other changes leave it what a tool has given it. */
    private static void passOnChanges(BrokerServer broker, NamesrvServer nameServer) {
        var last = new AtomicReference<>(broker.settings());
        broker.onSettingsChange(
                () -> {
                    ConfigValues now = broker.settings();
                    ConfigValues before = last.getAndSet(now);
                    for (ConfigKey key : List.of(AccessKeys.LOG_ONLY, MetricsKeys.LABEL)) {
                        if (!now.text(key).equals(before.text(key))) {
                            nameServer.useSetting(key.name(), now.text(key));
                        }
                    }
                });
    }

    /** The parts of one process need no configured secret to know each other. */
    private static ConfigValues withInnerCredentials(ConfigValues values) {
        AccessConfig access = AccessConfig.of(values);
        if (!access.isEnabled() || access.innerCredentials().isPresent()) {
            return values;
        }
        String random =
                "{\"accessKey\":\"standalone\",\"secretKey\":\"" + UUID.randomUUID() + "\"}";
        return BrokerConfigKeys.SCHEMA.update(
                values, Map.of(AccessKeys.INNER_CREDENTIALS.name(), random));
    }

    private static Map<String, String> nameServerSettings(
            ConfigValues broker, int port, int externalPort) {
        Map<String, String> settings = new HashMap<>();
        settings.put("bindAddress", broker.text(BrokerConfigKeys.BIND_ADDRESS));
        settings.put("listenPort", Integer.toString(port));
        settings.put(NamesrvConfig.EXTERNAL_LISTEN_PORT.name(), Integer.toString(externalPort));
        settings.put(MetricsKeys.LABEL.name(), broker.text(MetricsKeys.LABEL));
        for (ConfigKey key : AccessKeys.shared()) {
            if (broker.isSet(key)) {
                settings.put(key.name(), broker.text(key));
            }
        }
        if (broker.bool(AccessKeys.ACL_ENABLE)) {
            settings.put(AccessKeys.AUTHORIZATION_ENABLED.name(), "true");
        }
        return settings;
    }

    private static ConfigValues withNameServer(ConfigValues values, int port) {
        List<String> all = new ArrayList<>();
        all.add(localAddress(values.text(BrokerConfigKeys.BIND_ADDRESS)) + ':' + port);
        for (String other : values.addresses(BrokerConfigKeys.NAMESRV_ADDR)) {
            if (!all.contains(other) && !other.equals("localhost:" + port)) {
                all.add(other);
            }
        }
        return BrokerConfigKeys.SCHEMA.update(
                values,
                Map.of(
                        BrokerConfigKeys.NAMESRV_ADDR.name(),
                        String.join(";", all),
                        BrokerConfigKeys.EMBEDDED_NAMESRV_ADDR.name(),
                        all.get(0)));
    }

    /** See {@link TlsStart#rehearse}. */
    void rehearse(Supplier<ConfigValues> reading) {
        TlsStart.rehearse(loops, reading);
    }

    /** For other servers of this process. */
    public MemoryBudget budget() {
        return loops.budget();
    }

    /** The NameServer's address for clients on this machine. */
    public String nameServerAddress() {
        return nameServerAddress;
    }

    /** The lines that scripts wait for, one per server. */
    public List<String> bootLines() {
        return bootLines;
    }

    /** Adds a gateway for gRPC clients, without waiting for it; returns the line that says where it is. */
    Optional<String> startGateway(Consumer<String> warn) {
        return GrpcStart.start(parts, broker, loops, false, () -> {}, monitoring::add, warn);
    }

    /** A line that says where the metrics are, if the port is open. */
    Optional<String> metricsLine() {
        return monitoring.url().map(url -> "Metrics: " + url + "/metrics");
    }

    /** Stops the Broker, then the NameServer. */
    @Override
    public void close() {
        parts.close();
    }

    static String localAddress(String bindAddress) {
        return bindAddress.equals("0.0.0.0") || bindAddress.equals("::")
                ? "127.0.0.1"
                : bindAddress;
    }
}
