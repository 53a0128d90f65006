package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.MissedDeadline;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.journey.BusyCluster;
import io.apogeemq.e2e.journey.Journey;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.client.HostAndPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One of three nodes is sick but alive, and every client is served by every replica set again. In the
 * end the nodes swap their addresses. {@code docs/internals/testing.md} explains the tables.
 */
@Journey
@GateOnly
class SickNodeIT {
    private static final Duration STALE_DNS = Duration.ofSeconds(20);
    private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(1);

    /** A request times out, and the next polls find the NameServer that is left. */
    private static final Duration MOVING = Duration.ofSeconds(7);

    /** Notes may tell of the faults before. */
    private static final Pattern FINDING =
            Pattern.compile("(?m)^(?!Note)\\S.* \\[([a-z-]+)]\\n(.*)");

    private static final Pattern SICK_NODE =
            Pattern.compile("(?m)^apogee_controller_node_sick\\{.*\\bsick_node=\"([^\"]+)\".*} 1");

    private final Path folder = Install.folderFor(SickNodeIT.class);
    private final List<Application> applications =
            Application.chosenOr(
                    Application.APACHE4,
                    Application.APACHE51,
                    Application.APACHE5,
                    Application.SDK,
                    Application.OURS);
    private final Map<Host, LoopDisk> disks = new HashMap<>(); // by the host that has it mounted
    private final List<Host> addresses = new ArrayList<>();
    private BusyCluster cluster;
    private Network network;
    private ThreeNodes nodes;
    private ControllersView controllers;
    private Traffic traffic;

    enum Fault {
        PAUSE,
        HUNG_LEADER,
        HUNG_FOLLOWER,
        CUT_OFF,
        BROKEN_LINK,
        STUTTER,
        SLOW_DISK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Stream<Fault> faults() {
        String chosen =
                System.getProperty(
                        "nodes.faults",
                        "pause,hung-leader,hung-follower,cut-off,broken-link,stutter");
        return Stream.of(chosen.toUpperCase(Locale.ROOT).replace('-', '_').split(",", -1))
                .map(Fault::valueOf);
    }

    @BeforeAll
    void startAll() throws IOException {
        cluster = new BusyCluster(folder, ROUTE_INTERVAL, applications);
        network = cluster.network();
        traffic = cluster.traffic();
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        cluster.found(3, 3, Install.shared(), this::withDisk);
        nodes = cluster.nodes();
        for (String node : nodes.names()) {
            nodes.configure(node, Map.of("stateDir", diskPath(nodes.host(node)).toString()));
        }
        // Without this setting, the first node finds that DNS takes its machine for another.
        for (String node : peersOf("mq1")) {
            nodes.configure(node, Map.of("bindAddress", "0.0.0.0"));
        }
        cluster.start(Install.shared());
        controllers = nodes.controllers();
        controllers.sets().keySet().forEach(this::createTopics);
        cluster.startTraffic(Application.Site.of(nodes, cluster.desk()).bySet(), "");
    }

    private Host withDisk(Host address) {
        var disk = new LoopDisk(folder, diskPath(address));
        addresses.add(address);
        disks.put(disk.mountedOn(address), disk);
        return disk.mountedOn(address);
    }

    private Path diskPath(Host host) {
        return folder.resolve(host.ip() + "/disk");
    }

    private void createTopics(String set) {
        for (Application application : applications) {
            var topic =
                    TopicConfig.of(application.prefix() + set, 1, 1, QueuePermission.READ_WRITE);
            Awaitility.await()
                    .atMost(Deadline.LONG)
                    .ignoreExceptionsInstanceOf(MqException.class)
                    .untilAsserted(() -> controllers.admin().topics().update(masterOf(set), topic));
        }
    }

    private String masterOf(String set) {
        HostAndPort master = HostAndPort.parse(controllers.sets().get(set).masterAddress());
        return nodes.host(master.host()).ip() + ":" + master.port();
    }

