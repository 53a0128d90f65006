package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The loads of {@code bench} on two masters, with and without a rate, and after a restore. */
@Live
class BenchLoadsTest {
    private static final Set<String> BOTH = Set.of("broker-a", "broker-b");

    private static StandaloneServer first;
    private static StandaloneServer second;
    private static AdminClient admin;

    private final String topic = "t" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path home) {
        first = CommandServer.start(home.resolve("a"));
        second = CommandServer.startSecond(first, home.resolve("b"), Optional.empty());
        admin = AdminClient.connect(first.nameServerAddress());
        Deadline.awaitServers(
                () -> admin.cluster().masters().size() == 2, () -> "no second master");
    }

    @AfterAll
    static void stop() {
        admin.close();
        second.close();
        first.close();
    }

    @Test
    void aDrainIsSharedByTheMasters() {
        assertEquals(128, bench(first, "drain --messages 128").requireLong("messages"));
        assertEquals(Map.of("broker-a", 64L, "broker-b", 64L), stored());
    }

    @Test
    void aUsersTopicStaysOnItsMasters() {
        assertDone(
                run(
                        first,
                        "updateTopic -t "
                                + topic
                                + " -b "
                                + admin.cluster().master("broker-b").address()));

        CommandLineRun run = run(first, "bench -l drain --messages 64 --warmUp 0 -t " + topic);

        assertTrue(run.err().contains("broker-a gets no load"), run::toString);
        assertEquals(Map.of("broker-b", 64L), stored());
    }

    @Test
    void aMasterThatTakesNoMessagesIsLeftOut() {
        CommandServer.createTopic(first, topic, 4);
        assertDone(
                run(
                        first,
                        "updateTopic -p 4 -t "
                                + topic
                                + " -b "
                                + admin.cluster().master("broker-a").address()));

        bench(first, "drain --messages 64");

        assertEquals(Map.of("broker-b", 64L), stored());
    }

    @GateOnly
    @ParameterizedTest
    @CsvSource({
        "produce --seconds 3, 1",
        "produce --seconds 3 --via client, 1",
        "batch --seconds 3, 32",
        "batch --seconds 3 --via client, 32",
        "sync --seconds 3, 1",
        "sync --seconds 3 --via client, 1",
        "e2e --seconds 3, 1",
        "e2e --seconds 3 --via client, 1",
        "drain --messages 1280, 32",
        "drain --messages 1280 --via client, 32",
        "transaction --seconds 3, 1",
        "delayed --messages 10, 1",
        "timed --seconds 1, 1",
        "burst --seconds 1, 1"
    })
    void aRateIsSharedByTheMasters(String load, int messagesEach) {
        JsonObject report = bench(first, load + " --rate 20 --size 1");

        assertTrue(report.doubleOr("messagesPerSecond", 0) < 35 * messagesEach, report::toString);
        assertEquals(0, report.requireLong("messages") % messagesEach);
        assertEquals(BOTH, stored().keySet());
    }

    @GateOnly
    @ParameterizedTest
    @ValueSource(
            strings = {
                "produce",
                "produce --via client",
                "batch",
                "batch --via client",
                "sync",
                "sync --via client",
                "e2e",
                "e2e --via client",
                "transaction"
            })
    void aLoadWithoutARateReachesAllMasters(String load) {
        JsonObject report = bench(first, load + " --rate 0 --seconds 3 -c 1 -w 1 -q 1");

        assertTrue(report.doubleOr("maxMicros", 0) < 50e6, report::toString);
        assertEquals(BOTH, stored().keySet());
    }

    @Test
    void topicsAreCreatedAtTheRate() {
        assertTrue(bench(first, "topics --topics 2 --rate 2").doubleOr("seconds", 0) >= 0.5);
    }

    @GateOnly
    @Test
    void readsOnlyItsOwnMessagesAfterARestore(@TempDir Path home) {
        String backup = home.resolve("backup").toString();
        try (StandaloneServer lost = CommandServer.start(home.resolve("lost"));
                AdminClient itsAdmin = AdminClient.connect(lost.nameServerAddress())) {
            run(lost, "bench -l drain --messages 32 --warmUp 0");
            String broker = itsAdmin.cluster().master("broker-a").address();
            CommandLineRun saved = run(lost, "backup -b " + broker + " -d " + backup);
            assertEquals(0, saved.exitCode(), saved::toString);
        }
        String store = home.resolve("store").toString();
        String[] restore = {"restore", store, "-f", backup + "/broker-a"};
        assertEquals(0, MqStore.run(restore, System.out, System.err));

        try (StandaloneServer restored = CommandServer.start(home, "storePathRootDir=" + store)) {
            assertEquals(640, bench(restored, "drain --messages 640").requireLong("messages"));
            assertEquals(320, bench(restored, "drain --messages 320").requireLong("messages"));
            for (String way : Set.of("raw", "client")) {
                JsonObject report = bench(restored, "e2e --rate 20 --seconds 3 --via " + way);
                assertTrue(report.doubleOr("maxMicros", 0) < 50e6, report::toString);
            }
        }
    }

    private JsonObject bench(StandaloneServer server, String load) {
        CommandLineRun run =
                run(server, "bench --warmUp 0 --output json -t " + topic + " -l " + load);
        assertEquals(0, run.exitCode(), run::toString);
        return CommandLineRun.json(run);
    }

    private static CommandLineRun run(StandaloneServer server, String line) {
        return CommandLineRun.at(server, line.split(" ", -1));
    }

    /** The messages of each broker that has any. */
    private Map<String, Long> stored() {
        return admin.topics().stats(topic).offsetTable().entrySet().stream()
                .filter(it -> it.getValue().maxOffset() > 0)
                .collect(
                        Collectors.toMap(
                                it -> it.getKey().brokerName(),
                                it -> it.getValue().maxOffset(),
                                Long::sum));
    }
}
