package io.apogeemq.e2e.monitoring;

import static io.apogeemq.console.ConsoleCluster.INNER_SECRET;
import static io.apogeemq.console.ConsoleCluster.ROOT;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.replication.FillingDisk;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two NameServers, three controllers, five replica sets and a Prometheus, with access control. Each fault of a broker
 * has a set of its own. Servers are processes, except for the broker whose disk fills.
 *
 * <p>Threads: the test's; the causes of different faults may run at the same time.
 */
final class MonitoredCluster implements AutoCloseable {
    /** Its master serves the applications, and is never harmed. */
    static final String BUSY = "set-busy";

    static final String FILLING = "set-filling";

    private static final String ELECTED = "set-elected";
    private static final String FIXED = "set-fixed";
    private static final String WHOLE = "set-whole";
    private static final String CONTROLLERS = "voters";
    private static final String METRICS_PORT = "metricsPromExporterPort";
    private static final String SMALL_JVM = String.join(" ", QuickJvm.OPTIONS);

    private final Install install = Install.shared();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Map<String, String> instances = new HashMap<>(); // of Prometheus, by address
    private final List<ServerProcess> nameServers = new ArrayList<>();
    private final List<ServerProcess> controllers = new ArrayList<>();
    private final Map<String, List<ServerProcess>> sets = new HashMap<>();
    private final FillingDisk disk = new FillingDisk();
    private final int grpcPort = TestPorts.next();
    private AdminClient admin;
    private Prometheus prometheus;

    /** Waits until all brokers are registered. */
    void start(Path folder) throws IOException {
        Path program = Programs.require("prometheus", "prometheus");
        for (int i = 0; i < 2; i++) {
            Map<String, String> settings = settings();
            nameServers.add(
                    keep(
                            ServerProcess.namesrv(
                                    install, folder.resolve("namesrv-" + i), settings, SMALL_JVM),
                            settings));
        }
        startControllers(folder);
        for (String name : List.of(BUSY, FIXED, ELECTED, WHOLE)) {
            sets.put(name, List.of(broker(folder, name, 0), broker(folder, name, 1)));
        }
        startFillingBroker(folder);
        admin = keep(AdminClient.connect(nameServers(), ROOT));
        prometheus =
                keep(
                        Prometheus.asShipped(
                                program,
                                folder.resolve("prometheus"),
                                install.home(),
                                List.copyOf(instances.values())));
        Deadline.awaitServers(
                () ->
                        admin.cluster().brokers().size() == 9
                                && admin.cluster().masters().size() == 5,
                () -> admin.cluster().brokers().toString());
        prometheus.awaitReady();
        // An alert knows a server only after its first scrape.
        Deadline.awaitServers(
                Duration.ofSeconds(1),
                () -> prometheus.hasData("count(apogee_server_ready == 1) == " + instances.size()),
                () -> "not all servers are scraped and ready");
    }

    private static Map<String, String> settings() {
        Map<String, String> all = new HashMap<>();
        all.put("bindAddress", "127.0.0.1");
        all.put(METRICS_PORT, Integer.toString(TestPorts.next()));
        all.put("authorizationEnabled", "true");
        all.put(
                "initAuthenticationUser",
                "{\"username\":\"%s\",\"password\":\"%s\"}"
                        .formatted(ROOT.accessKey(), ROOT.secretKey()));
        all.put(
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"servers\",\"secretKey\":\"%s\"}".formatted(INNER_SECRET));
        return all;
    }

    private void startControllers(Path folder) {
        List<Integer> ports = Stream.generate(TestPorts::next).limit(3).toList();
        String peers =
                IntStream.range(0, 3)
                        .mapToObj(i -> "n" + i + "-127.0.0.1:" + ports.get(i))
                        .collect(Collectors.joining(";"));
        for (int i = 0; i < 3; i++) {
            Map<String, String> settings = settings();
            settings.put("controllerDLegerGroup", CONTROLLERS);
            settings.put("controllerDLegerSelfId", "n" + i);
            settings.put("controllerDLegerPeers", peers);
            controllers.add(
                    keep(
                            ServerProcess.controller(
                                    Host.LOCAL,
                                    install,
                                    folder.resolve("controller-" + i),
                                    ports.get(i),
                                    settings,
                                    SMALL_JVM),
                            settings));
        }
    }

    private static Map<String, String> brokerSettings() {
        Map<String, String> all = settings();
        all.put("brokerIP1", "127.0.0.1");
        all.put("brokerIP2", "127.0.0.1");
        all.put("mappedFileSizeCommitLog", "16m");
        all.put("maxHashSlotNum", "1000");
        all.put("maxIndexNum", "40000");
        all.put("diskSpaceReserve", "64k");
        return all;
    }

