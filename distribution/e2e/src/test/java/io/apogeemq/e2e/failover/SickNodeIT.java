package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.MissedDeadline;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.tls.ClientTls;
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
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One of three nodes is sick but alive, and every client is soon served by every replica set again.
 * One cluster meets all faults in turn. {@code docs/internals/testing.md} explains the tables and the system properties.
 */
@GateOnly
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SickNodeIT {
    private static final Duration LENGTH =
            Duration.ofSeconds(Integer.getInteger("nodes.faultSeconds", 30));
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
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, LoopDisk> disks = new HashMap<>();
    private Network network;
    private Host desk;
    private ThreeNodes nodes;
    private AdminClient admin;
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

        /** A thread that then touches a mapped file stops the whole JVM at its next collection. */
        boolean hangs() {
            return this == HUNG_LEADER || this == HUNG_FOLLOWER;
        }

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
        network = new Network(folder.resolve("network"));
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        desk = network.newHost();
        for (int i = 0; i < 3; i++) {
            Host host = network.newHost();
            var disk = new LoopDisk(folder, folder.resolve(host.ip() + "/disk"));
            disks.put(host.ip(), disk);
            hosts.put(host.ip(), disk.mountedOn(host));
        }
        nodes = new ThreeNodes(folder, desk, hosts);
        nodes.configure(Map.of("clientRouteInterval", "" + ROUTE_INTERVAL.toMillis()));
        for (String node : nodes.names()) {
            nodes.configure(node, Map.of("stateDir", folder.resolve(node + "/disk").toString()));
            nodes.start(node);
        }
        var plan = new ClusterPlan(nodes.names());
        ClientTls tls = ClientTls.trusting(folder.resolve("cluster/admin/ca.pem"));
        admin =
                AdminClient.connect(
                        plan.nameServers(), it -> it.credentials(nodes.administrator()).tls(tls));
        controllers = new ControllersView(admin, plan);
        controllers.awaitWhole();
        plan.brokerNames().forEach(this::createTopics);
        traffic = new Traffic(folder, applications);
        traffic.start(Application.Site.of(nodes, desk).bySet(), ROUTE_INTERVAL);
        traffic.step("start");
    }

    private void createTopics(String set) {
        for (Application application : applications) {
            var topic =
                    TopicConfig.of(application.prefix() + set, 1, 1, QueuePermission.READ_WRITE);
            Awaitility.await()
                    .atMost(Deadline.LONG)
                    .ignoreExceptionsInstanceOf(MqException.class)
                    .untilAsserted(
                            () ->
                                    admin.topics()
                                            .update(admin.cluster().master(set).address(), topic));
        }
    }

    @AfterAll
    void stopAll() {
        // The disks go first, since a process that waits for a frozen one can't be killed.
        assertAll(
                Stream.<AutoCloseable>concat(
                                disks.values().stream(), Stream.of(traffic, admin, nodes, network))
                        .filter(part -> part != null)
                        .map(part -> part::close));
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Order(1)
    void allSetsServeAgainAndTheClusterHeals(Fault fault) {
        controllers.awaitWhole();
        String node = victim(fault, controllers.leader());
        attachClientsTo(node);
        Map<String, Integer> epochs = controllers.epochs();
        String leader = controllers.leader();
        if (!node.equals(victim(fault, leader))) {
            throw new MissedDeadline("the controllers changed their leader without a fault", null);
        }
        System.out.printf("%n%s of %s, while %s leads the controllers%n", fault, node, leader);

        List<Executable> checks = new ArrayList<>();
        traffic.step(fault.toString());
        long from = System.currentTimeMillis();
        boolean isFrozen;
        Runnable cure = begin(fault, node);
        try {
            traffic.playFor(LENGTH);
            Set<String> reported = sickByMetric();
            // Its JVM would disturb the latencies, so it runs after the time that is measured.
            String diagnosis = nodes.outputOf("doctor");
            System.out.printf("sick by the metric: %s%ndoctor:%n%s", reported, diagnosis.indent(4));
            isFrozen = fault.hangs() && diagnosis.contains("[node-down]");
            checks.add(() -> assertMetric(fault, node, reported));
            checks.add(() -> assertFinding(fault, node, diagnosis, isFrozen));
        } finally {
            cure.run();
            traffic.step("after-" + fault);
        }

        checks.add(this::awaitHealing);
        checks.add(() -> assertElections(epochs, fault == Fault.PAUSE ? 0 : 2));
        checks.add(() -> assertServed(fault, from, isFrozen));
        assertAll(fault + " of " + node + ", with the logs in " + folder, checks);
    }

    @Test
    @Order(2)
    void nothingAcknowledgedIsLost() {
        traffic.finish(group -> true);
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
                                            desk, hosts.get(it), ClusterPlan.NAME_SERVER_PORT));
            traffic.playFor(MOVING);
            if (!applications.equals(List.of(Application.SDK))) {
                String list = "ss -Htn state established dst " + ClusterPlan.nameServerOf(node);
                Deadline.awaitServers(
                        () -> !nodes.shell(list).isBlank(), () -> "no client asks " + node);
            }
        } finally {
            network.heal();
        }
        traffic.awaitSteady();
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
        disks.get(node).obstacle().ifPresent(why -> abort(NOT_SHOWN + "no disk to freeze: " + why));
        return disks.get(node);
    }

    private Runnable separate(String node, List<String> peers) {
        for (String peer : peers) {
            network.drop(hosts.get(node), hosts.get(peer));
            network.drop(hosts.get(peer), hosts.get(node));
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
                    URI.create("https://" + node + ":" + ClusterPlan.METRICS_PORT + "/metrics");
            var scrape = (HttpsURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
            scrape.setSSLSocketFactory(trustingTheCluster().getSocketFactory());
            scrape.setConnectTimeout(5000);
            scrape.setReadTimeout(5000);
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
        try (InputStream ca = Files.newInputStream(folder.resolve("cluster/admin/ca.pem"))) {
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
    private void assertMetric(Fault fault, String node, Set<String> reported) {
        Set<String> culprits = culprits(fault, node);
        assertTrue(
                culprits.containsAll(reported) && reported.isEmpty() == culprits.isEmpty(),
                "the metric shows " + reported);
    }

    private void assertFinding(Fault fault, String node, String diagnosis, boolean isFrozen) {
        List<MatchResult> findings = FINDING.matcher(diagnosis).results().toList();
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
        traffic.awaitSteady();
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

    private void assertServed(Fault fault, long from, boolean isFrozen) {
        List<String> breaches = new ArrayList<>();
        System.out.printf("%-14s %s%n", fault, FaultWindow.HEADINGS);
        for (Application application : applications) {
            var window =
                    new FaultWindow(traffic.tallyOf(application), from, from + LENGTH.toMillis());
            System.out.printf("%-14s %s%n", application, window.row());
            // A frozen gateway can't send the SDK away.
            if (!isFrozen || application != Application.SDK) {
                window.breaches().forEach(it -> breaches.add(application + ": " + it));
            }
        }
        assertEquals(List.of(), breaches, "after the promised time");
    }
}