    /** The disks go first, since a process that waits for a frozen one can't be killed. */
    @AfterAll
    void stopAll() {
        assertAll(
                Stream.<AutoCloseable>concat(disks.values().stream(), Stream.of(cluster))
                        .map(part -> part::close));
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Order(1)
    void allSetsServeAgainAndTheClusterHeals(Fault fault) {
        String node = victim(fault, controllers.leader());
        cluster.fault("move", () -> attachClientsTo(node));
        Map<String, Integer> epochs = controllers.epochs();
        String leader = controllers.leader();
        if (!node.equals(victim(fault, leader))) {
            throw new MissedDeadline("the controllers changed their leader without a fault", null);
        }
        System.out.printf("%n%s of %s, while %s leads the controllers%n", fault, node, leader);

        cluster.fault(fault.toString(), () -> play(fault, node));

        assertElections(epochs, fault == Fault.PAUSE ? 0 : 2);
    }

    private void play(Fault fault, String node) {
        long from = System.currentTimeMillis();
        Runnable cure = begin(fault, node);
        try {
            Deadline.await(
                    Duration.ofSeconds(1),
                    () -> isNamedByTheMetric(fault, node),
                    () -> "the metric shows " + sickByMetric());
            awaitService(fault, from);
            assertTrue(isNamedByTheMetric(fault, node), () -> "the metric shows " + sickByMetric());
            // Its JVM would disturb the latencies, so it runs after the time that is measured.
            String diagnosis = nodes.outputOf("doctor");
            System.out.printf("doctor:%n%s", diagnosis.indent(4));
            assertFinding(fault, node, diagnosis);
        } finally {
            cure.run();
        }
        awaitHealing();
    }

    /** All restart with each other's addresses, and DNS learns that only later. */
    @Test
    @Order(2)
    void theNodesServeAgainAfterTheyHaveSwappedAddresses() {
        cluster.fault("swap", () -> assertDoesNotThrow(this::swapAddresses));
        cluster.finish();
    }

    private void swapAddresses() throws IOException {
        List<String> names = nodes.names();
        names.forEach(it -> nodes.process(it).kill());
        for (int i = 0; i < names.size(); i++) {
            String node = names.get(i);
            nodes.moveTo(node, diskOf(node).mountedOn(addresses.get((i + 1) % names.size())));
            nodes.start(node);
        }
        Awaitility.await("no node ends")
                .during(STALE_DNS)
                .atMost(STALE_DNS.multipliedBy(2))
                .until(() -> names.stream().allMatch(it -> nodes.process(it).isAlive()));
        nodes.updateDns();
        awaitHealing();
    }

    private String victim(Fault fault, String leader) {
        return switch (fault) {
            case PAUSE, HUNG_LEADER -> leader;
            case HUNG_FOLLOWER -> peersOf(leader).get(1);
            case CUT_OFF, STUTTER -> nodes.names().get(0);
            case BROKEN_LINK, SLOW_DISK -> nodes.names().get(1);
        };
    }

    private List<String> peersOf(String node) {
        return nodes.names().stream().filter(it -> !it.equals(node)).toList();
    }

    private String otherEndOfLink(String node) {
        return peersOf(node).get(1);
    }

    /** Clients keep a NameServer that answers, so the others refuse them for a while. */
    private void attachClientsTo(String node) {
        try {
            peersOf(node)
                    .forEach(
                            it ->
                                    network.refuse(
                                            cluster.desk(),
                                            nodes.host(it),
                                            ClusterPlan.NAME_SERVER_PORT));
            traffic.playFor(MOVING);
            if (!applications.equals(List.of(Application.SDK))) {
                String list =
                        "ss -Htn state established dst "
                                + ClusterPlan.nameServerOf(nodes.host(node).ip());
                Deadline.awaitServers(
                        () -> !nodes.shell(list).isBlank(), () -> "no client asks " + node);
            }
        } finally {
            network.heal();
        }
    }

    /** Returns what ends the fault. */
    private Runnable begin(Fault fault, String node) {
        return switch (fault) {
            case PAUSE ->
                    Stutter.of(nodes.process(node), Duration.ofSeconds(1), Duration.ofDays(1))
                            ::close;
            case HUNG_LEADER, HUNG_FOLLOWER -> {
                diskOf(node).freeze();
                yield diskOf(node)::thaw;
            }
            case CUT_OFF -> separate(node, peersOf(node));
            case BROKEN_LINK -> separate(node, List.of(otherEndOfLink(node)));
            case STUTTER -> Stutter.of(nodes.process(node))::close;
            case SLOW_DISK -> {
                LoopDisk disk = diskOf(node);
                yield new Stutter(
                                disk::freeze,
                                Duration.ofMillis(400),
                                disk::thaw,
                                Duration.ofMillis(20))
                        ::close;
            }
        };
    }

    private LoopDisk diskOf(String node) {
        LoopDisk disk = disks.get(nodes.host(node));
        disk.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no disk to freeze: " + why));
        return disk;
    }

    private Runnable separate(String node, List<String> peers) {
        for (String peer : peers) {
            network.drop(nodes.host(node), nodes.host(peer));
            network.drop(nodes.host(peer), nodes.host(node));
        }
        return network::heal;
    }

    private Set<String> sickByMetric() {
        Set<String> sick = new TreeSet<>();
        for (String node : nodes.names()) {
            SICK_NODE.matcher(metricsOf(node)).results().forEach(it -> sick.add(it.group(1)));
        }
        return sick;
    }

    private String metricsOf(String node) {
        try {
            URI address =
                    URI.create(
                            "https://"
                                    + nodes.host(node).ip()
                                    + ":"
                                    + ClusterPlan.METRICS_PORT
                                    + "/metrics");
            var scrape = (HttpsURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
            scrape.setSSLSocketFactory(trustingTheCluster().getSocketFactory());
            scrape.setHostnameVerifier((ip, session) -> true); // this JVM does not know the names
            scrape.setConnectTimeout(2000);
            scrape.setReadTimeout(2000);
            try (InputStream text = scrape.getInputStream()) {
                return new String(text.readAllBytes(), UTF_8);
            }
        } catch (IOException | GeneralSecurityException e) {
            System.out.println("no metrics from " + node + ": " + e);
            return "";
        }
    }

    private SSLContext trustingTheCluster() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream ca = Files.newInputStream(nodes.authority())) {
            authorities.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private Set<String> culprits(Fault fault, String node) {
        if (fault == Fault.PAUSE) {
            return Set.of();
        }
        return fault == Fault.BROKEN_LINK ? Set.of(node, otherEndOfLink(node)) : Set.of(node);
    }

    /** Of a link it may show either end. */
    private boolean isNamedByTheMetric(Fault fault, String node) {
        Set<String> culprits = culprits(fault, node);
        Set<String> reported = sickByMetric();
        return culprits.containsAll(reported) && reported.isEmpty() == culprits.isEmpty();
    }

    private void assertFinding(Fault fault, String node, String diagnosis) {
        // A thread that touches a mapped file of a hung disk stops the JVM at its next collection.
        boolean isFrozen =
                (fault == Fault.HUNG_LEADER || fault == Fault.HUNG_FOLLOWER)
                        && diagnosis.contains("[node-down]");
        // Sends may time out in each fault, and those of several faults add up to a true finding.
        List<MatchResult> findings =
                FINDING.matcher(diagnosis)
                        .results()
                        .filter(it -> !it.group(2).matches(".* SendMessage .* PROXY_TIMEOUT .*"))
                        .toList();
        String kind = fault == Fault.BROKEN_LINK ? "link-broken" : "node-sick";
        assertEquals(
                fault == Fault.PAUSE ? List.of() : List.of(isFrozen ? "node-down" : kind),
                findings.stream().map(it -> it.group(1)).toList(),
                "doctor's findings");
        findings.forEach(it -> assertFalse(it.group(2).startsWith("  - "), "several cases"));
        for (String culprit : culprits(fault, node)) {
            assertTrue(
                    findings.get(0).group(2).contains(culprit), "doctor does not name " + culprit);
        }
    }

    private void awaitHealing() {
        long from = System.currentTimeMillis();
        controllers.awaitWhole();
        System.out.printf("whole again after %d s%n", (System.currentTimeMillis() - from) / 1000);
        Deadline.await(() -> sickByMetric().isEmpty(), () -> "the metric shows " + sickByMetric());
    }

    /** The return of the lead counts too. */
    private void assertElections(Map<String, Integer> epochsBefore, int most) {
        Map<String, Integer> elections = controllers.epochs();
        elections.replaceAll((set, epoch) -> epoch - epochsBefore.get(set));
        System.out.println("elections: " + elections);
        assertTrue(
                elections.values().stream().allMatch(it -> it <= most), "elections: " + elections);
    }

    private void awaitService(Fault fault, long from) {
        traffic.playFor(Duration.ofMillis(FaultWindow.SERVED_MILLIS));
        Deadline.await(
                Duration.ofSeconds(1), () -> unserved(from).isEmpty(), () -> "" + unserved(from));
        System.out.printf("%-14s %s%n", fault, FaultWindow.HEADINGS);
        applications.forEach(it -> System.out.printf("%-14s %s%n", it, window(it, from).row()));
    }

    private List<String> unserved(long from) {
        return applications.stream()
                .flatMap(it -> window(it, from).unserved().stream().map(why -> it + ": " + why))
                .toList();
    }

    private FaultWindow window(Application application, long from) {
        return new FaultWindow(traffic.tallyOf(application), from, System.currentTimeMillis());
    }
}
