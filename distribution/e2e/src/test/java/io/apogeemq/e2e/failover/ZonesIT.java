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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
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
    private static final Pattern LEADER = Pattern.compile("LeaderAddress\\s+(mq\\d)");

    private final List<Application> applications =
            Application.chosenOr(Application.APACHE5, Application.SDK);
    private Path folder;
    private Network network;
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
        nodes.awaitAnswer("status", 0, "#Zone", "any one zone may fail");
        String said = nodes.mqadmin("getControllerMetaData");
        String zone = ZONES.get(LEADER.matcher(said).results().findFirst().orElseThrow().group(1));

        traffic.step("kill-" + zone);
        long promised = System.currentTimeMillis() + PROMISE.toMillis();
        nodesOf(zone).forEach(it -> nodes.process(it).kill());
        traffic.playFor(PROMISE.plusSeconds(10));
        long end = System.currentTimeMillis();

        traffic.step("down");
        nodes.awaitAnswer(
                "checkNodes --stopZone " + (zone.equals("a") ? "b" : "a"),
                1,
                "must not stop",
                "no majority");
        traffic.finish(group -> true); // with the zone still dead
        for (Application application : applications) {
            // A key has one queue, so no retry elsewhere hides a set that does not serve.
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
        nodesOf(zone).forEach(nodes::start);
        awaitWhole();
    }

    @Test
    @EnabledIfSystemProperty(
            named = "upgrade.from",
            matches = ".+",
            disabledReason = "needs -Dupgrade.from=ARCHIVE of an earlier release")
    void anEarlierReleaseLearnsItsZonesIsRepairedAndGoesBack() throws IOException {
        Install old = Install.in(folder.resolve("old"), Path.of(Install.property("upgrade.from")));
        start(old, false);
        for (String node : nodes.names()) {
            nodes.configure(node, Map.of("nodeZone", ZONES.get(node)));
        }
        nodes.useToolsOf(Install.shared());
        for (int i = 1; i <= 3; i++) { // these two share no set
            restart("up-" + i, List.of("mq" + i, "mq" + (i + 3)), Install.shared());
        }
        traffic.step("ask");
        nodes.awaitAnswer("checkNodes --stopZone a", 1, "no majority", "broker-a needs 2");

        traffic.step("spread");
        nodes.awaitAnswer("spreadZones", 0, "any one zone may fail");
        awaitWhole();

        nodes.awaitAnswer(
                "checkNodes --wait 30 --stopZone a", 0, "Zone a (mq1, mq2) may stop now.");
        restart("restart-a", nodesOf("a"), Install.shared());
        for (String zone : List.of("c", "b", "a")) {
            restart("back-" + zone, nodesOf(zone), old);
        }
        NodesUnderTrafficIT.assertUnnoticed(traffic.finish(group -> true));
    }

    private void start(Install release, boolean namesZones) throws IOException {
        Host desk = network.newHost();
        Map<String, Host> hosts = new HashMap<>();
        ZONES.forEach(
                (node, zone) ->
                        hosts.put(namesZones ? node + '@' + zone : node, network.newHost()));
        nodes = new ThreeNodes(folder, desk, hosts, release);
        String interval = Long.toString(ROUTE_INTERVAL.toMillis());
        nodes.configure(
                Map.of(
                        "clientRouteInterval",
                        interval,
                        "transactionCheckInterval",
                        interval,
                        "transactionCheckMax",
                        "1000"));
        nodes.names().forEach(it -> nodes.start(it, release));
        awaitWhole();
        traffic = new Traffic(folder, applications);
        // With one queue on each set, the few keys of an application reach all sets.
        Path topics = folder.resolve("topics.yaml");
        Files.writeString(
                topics, Files.readString(topics).replace("keyed: {queues: 2", "keyed: {queues: 1"));
        nodes.mqadmin("apply -f topics.yaml --wait 120");
        traffic.start(Application.Site.of(nodes, desk), ROUTE_INTERVAL);
        traffic.step("start");
    }

    private void restart(String step, List<String> together, Install release) {
        traffic.step(step);
        together.forEach(it -> nodes.process(it).terminate());
        together.forEach(it -> ThreeNodes.expectSuccess(nodes.process(it)));
        together.forEach(it -> nodes.start(it, release));
        // A tool that polls meanwhile would take a core from them.
        together.forEach(
                it ->
                        nodes.process(it)
                                .awaitLine(line -> line.contains("boot success"), "that it runs"));
        awaitWhole();
        traffic.playFor(ROUTE_INTERVAL);
    }

    private void awaitWhole() {
        nodes.mqadmin("checkNodes --wait 300", Duration.ofMinutes(6));
    }

    private List<String> nodesOf(String zone) {
        return nodes.names().stream().filter(it -> ZONES.get(it).equals(zone)).toList();
    }
}
