package io.apogeemq.e2e.failover;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.server.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Three brokers of one name and their controller, each a process on a host of its own, and a
 * NameServer beside the test. Confined to the test's thread.
 */
final class ElectedGroup implements AutoCloseable {
    static final String NAME = "group";
    static final int MEMBERS = 3;
    private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(2);
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private final Path folder;
    private final List<Integer> probePorts = new ArrayList<>();
    private final ServerProcess namesrv;
    private final ServerProcess controller;
    private final List<ServerProcess> brokers = new ArrayList<>();
    private final AdminClient admin;

    ElectedGroup(Path folder, Network network) {
        this(folder, network, Map.of(), index -> Map.of());
    }

    /** With more settings for the NameServer, and for each broker by its index in {@link #brokers}. */
    ElectedGroup(
            Path folder,
            Network network,
            Map<String, String> ofNamesrv,
            IntFunction<Map<String, String>> ofBroker) {
        this.folder = folder;
        Install install = Install.shared();
        Map<String, String> open = new HashMap<>(ofNamesrv);
        open.put("adminAddresses", ServerProcess.ALL_HOSTS);
        namesrv = ServerProcess.namesrv(install, folder.resolve("namesrv"), open, JAVA_OPTIONS);
        controller =
                ServerProcess.controller(
                        network.newHost(), install, folder.resolve("controller"), JAVA_OPTIONS);
        for (int i = 1; i <= MEMBERS; i++) {
            Map<String, String> settings = new HashMap<>(ofBroker.apply(i - 1));
            Host host = network.newHost();
            settings.put("metricsPromExporterHost", host.ip());
            probePorts.add(TestPorts.next());
            settings.put("metricsPromExporterPort", "" + probePorts.get(i - 1));
            settings.put("enableControllerMode", "true");
            settings.put("controllerAddr", controller.address());
            settings.put("mappedFileSizeCommitLog", "1m");
            settings.put("maxMessageSize", "100000");
            settings.put("clientRouteInterval", "" + ROUTE_INTERVAL.toMillis());
            settings.putAll(Application.QUICK_CHECKS);
            brokers.add(
                    ServerProcess.broker(
                            host,
                            install,
                            folder.resolve("broker-" + i).resolve(NAME),
                            network.local().ip() + ":" + namesrv.port(),
                            settings,
                            JAVA_OPTIONS));
        }
        admin = AdminClient.connect(namesrv.address());
    }

    String nameServers() {
        return namesrv.address();
    }

    ServerProcess controller() {
        return controller;
    }

    List<ServerProcess> brokers() {
        return List.copyOf(brokers);
    }

    /** The controller and the other brokers. */
    List<ServerProcess> othersThan(ServerProcess broker) {
        return Stream.concat(Stream.of(controller), brokers.stream())
                .filter(server -> !server.equals(broker))
                .toList();
    }

    /** Waits until all members are in sync, and returns their master. */
    ServerProcess awaitWhole() {
        SyncStateData.Group whole =
                await(
                        "all members are in sync",
                        it -> Readiness.isReady(it, MEMBERS - 1) && leadsAll(it.masterAddress()));
        return brokerAt(whole.masterAddress());
    }

    /** Waits as the chart's readiness probe does. */
    void awaitReady(ServerProcess broker) {
        int port = probePorts.get(brokers.indexOf(broker));
        URI probe = URI.create("http://" + broker.host().ip() + ":" + port + "/readyz");
        Deadline.awaitServers(() -> answersOk(probe), () -> probe + " fails");
    }

    private static boolean answersOk(URI uri) {
        try {
            uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns when these applications work. */
    Traffic startTraffic(String name, Application.Site site, Application... applications)
            throws IOException {
        var traffic = new Traffic(folder.resolve(name), List.of(applications));
        mqadmin("apply --wait 60 -f " + name + "/topics.yaml -n " + nameServers());
        try {
            traffic.start(site, ROUTE_INTERVAL);
        } catch (AssertionError e) {
            traffic.close();
            throw e;
        }
        traffic.step("start");
        return traffic;
    }

    private void mqadmin(String arguments) {
        List<String> command =
                new ArrayList<>(List.of("sh", Install.shared().script("mqadmin").toString()));
        command.addAll(List.of(arguments.split(" ")));
        ThreeNodes.expectSuccess(OsProcess.start("mqadmin", folder, Map.of(), command));
    }

    /** Waits for a slave that is in sync. */
    SyncStateData.Replica awaitSlave() {
        SyncStateData.Group state =
                await("a slave is in sync", it -> !Readiness.successors(it).isEmpty());
        return Readiness.successors(state).get(0);
    }

    ServerProcess brokerAt(String address) {
        return brokers.stream()
                .filter(broker -> broker.address().equals(address))
                .findFirst()
                .orElseThrow();
    }

    /** Whether a broker says that all others are its slaves, and in sync. */
    boolean leadsAll(String address) {
        return !address.isEmpty()
                && status(address)
                        .filter(it -> it.isMaster() && it.inSyncReplicas() == MEMBERS - 1)
                        .isPresent();
    }

    /** Waits for a state of the group at the controller. */
    SyncStateData.Group await(String what, Predicate<SyncStateData.Group> wanted) {
        AtomicReference<SyncStateData.Group> last = new AtomicReference<>();
        Deadline.awaitServers(
                Duration.ofMillis(100),
                () -> {
                    Optional<SyncStateData.Group> now = state();
                    now.ifPresent(last::set);
                    return now.filter(wanted).isPresent();
                },
                () -> "not true that " + what + ": " + last.get());
        return last.get();
    }

    private Optional<SyncStateData.Group> state() {
        return answer(() -> admin.controllers().groups(controller.address(), List.of(NAME)))
                .map(groups -> groups.replicasInfoTable().get(NAME));
    }

    private Optional<HaStatus> status(String address) {
        return answer(() -> admin.cluster().haStatus(address));
    }

    private static <T> Optional<T> answer(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (MqException e) {
            return Optional.empty(); // the server starts, or changes its role
        }
    }

    /** The bytes of a broker's log files, without the zeros at their end. */
    static byte[] log(ServerProcess broker) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Stream<Path> files = Files.list(broker.folder().resolve("store/commitlog"))) {
            for (Path file : files.sorted().toList()) {
                Files.copy(file, all);
            }
        }
        byte[] bytes = all.toByteArray();
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }

    @Override
    public void close() {
        admin.close();
        controller.close();
        brokers.forEach(ServerProcess::close);
        namesrv.close();
    }
}
