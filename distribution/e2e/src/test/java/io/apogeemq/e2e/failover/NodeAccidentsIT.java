package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.journey.Journey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * No accident with the disks of three secured nodes hides a message that was confirmed to Apache's client. The tests
 * share one cluster, and each leaves it whole.
 */
@Journey
@GateOnly
class NodeAccidentsIT {
    private static final String ONE = "127.0.0.1";
    private static final String TWO = "127.0.0.2";
    private static final String THREE = "127.0.0.3";
    private static final String ASKS_FOR_VOLUME = "volume";
    private static final String ALL_SETS = "[broker-a, broker-b, broker-c]";
    private static final int WARNING = 4; // exit codes of doctor
    private static final int CRITICAL = 5;

    private final Path folder = Install.folderFor(NodeAccidentsIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private final Host desk = network.newHost();
    private final Map<String, Integer> confirmed = new TreeMap<>();
    private ThreeNodes nodes;
    private Shop shop;

    @BeforeAll
    void startCluster() throws IOException {
        nodes = new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk));
        for (String node : nodes.names()) {
            Files.writeString(
                    folder.resolve("cluster/" + node + "/node.conf"),
                    "stateDir=" + Files.createDirectories(volumeOf(node)) + "\n",
                    StandardOpenOption.APPEND);
        }
        start(ONE, TWO, THREE);
        shop = Shop.of(nodes, desk, folder);
        awaitWhole();
        Shop.describe(folder, "Orders: {queues: 2}");
        nodes.mqadmin("apply -f shop.yaml --wait 120");
        sendToEachSet("first", 300);
    }

    @AfterAll
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {shop, nodes, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void nodesWithoutTheirVolumesWaitForThem() throws IOException {
        nodes.stopAll();
        unmount(ONE, TWO, THREE);
        start(ONE, TWO, THREE);

        assertAllSay(TWO, "was in a cluster, but no node has");

        nodes.stopAll();
        mount(ONE, TWO, THREE);
        start(THREE, TWO, ONE);
        assertAllIsThere("mounted");
    }

    @Test
    void twoEmptiedNodesWaitForTheThird() throws IOException {
        // Had the third left the in-sync sets, they would wait for an operator. It can't be
        // dropped once the controllers need its vote.
        nodes.stop(ONE);
        nodes.mqadmin("checkNodes --wait 180 --stop " + ONE);
        Stream.of(TWO, THREE).forEach(nodes::stop);
        empty(ONE, TWO);
        start(ONE, TWO);

        assertAllSay(ONE, "waits for " + THREE + ", which may have it");

        start(THREE);
        assertAllIsThere("refilled");
    }

    @Test
    void nodeThatHasRunWithoutItsVolumeRejoinsWithIt() throws IOException {
        nodes.stop(THREE);
        unmount(THREE);
        start(THREE);
        awaitWhole();
        send("unmounted", 60);
        shop.assertReads(confirmed);
        shop.consume(); // or doctor finds a group that is behind
        nodes.awaitAnswer("doctor", 0); // so the former ids are gone

        nodes.stop(THREE);
        mount(THREE);
        start(THREE);
        assertAllIsThere("rejoined");
    }

    @Test
    void backupOnOneOfThreeEmptyMachinesBecomesTheCluster() throws IOException {
        restoreOnEmptyMachines("middle", TWO, List.of(ONE, THREE), List.of(TWO));
    }

    @Test
    @Nightly
    void restoredNodeMayStartFirst() throws IOException {
        restoreOnEmptyMachines("early", THREE, List.of(THREE), List.of(TWO, ONE));
    }

    private void restoreOnEmptyMachines(
            String name, String restored, List<String> first, List<String> then)
            throws IOException {
        shop.consume();
        send("unconsumed-" + name, 30);
        nodes.awaitAnswer("backup -d backups-" + name, 0);
        nodes.stopAll();
        empty(ONE, TWO, THREE);
        for (String node : nodes.names()) {
            Files.delete(folder.resolve("cluster/" + node + "/joined")); // as initCluster wrote it
        }

        nodes.mqstore("restoreNode cluster/" + restored + " --from backups-" + name);
        first.forEach(nodes::start);
        awaitLog(first.get(0), "waits for " + then.get(then.size() - 1));
        then.forEach(nodes::start);

        awaitWhole();
        shop.assertConsumes(Map.of("unconsumed-" + name, 30));
        assertAllIsThere("restored-" + name);
    }

    @Test
    @Order(Integer.MAX_VALUE) // it leaves doctor with a finding
    void clusterGoesBackInTimeOnItsOwnMachines() {
        long until = System.currentTimeMillis();
        assertEquals(ALL_SETS, shop.sendToEachSet("mistake", 90));
        nodes.awaitAnswer("backup -d backups", 0);
        nodes.stopAll();

        nodes.mqstore("restoreNode cluster/" + ONE + " --from backups --until " + until);
        start(THREE, ONE, TWO);
        nodes.awaitAnswer("doctor", CRITICAL, "foundCluster", "--restored");
        shop.assertSendIsRefused();
        nodes.awaitAnswer("foundCluster --restored", 0);

        awaitWhole();
        send("corrected", 30);
        shop.assertReads(confirmed);
        nodes.awaitAnswer("doctor", WARNING, "messages-lost", "Orders=");
    }

    @Test
    void salvageBringsBackWhatTwoSnapshotsLack() throws IOException {
        // If it left last, the snapshots would know that it may have more, and would wait for it.
        nodes.stop(THREE);
        nodes.stopAll();
        for (String node : List.of(ONE, TWO)) {
            nodes.shell("cp -a volumes/%1$s volumes/%1$s.away".formatted(node));
        }
        start(ONE, TWO, THREE);
        awaitWhole();
        sendToEachSet("forgotten", 300);
        awaitWhole(); // the third node keeps the only copy
        nodes.stopAll();
        mount(ONE, TWO);
        start(ONE, TWO);
        nodes.mqadmin("checkNodes --wait 180 --stop " + THREE);
        sendToEachSet("newer", 450);
        start(THREE);

        // The command finds only the members that have registered.
        nodes.awaitAnswer(
                "doctor",
                WARNING,
                "messages-lost",
                "mqadmin salvage",
                THREE + ":10911 had stored",
                THREE + ":10921 had stored",
                THREE + ":10931 had stored");
        String report = nodes.mqadmin("salvage -c DefaultCluster");

        assertTrue(report.contains("messages copied (Orders="), report);
        assertAllIsThere("salvaged");
    }

    /** Wherever an operator looks, it says what the node waits for, and asks about the volume. */
    private void assertAllSay(String node, String reason) {
        awaitLog(node, reason, ASKS_FOR_VOLUME);
        // For as long as another node is slow to answer, this one waits for that one too.
        Deadline.await(
                () -> Stream.of("503 ", reason, ASKS_FOR_VOLUME).allMatch(readyz(node)::contains),
                () -> readyz(node));
        nodes.awaitAnswer("foundCluster", 1, reason, ASKS_FOR_VOLUME);
        nodes.awaitAnswer("checkNodes", 1, reason, ASKS_FOR_VOLUME);
        nodes.awaitAnswer("doctor", CRITICAL, reason, ASKS_FOR_VOLUME);
        shop.assertSendIsRefused();
    }

    private void assertAllIsThere(String nextBatch) {
        awaitWhole();
        send(nextBatch, 30);
        shop.assertReads(confirmed);
        shop.consume(); // or doctor finds a group that is behind
        nodes.awaitAnswer("doctor", 0);
    }

    private void send(String batch, int count) {
        confirmed.put(batch, count);
        shop.send(batch, count);
    }

    private void sendToEachSet(String batch, int count) {
        confirmed.put(batch, count);
        assertEquals(ALL_SETS, shop.sendToEachSet(batch, count));
    }

    private void awaitWhole() {
        nodes.mqadmin("checkNodes --wait 180");
    }

    private void awaitLog(String node, String... texts) {
        Path log = volumeOf(node).resolve("logs/node.log");
        Deadline.await(
                () ->
                        Files.exists(log)
                                && Files.readAllLines(log).stream()
                                        .anyMatch(it -> Stream.of(texts).allMatch(it::contains)),
                () -> "no line with " + List.of(texts) + " in " + log);
    }

    private void start(String... names) {
        Stream.of(names).forEach(nodes::start);
    }

    private Path volumeOf(String node) {
        return folder.resolve("volumes").resolve(node);
    }

    private void unmount(String... names) throws IOException {
        for (String node : names) {
            Files.move(volumeOf(node), volumeOf(node + ".away"));
            Files.createDirectory(volumeOf(node));
        }
    }

    private void mount(String... names) throws IOException {
        empty(names);
        for (String node : names) {
            Files.delete(volumeOf(node));
            Files.move(volumeOf(node + ".away"), volumeOf(node));
        }
    }

    private void empty(String... names) {
        Stream.of(names).forEach(node -> nodes.shell("rm -rf volumes/" + node + "/*"));
    }

    private String readyz(String node) {
        nodes.process(node).awaitLine(it -> it.contains("boot success"), "that it runs");
        List<String> command =
                QuickJvm.command(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName(),
                        "http://" + node + ":5557/readyz");
        command.addAll(0, desk.launcher());
        try (OsProcess probe = OsProcess.start("probe", folder, Map.of(), command)) {
            assertEquals(0, probe.awaitExit(Deadline.LONG), probe::toString);
            return String.join("\n", probe.out());
        }
    }

    /** Prints the status and the body of a URL. It is a process, because the nodes have their own network. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] args) throws Exception {
            HttpResponse<String> answer =
                    HttpClient.newHttpClient()
                            .send(
                                    HttpRequest.newBuilder(URI.create(args[0])).build(),
                                    HttpResponse.BodyHandlers.ofString());
            System.out.println(answer.statusCode() + " " + answer.body());
        }
    }
}
