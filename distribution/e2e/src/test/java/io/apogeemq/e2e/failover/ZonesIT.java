package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.failover.Tally.Attempt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Six nodes with host names, which are listed zone by zone, under Apache's client and the SDK. */
@GateOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ZonesIT {
    private static final Path FOLDER = Install.folderFor(ZonesIT.class);
    private static final Map<String, String> ZONES =
            Map.of("mq1", "a", "mq2", "a", "mq3", "b", "mq4", "b", "mq5", "c", "mq6", "c");
    private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration PROMISE = Duration.ofSeconds(15).plus(ROUTE_INTERVAL);

    private final List<Application> applications = List.of(Application.APACHE5, Application.SDK);
    private Path folder;
    private Network network;
    private Host desk;
    private ThreeNodes nodes;
    private Traffic traffic;

    @BeforeEach
    void createNetwork(TestInfo test) {
        folder = FOLDER.resolve(test.getTestMethod().orElseThrow().getName());
        network = new Network(folder.resolve("network"));
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
    }

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {traffic, nodes, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void allSetsServeWithoutTheZoneOfTheLeadingController() throws IOException {
        start(Install.shared(), true);
        String status = nodes.mqadmin("status");
        assertTrue(status.contains("any one zone may fail"), status);
        startTraffic();
        String zone = ZONES.get(leadingController());

        traffic.step("kill-" + zone);
        long promised = System.currentTimeMillis() + PROMISE.toMillis();
        nodesOf(zone).forEach(it -> nodes.process(it).kill());
        long dead = System.currentTimeMillis();
        traffic.playFor(PROMISE.plusSeconds(8));
        long end = System.currentTimeMillis();

        traffic.finish(group -> true); // with the zone still dead
        List<String> serving = traffic.tallyOf(Application.APACHE5).setsServing(dead, promised);
        assertEquals(ZONES.size(), serving.size(), "in time served " + serving);
        for (Application application : applications) {
            List<Attempt> sends =
                    traffic.tallyOf(application).attempts(Way.SELECTOR, promised, end).stream()
                            .filter(it -> it.begun() >= promised)
                            .toList();
            assertTrue(sends.size() >= ZONES.size() * 2, application + " has sent only " + sends);
            assertEquals(
                    List.of(),
                    sends.stream().filter(Attempt::hasFailed).toList(),
                    application.toString());
        }
        String other = zone.equals("a") ? "b" : "a";
        nodes.awaitAnswer("checkNodes --stopZone " + other, 1, "must not stop", "no majority");
        run(nodesOf(zone), Install.shared());
    }

    @Test
    @EnabledIfSystemProperty(
            named = "upgrade.from",
            matches = ".+",
            disabledReason = "needs -Dupgrade.from=ARCHIVE of an earlier release")
    void anEarlierReleaseLearnsItsZonesIsRepairedAndGoesBack() throws IOException {
        Install old = Install.in(folder.resolve("old"), Path.of(Install.property("upgrade.from")));
        start(old, false);
        startTraffic();
        for (String node : nodes.names()) {
            nodes.configure(node, Map.of("nodeZone", ZONES.get(node)));
        }
        nodes.useToolsOf(Install.shared());
        for (int i = 1; i <= 3; i++) { // these two share no set
            restart("up-" + i, List.of("mq" + i, "mq" + (i + 3)), Install.shared());
        }

        traffic.step("spread");
        nodes.awaitAnswer("spreadZones", 0, "any one zone may fail");
        awaitWhole();

        nodes.awaitAnswer(
                "checkNodes --wait 30 --stopZone a", 0, "Zone a (mq1, mq2) may stop now.");
        restart("restart-a", nodesOf("a"), Install.shared());
        for (String zone : List.of("c", "b", "a")) {
            restart("back-" + zone, nodesOf(zone), old);
        }
        Traffic.assertUnnoticed(traffic.finish(group -> true));
    }

    private void start(Install release, boolean namesZones) throws IOException {
        desk = network.newHost();
        Map<String, Host> hosts = new HashMap<>();
        ZONES.forEach(
                (node, zone) ->
                        hosts.put(namesZones ? node + '@' + zone : node, network.newHost()));
        nodes = new ThreeNodes(folder, desk, hosts, release);
        nodes.configure(Map.of("clientRouteInterval", "" + ROUTE_INTERVAL.toMillis()));
        nodes.runWithDefaultsAnd("-Xmx384m");
        run(nodes.names(), release);
    }

    private void startTraffic() throws IOException {
        traffic = new Traffic(folder, applications);
        // With one queue on each set, the few keys of an application reach all sets.
        Path topics = folder.resolve("topics.yaml");
        Files.writeString(
                topics, Files.readString(topics).replace("keyed: {queues: 2", "keyed: {queues: 1"));
        nodes.mqadmin("apply -f topics.yaml --wait 120");
        traffic.start(Application.Site.of(nodes, desk).ordered(), ROUTE_INTERVAL);
        traffic.step("start");
    }

    private void restart(String step, List<String> together, Install release) {
        traffic.step(step);
        together.forEach(it -> nodes.process(it).terminate());
        together.forEach(it -> ThreeNodes.expectSuccess(nodes.process(it)));
        run(together, release);
        traffic.playFor(ROUTE_INTERVAL);
    }

    private void run(List<String> together, Install release) {
        together.forEach(it -> nodes.start(it, release));
        // A tool that polls meanwhile would take a core from them.
        together.forEach(
                it ->
                        nodes.process(it)
                                .awaitLine(line -> line.contains("boot success"), "that it runs"));
        awaitWhole();
    }

    private void awaitWhole() {
        nodes.mqadmin("checkNodes --wait 300", Duration.ofMinutes(6));
    }

    /** By the logs, since the start of a tool can cause an election on a busy machine. */
    private String leadingController() {
        return nodes.names().stream()
                .max(
                        Comparator.comparing(
                                it ->
                                        nodes.logLines(it, "this controller is the leader").stream()
                                                .reduce("", (earlier, later) -> later)))
                .orElseThrow();
    }

    private List<String> nodesOf(String zone) {
        return nodes.names().stream().filter(it -> ZONES.get(it).equals(zone)).toList();
    }
}
