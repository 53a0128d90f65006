package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.console.TwoTeams;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.journey.Journey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The manual's procedures work as they stand. The tests share the cluster of "set-up" and "connect",
 * and each can also run alone.
 */
@Nightly
@Journey
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ProceduresIT {
    private static final List<String> FOUNDERS = List.of("mq1", "mq2", "mq3");
    private static final Pattern HOST = Pattern.compile("mq\\d(?=:)");
    private static final int BATCH = 60;
    private static final int WARNING = 4; // an exit code of doctor

    private final Path folder = Install.folderFor(ProceduresIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private final Host desk = network.newHost();
    private final Map<String, Integer> confirmed = new TreeMap<>();
    private Machines machines;
    private Shop shop;

    @BeforeAll
    void setUpAndConnect() throws IOException {
        machines = new Machines(folder, desk, Install.shared());

        follow("set-up");
        awaitWhole();
        machines.run("settings", "mqnode cluster/mq1 -p | grep '^nodeZone=a$'");
        String printed = follow("connect");

        assertTrue(printed.contains("hello"), printed);
        openShop(folder);
    }

    @AfterAll
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {shop, machines, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    @Order(1)
    @DisabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void upgradeFromThisBuild() throws IOException {
        assertUpgrades(folder);
    }

    @Test
    @Order(2)
    void restart() throws IOException {
        assertRestartsEachNode("restart");

        assertAllIsThere("restart");
    }

    @Test
    @Order(3)
    void backUpRestoreAndSalvage() throws IOException {
        follow("back-up");
        assertAllIsThere("after-backup");

        follow("restore");
        confirmed.remove("after-backup");
        assertAllIsThere("restore");
        awaitDoctor(WARNING, "messages-lost");

        follow("salvage");
        confirmed.put("after-backup", BATCH);
        assertAllIsThere("salvage");
        awaitDoctor(0, "");
    }

    @Test
    @Order(4)
    void growAndShrink() throws IOException {
        follow("grow");
        awaitBrokersOn("mq1", "mq2", "mq3", "mq4");
        assertAllIsThere("grow");

        follow("shrink");
        awaitBrokersOn("mq1", "mq2", "mq3");
        assertFalse(machines.isRunning("mq4"));
        assertAllIsThere("shrink");
    }

    @Test
    @Order(5)
    void replace() throws IOException {
        machines.kill("mq3");
        mqadmin("checkNodes --wait 120 --stop mq3"); // the failover is faster than an operator
        send("without-mq3");

        follow("replace");

        awaitBrokersOn("mq1", "mq2", "mq5");
        assertAllIsThere("replace");
        awaitDoctor(0, "");
    }

    /** It leaves dead letters and open transactions, of which the doctor would warn in the steps above. */
    @Test
    @Order(6)
    void serveTeams() throws IOException {
        for (String team : List.of("pay", "ship")) {
            for (String procedure : List.of("add-team", "team-works")) {
                machines.run(procedure, block(procedure).replace("pay", team));
            }
        }
        List<String> command =
                QuickJvm.command(
                        "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        TwoTeams.class.getName(),
                        "mq1:9876;mq2:9876",
                        "https://mq1:8280",
                        folder.toString());
        command.addAll(0, desk.launcher());
        try (OsProcess teams = OsProcess.start("teams", folder, Map.of(), command)) {
            assertEquals(0, teams.awaitExit(Machines.PATIENCE), teams::toString);
        }
        String audit = machines.run("audit", "grep -h '\"event\":' machines/mq*/journal");
        assertTrue(audit.contains("\"sign-in\",\"user\":\"pay\""), audit);
        assertTrue(audit.contains("\"read\",\"user\":\"ship\""), audit);
    }

    @Test
    @Order(7)
    void rotateAPassword() {
        String update = "mqadmin --context cluster/admin updateUser -u shop ";
        machines.run("short", "if " + update + "--rotate -p short; then exit 1; fi");
        machines.run("rotate", update + "--rotate -p the-next-password");
        send("rotating");

        String refusal =
                machines.run("early", "if " + update + "--finishWhenUnused 2>&1; then exit 1; fi");
        assertTrue(refusal.contains("still use the old password: 127.0.0."), refusal);
        assertAllIsThere("still-rotating");

        shop.close();
        machines.run("finish", update + "--finishWhenUnused --quiet 3 --wait 120");
        assertFalse(mqadmin("getUser -u shop").contains("rotating"));
    }

    /** It comes last, because its own cluster takes the addresses of the shared one. */
    @Test
    @Order(8)
    @EnabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void upgradeFromAnEarlierRelease() throws IOException {
        Path earlier = folder.resolve("earlier");
        Install old =
                Install.in(earlier.resolve("release"), Path.of(Install.property("upgrade.from")));
        shop.close();
        machines.close();
        machines = new Machines(earlier, desk, old);
        follow("set-up");
        openShop(earlier);

        assertUpgrades(earlier);
    }

    private static String block(String procedure) throws IOException {
        return Procedures.byName().get(procedure).get(0);
    }

    private String follow(String procedure) throws IOException {
        return machines.run(procedure, block(procedure));
    }

    /** @param home the folder that has {@code cluster/} */
    private void openShop(Path home) throws IOException {
        Shop.describe(Files.createDirectory(home.resolve("shop")), "Orders: {queues: 2}");
        mqadmin("apply -f shop/shop.yaml --wait 120");
        // These two machines stay through all tests.
        shop = new Shop(desk, home, "mq1:9876;mq2:9876", ThreeNodes.optionsOfApachesClient(home));
        confirmed.clear();
        assertEquals("[broker-a, broker-b, broker-c]", send("first"));
    }

    private void assertUpgrades(Path home) throws IOException {
        Install next = Install.shared();
        Files.createSymbolicLink(home.resolve("apogeemq-new"), next.home());

        assertRestartsEachNode("upgrade");

        for (String node : FOUNDERS) {
            String command = Files.readString(Path.of("/proc", machines.pid(node), "cmdline"));
            assertTrue(command.contains("-Dapogeemq.home=" + next.home().toRealPath()), command);
        }
        machines.useToolsOf(next);
        assertAllIsThere("upgrade");
    }

    private void assertRestartsEachNode(String procedure) throws IOException {
        Map<String, String> before = new TreeMap<>();
        for (String node : FOUNDERS) {
            before.put(node, machines.pid(node));
        }
        follow(procedure);
        for (String node : FOUNDERS) {
            assertNotEquals(before.get(node), machines.pid(node), node);
        }
    }

    /** The cluster is whole, has exactly the confirmed messages, and takes the next batch. */
    private void assertAllIsThere(String nextBatch) {
        awaitWhole();
        shop.assertReads(confirmed);
        send(nextBatch);
    }

    private String send(String batch) {
        confirmed.put(batch, BATCH);
        return shop.send(batch, BATCH);
    }

    private void awaitWhole() {
        mqadmin("checkNodes --wait 120");
    }

    private void awaitBrokersOn(String... nodes) {
        Deadline.await(
                () -> hostsIn(mqadmin("clusterList")).equals(List.of(nodes)),
                () -> mqadmin("clusterList"));
    }

    private static List<String> hostsIn(String text) {
        return HOST.matcher(text).results().map(MatchResult::group).distinct().sorted().toList();
    }

    private void awaitDoctor(int exitCode, String text) {
        Deadline.await(
                () -> {
                    try (OsProcess doctor =
                            machines.begin("doctor", "mqadmin --context cluster/admin doctor")) {
                        return doctor.awaitExit(Deadline.LONG) == exitCode
                                && doctor.out().toString().contains(text);
                    }
                },
                () ->
                        "no exit code "
                                + exitCode
                                + " with '"
                                + text
                                + "' in "
                                + folder.resolve("doctor.out"));
    }

    private String mqadmin(String command) {
        return machines.run("mqadmin", "mqadmin --context cluster/admin " + command);
    }
}
