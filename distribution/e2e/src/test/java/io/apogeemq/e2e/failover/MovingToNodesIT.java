package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manual's commands for a move to nodes keep the messages, offsets and users that Apache's client has had. */
@GateOnly
class MovingToNodesIT {
    private static final Path FOLDER = Install.folderFor(MovingToNodesIT.class);
    private static final String OLD_NAME_SERVER = "127.0.0.1:9876";
    private static final String OLD_PASSWORD = "the-old-password";
    private static final String ADDRESSES = "brokerIP1=127.0.0.1 brokerIP2=127.0.0.1";

    private final List<OsProcess> oldServers = new ArrayList<>();
    private Path folder;
    private Network network;
    private Host desk;
    private ThreeNodes nodes;

    @BeforeEach
    void writeFolders() throws IOException {
        folder = Files.createTempDirectory(FOLDER, "move");
        network = new Network(folder.resolve("network"));
        desk = network.newHost();
        nodes = new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk));
        Shop.describe(folder, "Orders: {queues: 2}");
    }

    @AfterEach
    void stopAll() {
        oldServers.forEach(OsProcess::close);
        if (nodes != null) {
            nodes.close();
        }
        network.close();
    }

    @Test
    void standaloneWithoutUsers() throws IOException {
        Files.writeString(folder.resolve("topic.yaml"), "topics: {Orders: {queues: 2}}");
        startOld("mqstandalone", "--apply topic.yaml " + ADDRESSES + storeIn("data/store"));
        useAndStopOldServers();

        nodes.shell(commands("3. Copy the store"));
        startNodes();
        nodes.shell(commands("New users"));

        assertApplicationGoesOn();
    }

    @Nightly
    @ParameterizedTest
    @ValueSource(strings = {"broker-a", "orders"})
    void threeReplicasWithUsers(String brokerName) throws IOException {
        startThreeReplicas(brokerName);
        useAndStopOldServers();

        nodes.shell(commands("2. Keep the users"));
        nodes.shell(
                "sed -i 's/^secretKey=.*/secretKey=%s/' cluster/admin/context.conf"
                        .formatted(OLD_PASSWORD));
        for (String node : nodes.names()) {
            String steps =
                    commands("3. Copy the store")
                            + (brokerName.equals("broker-a") ? "" : commands("Other names"));
            nodes.shell(steps.replace("127.0.0.1", node).replace("data/store", "data/" + node));
        }
        startNodes();
        nodes.shell(commands("Old users"));

        assertApplicationGoesOn();
        nodes.shell(commands("6. Spread the busy topics"));
        try (Shop shop = Shop.of(nodes, desk, folder)) {
            assertEquals("[broker-a, broker-b, broker-c]", shop.send("spread", 60));
            shop.assertConsumes(Map.of("spread", 60));
        }
    }

    private void startThreeReplicas(String brokerName) throws IOException {
        nodes.shell("umask 077; mkdir conf; head -c 32 /dev/urandom | base64 > old.key");
        Files.writeString(
                folder.resolve("conf/broker.conf"),
                """
                brokerName=%s
                namesrvAddr=%s
                enableControllerMode=true
                controllerAddr=127.0.0.1:9878
                minInSyncReplicas=2
                metricsPromExporterPort=0
                authorizationEnabled=true
                initAuthenticationUser={"username":"admin","password":"%s"}
                innerClientAuthenticationCredentials={"accessKey":"servers","secretKey":"of-the-old-servers"}
                passwordKeyFile=%s
                """
                        .formatted(
                                brokerName,
                                OLD_NAME_SERVER,
                                OLD_PASSWORD,
                                folder.resolve("old.key")));
        startOld("mqnamesrv", "");
        startOld("mqcontroller", "");
        int port = 10911;
        for (String node : nodes.names()) {
            String own = " listenPort=" + port + storeIn("data/" + node);
            startOld("mqbroker", "-c conf/broker.conf " + ADDRESSES + own);
            port += 10;
        }
        nodes.shell(
                "ROCKETMQ_ACCESS_KEY=admin ROCKETMQ_SECRET_KEY=%s %s apply -n %s -f shop.yaml --wait 120"
                        .formatted(
                                OLD_PASSWORD, Install.shared().script("mqadmin"), OLD_NAME_SERVER));
    }

    private String storeIn(String path) {
        return " storePathRootDir=" + folder.resolve(path);
    }

    private void startOld(String script, String arguments) {
        String command = "exec " + Install.shared().script(script) + " " + arguments;
        Map<String, String> environment =
                Map.of(
                        "APOGEE_STATE_DIR",
                        folder.resolve("old-" + oldServers.size()).toString(),
                        "APOGEE_CLASS_ARCHIVE",
                        "off",
                        "JAVA_TOOL_OPTIONS",
                        "-XX:TieredStopAtLevel=1");
        oldServers.add(
                OsProcess.start(script, folder, environment, desk.command("sh", "-c", command)));
    }

    private void useAndStopOldServers() {
        oldServers.forEach(it -> it.awaitLine(line -> line.contains("boot success"), "at start"));
        try (Shop shop = new Shop(desk, folder, OLD_NAME_SERVER, List.of())) {
            shop.send("consumed", 200);
            shop.assertConsumes(Map.of("consumed", 200));
            shop.send("waiting", 100);
        }
        oldServers.forEach(OsProcess::terminate);
        oldServers.forEach(it -> assertEquals(0, it.awaitExit(Deadline.LONG), it::toString));
    }

    private void startNodes() throws IOException {
        nodes.shell("for conf in cluster/*/node.conf; do echo fileReservedTime=72 >> $conf; done");
        List.of("127.0.0.3", "127.0.0.2", "127.0.0.1").forEach(nodes::start);
        nodes.shell(commands("4. Start the nodes"));
    }

    private void assertApplicationGoesOn() {
        try (Shop shop = Shop.of(nodes, desk, folder)) {
            assertEquals("[broker-a]", shop.send("new", 50));
            shop.assertConsumes(Map.of("waiting", 100, "new", 50));
            shop.assertReads(Map.of("consumed", 200, "waiting", 100, "new", 50));
        }
        nodes.awaitAnswer("doctor", 0);
    }

    /** The first block below a heading of the page, with the names and paths of this test. */
    private String commands(String heading) throws IOException {
        Path home = Install.shared().home();
        Matcher block =
                Pattern.compile("(?s)# " + Pattern.quote(heading) + "\n.*?```sh\n(.*?)```")
                        .matcher(Files.readString(Path.of("../../docs/operating/switching.md")));
        assertTrue(block.find(), heading);
        return block.group(1)
                .replaceAll("\\bmq(\\d)\\b", "127.0.0.$1")
                .replace("/etc/apogeemq/password.key", "old.key")
                .replace("bin/", home + "/bin/");
    }
}