    private ServerProcess broker(Path folder, String name, int id) {
        Map<String, String> settings = brokerSettings();
        if (name.equals(ELECTED) || name.equals(WHOLE)) {
            settings.put("enableControllerMode", "true");
            settings.put("controllerAddr", addresses(controllers));
            settings.put(
                    "controllerHeartBeatTimeoutMills", "5000"); // a busy machine causes no election
        } else if (id > 0) {
            settings.put("brokerRole", "SLAVE");
            settings.put("brokerId", Integer.toString(id));
        } else if (name.equals(BUSY)) {
            settings.put("grpcServerPort", Integer.toString(grpcPort));
        }
        Path home = folder.resolve("member-" + id).resolve(name);
        return keep(
                ServerProcess.broker(install, home, nameServers(), settings, SMALL_JVM), settings);
    }

    private void startFillingBroker(Path folder) {
        Map<String, String> settings = brokerSettings();
        settings.put("brokerName", FILLING);
        settings.put("listenPort", Integer.toString(TestPorts.next()));
        settings.put("namesrvAddr", nameServers());
        List<String> words =
                settings.entrySet().stream().map(it -> it.getKey() + '=' + it.getValue()).toList();
        var values = BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
        EventLoops loops = keep(new EventLoops("filling-io", 1, EventLoops.Transport.AUTO));
        MonitoringPort monitoring = keep(new MonitoringPort(loops, "starting"));
        monitoring.open(values, MetricsKeys.PORT);
        BrokerServer broker =
                keep(
                        new BrokerServer(
                                BrokerConfig.of(values, Optional.empty(), folder.resolve(FILLING)),
                                Machine.of(loops).awaitingDispatch(),
                                disk));
        broker.start();
        monitoring.watch(broker::health, broker.metrics()::collect);
        instances.put(broker.address(), "127.0.0.1:" + settings.get(METRICS_PORT));
    }

    private ServerProcess keep(ServerProcess server, Map<String, String> settings) {
        instances.put(server.address(), "127.0.0.1:" + settings.get(METRICS_PORT));
        return keep(server);
    }

    private <T extends AutoCloseable> T keep(T part) {
        open.push(part);
        return part;
    }

    private static String addresses(List<ServerProcess> servers) {
        return servers.stream().map(ServerProcess::address).collect(Collectors.joining(";"));
    }

    String nameServers() {
        return addresses(nameServers);
    }

    int grpcPort() {
        return grpcPort;
    }

    AdminClient admin() {
        return admin;
    }

    Prometheus prometheus() {
        return prometheus;
    }

    Fault.Cause killed(String victim) {
        return harmed(victim, ServerProcess::kill, ServerProcess::start);
    }

    Fault.Cause frozen(String victim) {
        return harmed(victim, ServerProcess::freeze, ServerProcess::thaw);
    }

    Fault.Cause fullDisk() {
        return new Fault.Cause(() -> disk.fillTo(95), () -> disk.fillTo(10), List.of(FILLING));
    }

    /** "Most controllers" and "all NameServers" are one more, after the first. */
    private Fault.Cause harmed(
            String victim, Consumer<ServerProcess> harm, Consumer<ServerProcess> cure) {
        return switch (victim) {
            case "master with failover" -> cause(List.of(master(ELECTED)), harm, cure);
            case "master without failover" -> cause(List.of(master(FIXED)), harm, cure, FIXED);
            case "slave" -> cause(sets.get(BUSY).subList(1, 2), harm, cure);
            case "replica set" -> cause(sets.get(WHOLE), harm, cure, WHOLE);
            case "one NameServer" -> cause(nameServers.subList(0, 1), harm, cure);
            case "all NameServers" -> cause(nameServers.subList(1, 2), harm, cure, BUSY);
            case "one controller" -> cause(controllers.subList(0, 1), harm, cure);
            case "most controllers" -> cause(controllers.subList(1, 2), harm, cure, CONTROLLERS);
            default -> throw new IllegalArgumentException(victim);
        };
    }

    private Fault.Cause cause(
            List<ServerProcess> servers,
            Consumer<ServerProcess> harm,
            Consumer<ServerProcess> cure,
            String... names) {
        List<String> subjects = new ArrayList<>(List.of(names));
        servers.forEach(it -> subjects.addAll(List.of(it.address(), instances.get(it.address()))));
        return new Fault.Cause(() -> servers.forEach(harm), () -> servers.forEach(cure), subjects);
    }

    private ServerProcess master(String name) {
        String address = admin.cluster().master(name).address();
        return sets.get(name).stream()
                .filter(it -> it.address().equals(address))
                .findAny()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }
}
