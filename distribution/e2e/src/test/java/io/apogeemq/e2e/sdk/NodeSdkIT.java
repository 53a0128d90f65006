package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** RocketMQ's Node.js SDK works with two masters through a slave's gateway. It comes from npm. */
@Nightly
class NodeSdkIT {
    private static final Path FOLDER = Install.folderFor(NodeSdkIT.class).toAbsolutePath();
    private static final Path PEER = Path.of("peers/sdk-node").toAbsolutePath();

    private static String node;
    private static GatewayCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        node = Programs.require("node", "nodejs").toString();
        install();
        cluster = new GatewayCluster(FOLDER);
    }

    /** Only a changed lock file needs the network again. */
    private static void install() throws IOException {
        Path lock = PEER.resolve("package-lock.json");
        Path installed = PEER.resolve("node_modules/installed-lock.json");
        if (!Files.exists(installed) || Files.mismatch(lock, installed) >= 0) {
            String npm = Programs.require("npm", "npm").toString();
            run(Map.of(), npm, "ci", "--prefix", PEER.toString(), "--no-audit", "--no-fund");
            Files.copy(lock, installed);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static List<String> run(Map<String, String> environment, String... command) {
        try (OsProcess process = OsProcess.start("node", FOLDER, environment, List.of(command))) {
            assertEquals(0, process.awaitExit(Deadline.LONG), process::toString);
            return process.out();
        }
    }

    /** The SDK writes its log below the home folder. */
    private static List<String> runScript(String script, String scenario) {
        Map<String, String> environment =
                Map.of("HOME", FOLDER.toString(), "ENDPOINTS", "127.0.0.1:" + cluster.slavePort());
        return run(environment, node, PEER.resolve(script).toString(), scenario);
    }

    /** The topic and the group have the scenario's name. */
    private static void play(String scenario) {
        runScript("witness.js", scenario);
    }

    @Test
    void theExampleOfTheGuideWorks() {
        cluster.remoteTopic("orders");

        assertEquals(List.of("order 1"), runScript("example.js", ""));
    }

    @Test
    void messagesCrossBothWays() {
        String topic = cluster.topic("crossing", "NORMAL");
        cluster.clients()
                .producer()
                .send(
                        Message.builder(topic)
                                .keys("compressed")
                                .body("large".repeat(50_000))
                                .build());

        play(topic);

        Received received = new Received();
        cluster.clients().consumer("remoting", topic, received);
        received.awaitExactly(Set.of("compressed", "k0", "k1", "k2", "k3"));
    }

    @Test
    void messagesAboveFourMebibytesBecomeDeadLettersAndHoldUpNoOther() {
        String topic = cluster.remoteTopic("large");
        Message compressed =
                Message.builder(topic).keys("compressed").body(new byte[4 << 20]).build();
        cluster.clients().producer().send(compressed);

        play(topic);

        cluster.awaitDeadLetter(topic, "compressed", "plain");
    }

    @Test
    void pushConsumersKeepTheOrderOfMessageGroups() {
        cluster.groupWithOneRetry("fifo", true);
        play(cluster.topic("fifo", "FIFO"));
    }

    @Test
    void delayedMessagesComeUnlessRecalled() {
        play(cluster.topic("delayed", "DELAY"));

        assertEquals(1, cluster.storedInAll("delayed"));
    }

    @Test
    void transactionsEndByThemselvesOrWhenAsked() {
        play(cluster.topic("transactions", "TRANSACTION"));

        cluster.awaitNoOpenTransaction();
        assertEquals(2, cluster.storedInAll("transactions"));
    }
}
