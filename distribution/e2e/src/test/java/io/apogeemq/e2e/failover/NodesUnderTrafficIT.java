package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/**
 * No application notices a planned move of a master, and none loses a message in a fault. Each test
 * prints the table of {@link Traffic}. At night all clients have their defaults, and the nodes have
 * host names and a network namespace each. {@code docs/internals/testing.md} lists the system properties.
 */
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class NodesUnderTrafficIT {
    /** Beyond this pause the clients' own timeouts end. */
    private static final long STARVED_MILLIS = 2500;

    private static final int ENOUGH_CORES = 4;
    private static final Path FOLDER = Install.folderFor(NodesUnderTrafficIT.class);
    private static final String ALL_FAULTS =
            "kill-1,start-1,kill-2,start-2,kill-3,start-3,freeze-1,replace-2";
    private static final int MOVES = Integer.getInteger("nodes.moves", Nightly.IS_ON ? 3 : 1);
    private static final Duration INTERVAL =
            Duration.ofSeconds(Integer.getInteger("nodes.routeSeconds", Nightly.IS_ON ? 30 : 2));
    private static final boolean HAS_DEFAULTS = INTERVAL.equals(Application.DEFAULT_INTERVAL);
    private static final Map<String, String> BROKER_SETTINGS =
            HAS_DEFAULTS
                    ? Map.of()
                    : Map.of(
                            "clientRouteInterval",
                            "" + INTERVAL.toMillis(),
                            "transactionCheckMax",
                            "1000",
                            "transactionCheckInterval",
                            "" + INTERVAL.toMillis());

    private Path folder;
    private Network network;
    private ThreeNodes nodes;
    private ElectedGroup group;
    private Traffic traffic;

    @BeforeEach
    void createNetwork(TestInfo test) {
        folder = FOLDER.resolve(test.getTestMethod().orElseThrow().getName());
        network = new Network(folder.resolve("network"));
    }

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {traffic, nodes, group, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    /** The rolling restart of the manual. */
    @Test
    @GateOnly
    void nodesRestartUnnoticed() throws IOException {
        startNodes(Application.usual());
        for (int move = 1; move <= MOVES; move++) {
            String node = nodes.names().get((move - 1) % 3);
            nodes.mqadmin("checkNodes --wait 180 --stop " + node);
            traffic.step("stop-" + move);
            nodes.stop(node);
            bringBack(node, "" + move);
        }
        assertUnnoticed(finish());
    }

    /** As the chart's rollout, which waits only for {@code /readyz}. Each time it is the master's turn. */
    @Test
    @Nightly
    void brokersRestartUnnoticed() throws IOException {
        startBrokers();
        for (int move = 1; move <= MOVES; move++) {
            ServerProcess master = group.awaitWhole();
            traffic.step("stop-" + move);
            master.stop();
            traffic.step("start-" + move);
            master.start();
            group.awaitReady(master);
        }
        assertUnnoticed(finish());
    }

    @Test
    @Nightly
    void electMasterGoesUnnoticed() throws IOException {
        startBrokers();
        for (int move = 1; move <= MOVES; move++) {
            SyncStateData.Replica slave = group.awaitSlave();
            traffic.step("elect-" + move);
            group.mqadmin(
                    "electMaster -c DefaultCluster -bn %s -b %d -a %s"
                            .formatted(
                                    ElectedGroup.NAME,
                                    slave.brokerId(),
                                    group.controller().address()));
            assertEquals(slave.brokerAddress(), group.awaitWhole().address());
            traffic.playFor(INTERVAL.multipliedBy(2));
        }
        assertUnnoticed(finish());
    }

    /** By day nobody waits for a group that has to sit out a timeout. */
    @Test
    void faultsLoseNothingAcknowledged() throws IOException {
        startNodes(
                Nightly.IS_ON
                        ? Application.usual()
                        : new Application[] {Application.APACHE5, Application.SDK});
        String faults = System.getProperty("nodes.faults", Nightly.IS_ON ? ALL_FAULTS : "kill-2");
        int number = 0;
        for (String fault : faults.split(",", -1)) {
            String[] words = fault.split("-", 2);
            String node = nodes.names().get(Integer.parseInt(words[1]) - 1);
            String suffix = words[1] + "." + ++number;
            switch (words[0]) {
                case "kill" -> kill(node, suffix);
                case "start" -> bringBack(node, suffix);
                case "freeze" -> freeze(node, suffix);
                case "replace" -> replace(node, suffix);
                default -> throw new IllegalArgumentException("no fault '" + fault + "'");
            }
        }
        awaitGreenDoctorAtNight();
        traffic.playFor(INTERVAL);
        traffic.finish(group -> Nightly.IS_ON);
    }

    @Test
    @Nightly
    void oneNodeBecomesThree() throws IOException {
        startNodes(1, 3, Application.usual());
        add(1, 2);
        killAndStart(1); // the applications know only the first NameServer
        assertChangesUnnoticed();
    }

    @Test
    @Nightly
    void aFourthNodeJoinsAndOneWithAControllerLeaves() throws IOException {
        startNodes(3, 4, Application.usual());
        add(3);
        killAndStart(3);
        remove(0);
        killAndStart(1);
        assertChangesUnnoticed();
    }

    /** Two of the three controllers move. */
    @Test
    @Nightly
    void fiveNodesBecomeThree() throws IOException {
        startNodes(5, 5, Application.usual());
        remove(0, 1);
        killAndStart(2);
        assertChangesUnnoticed();
    }

    private void add(int... indexes) {
        List<String> added = IntStream.of(indexes).mapToObj(nodes.names()::get).toList();
        traffic.step("add");
        // It refuses while the controllers of a busy machine elect a leader.
        nodes.awaitAnswer("addNode --nodes " + String.join(",", added), 0);
        added.forEach(nodes::start);
        awaitChange();
    }

    private void remove(int... indexes) {
        List<String> removed = IntStream.of(indexes).mapToObj(nodes.names()::get).toList();
        traffic.step("remove");
        nodes.awaitAnswer("removeNode --node " + String.join(",", removed), 0);
        awaitChange();
        for (String node : removed) {
            ThreeNodes.expectSuccess(nodes.process(node));
            nodes.start(node);
            nodes.process(node).awaitExit(Deadline.LONG);
            assertTrue(
                    nodes.process(node).toString().contains("was removed"),
                    nodes.process(node)::toString);
        }
    }

    /** Each member that leaves stays for two route intervals first, one after the other. */
    private void awaitChange() {
        nodes.mqadmin("checkNodes --wait 600", Duration.ofMinutes(11));
        awaitGreenDoctorAtNight();
        traffic.playFor(INTERVAL);
    }

    /** A kill repeats messages that were sent shortly before it, so those have a column of their own. */
    private void killAndStart(int index) {
        String node = nodes.names().get(index);
        traffic.step("calm-" + (index + 1));
        traffic.playFor(INTERVAL.multipliedBy(2).plusSeconds(10));
        traffic.step("kill-" + (index + 1));
        nodes.process(node).kill();
        awaitFailover(node);
        traffic.step("start-" + (index + 1));
        nodes.start(node);
        awaitChange();
        traffic.playFor(INTERVAL.multipliedBy(2).plusSeconds(10));
    }

    private void assertChangesUnnoticed() {
        List<Traffic.Row> rows = finish();
        rows.forEach(it -> it.cells().keySet().retainAll(List.of("add", "remove")));
        assertUnnoticed(rows);
    }

    private List<Traffic.Row> finish() {
        // A lost acknowledgement shows as a repeat only after the invisible time of a minute.
        traffic.playFor(INTERVAL.multipliedBy(2).plusSeconds(HAS_DEFAULTS ? 10 : 2));
        return traffic.finish(group -> true);
    }

    /** Whether all that was noticed came with a pause that ends the clients' own timeouts. */
    private static boolean isStarved(List<Traffic.Row> rows) {
        Set<String> noticed = stepsWith(rows, it -> !it.isClean());
        return !noticed.isEmpty()
                && stepsWith(rows, it -> it.pauseMillis > STARVED_MILLIS).containsAll(noticed);
    }

    private static Set<String> stepsWith(List<Traffic.Row> rows, Predicate<Tally.Cell> sign) {
        Set<String> steps = new HashSet<>();
        for (Traffic.Row row : rows) {
            row.cells().keySet().stream()
                    .filter(step -> sign.test(row.cells().get(step)))
                    .forEach(step -> steps.add(row.application() + " at " + step));
        }
        return steps;
    }

    /** A timeout explains a failed send or a repeat. A loss or a wrong order fails on any machine. */
    static void assertUnnoticed(List<Traffic.Row> rows) {
        Traffic.assertNone(
                "lost or out of order", rows, row -> true, it -> it.lost + it.disorder > 0);
        if (Boolean.getBoolean("nodes.benchmark")) {
            Traffic.assertNone("pauses above 2 s", rows, row -> true, it -> it.pauseMillis > 2000);
        }
        assumeFalse(
                Runtime.getRuntime().availableProcessors() < ENOUGH_CORES && isStarved(rows),
                NOT_SHOWN + "the clients timed out, and this case needs four cores");
        Traffic.assertNone("noticed", rows, row -> true, it -> !it.isClean());
    }

    private void startNodes(Application... usual) throws IOException {
        startNodes(3, 3, usual);
    }

    private void startNodes(int founders, int machines, Application... usual) throws IOException {
        traffic = new Traffic(folder, Application.chosenOr(usual));
        Host desk = network.newHost();
        Map<String, Host> hosts = new HashMap<>();
        if (Nightly.IS_ON && network.obstacle().isEmpty()) {
            IntStream.rangeClosed(1, machines)
                    .forEach(it -> hosts.put("mq" + it, network.newHost()));
        } else {
            hosts.putAll(ThreeNodes.onLoopback(desk, machines));
        }
        nodes = new ThreeNodes(folder, desk, hosts, founders, Install.shared());
        nodes.configure(BROKER_SETTINGS);
        nodes.names().subList(0, founders).forEach(nodes::start);
        awaitWhole();
        awaitGreenDoctorAtNight();
        nodes.mqadmin("apply -f topics.yaml --wait 120");
        // Apache's client may fail to start with a NameServer that does not run yet.
        traffic.start(Site.of(nodes, desk).first(founders), INTERVAL);
    }

    private void startBrokers() throws IOException {
        traffic = new Traffic(folder, Application.chosenOr(Application.usual()));
        List<Integer> gateways =
                Stream.generate(TestPorts::next).limit(ElectedGroup.MEMBERS).toList();
        group =
                new ElectedGroup(
                        folder,
                        network,
                        Map.of(),
                        index -> {
                            Map<String, String> settings = new HashMap<>(BROKER_SETTINGS);
                            settings.put("grpcServerPort", "" + gateways.get(index));
                            return settings;
                        });
        group.awaitWhole();
        group.brokers().forEach(group::awaitReady);
        group.mqadmin("apply --wait 60 -f topics.yaml -n " + group.nameServers());
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < gateways.size(); i++) {
            endpoints.add(group.brokers().get(i).host().ip() + ":" + gateways.get(i));
        }
        traffic.start(
                new Site(
                        Host.LOCAL,
                        group.nameServers(),
                        String.join(";", endpoints),
                        Credentials.NONE,
                        List.of()),
                INTERVAL);
    }

    private void kill(String node, String suffix) {
        traffic.step("kill-" + suffix);
        nodes.process(node).kill();
        String other =
                nodes.names().stream().filter(it -> !it.equals(node)).findFirst().orElseThrow();
        assertEquals(1, nodes.exitCodeOf("checkNodes --stop " + other));
        awaitFailover(node);
    }

    private void freeze(String node, String suffix) {
        traffic.step("freeze-" + suffix);
        nodes.process(node).signal("STOP");
        awaitFailover(node);
        traffic.step("thaw-" + suffix);
        nodes.process(node).signal("CONT");
        awaitWhole();
    }

    private void replace(String node, String suffix) {
        traffic.step("lose-" + suffix);
        nodes.process(node).kill();
        awaitFailover(node);
        nodes.mqadmin("replaceNode --node " + node);
        bringBack(node, suffix);
    }

    private void awaitFailover(String node) {
        nodes.mqadmin("checkNodes --wait 120 --stop " + node);
    }

    /** The start lasts until the clients have met the node. The lead returns later than that. */
    private void bringBack(String node, String suffix) {
        long terms = nodes.termsAsMaster(node);
        traffic.step("start-" + suffix);
        nodes.start(node);
        nodes.process(node).awaitLine(it -> it.contains("boot success"), "that it runs");
        traffic.playFor(INTERVAL);
        traffic.step("return-" + suffix);
        awaitWhole();
        // Polling with mqadmin would start one JVM after the other, and starve the hand-over.
        Deadline.await(() -> nodes.termsAsMaster(node) > terms, () -> nodes.mqadmin("clusterList"));
        traffic.playFor(Duration.ofSeconds(2)); // the clients turn to the new master meanwhile
        Deadline.await(nodes::doesEachLeadOneSet, () -> nodes.mqadmin("clusterList"));
    }

    private void awaitGreenDoctorAtNight() {
        if (Nightly.IS_ON) {
            Deadline.await(() -> nodes.exitCodeOf("doctor") == 0, () -> nodes.mqadmin("doctor"));
        }
    }

    private void awaitWhole() {
        nodes.mqadmin("checkNodes --wait 240");
    }
}
