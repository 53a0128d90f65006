package io.apogeemq.admin.mqstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.server.StandaloneServer;
import io.apogeemq.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store that RocketMQ 5.5.1 wrote with tables, queues, timers and transactions in RocksDB. It has
 * deleted its first log file. "export" is ours, and "theirs" is from its {@code rocksDBConfigToJson}.
 *
 * <pre>
 * T        100 messages, most of them expired; group G is at 95
 * Expired  5 messages, all expired; group G is at 2
 * Gone     4 messages, then deleted
 * Again    4 messages in 2 queues, deleted, created again, 1 message
 * Waiting  timers: one delivered, one recalled, two waiting; transactions: committed, rolled back, open
 * Late     created after our export, 1 message
 * </pre>
 */
@Live
class AdoptStoreTest {
    private static final String WHOLE = "--discard transactions --tables ";

    @TempDir Path folder;
    private Path store;

    @BeforeEach
    void unpack() throws Exception {
        Path archive = Path.of(getClass().getResource("apache-5.5.1-rocksdb.tar.gz").toURI());
        var tar = new ProcessBuilder("tar", "-xzf", archive.toString()).directory(folder.toFile());
        assertEquals(0, tar.inheritIO().start().waitFor());
        store = folder.resolve("store");
    }

    @Test
    void theBrokerGoesOnWhereApachesHasEnded() throws IOException {
        assertTrue(
                assertThrows(StoreException.class, this::start)
                        .getMessage()
                        .contains("--forStore"));

        String said = adopt(0, WHOLE + folder.resolve("export"));

        assertTrue(said.contains("discards the open transaction"), said);
        assertTrue(mqstore(0, "verify", store.toString()).contains("the store is sound"));
        try (StandaloneServer server = start();
                AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            BrokerContents broker = contents(admin);
            assertEquals(5, broker.groups().get("G").retryMaxTimes());
            assertEquals(Map.of(0, 95L), broker.consumerOffsets().get("T@G"));
            List<String> kept = bodies(admin, "T");
            assertEquals(
                    List.of(100L, "99"),
                    List.of(broker.nextOffset("T", 0), kept.get(kept.size() - 1)));
            assertEquals(5, broker.nextOffset("Expired", 0));
            assertFalse(broker.topics().containsKey("Gone"));
            assertEquals(0, broker.nextOffset("Gone", 0));
            assertEquals(List.of("new"), bodies(admin, "Again"));
            assertEquals(List.of("late"), bodies(admin, "Late"));
            // Depending on today's date, the two timers wait or are overdue.
            String address = admin.cluster().masters().get(0).address();
            Deadline.await(
                    () ->
                            admin.timers().next(address, "Waiting", 0, 10).timers().size()
                                            + broker.maxOffset("Waiting", 0)
                                    == 4,
                    () -> "delivered: " + bodies(admin, "Waiting"));
            List<String> delivered = new ArrayList<>(bodies(admin, "Waiting"));
            delivered.removeAll(List.of("hour", "far"));
            assertEquals(List.of("COMMIT", "delivered"), delivered.stream().sorted().toList());
        }
        assertTrue(adopt(2, WHOLE + folder.resolve("export")).contains("needs no adoption"));
    }

    @Test
    void withApachesExportNoGroupIsBeyondItsQueue() throws IOException {
        adopt(0, WHOLE + folder.resolve("theirs"));

        try (StandaloneServer server = start();
                AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            BrokerContents broker = contents(admin);
            assertEquals(Map.of(0, 95L), broker.consumerOffsets().get("T@G"));
            assertEquals(
                    List.of(100L, 2L),
                    List.of(broker.nextOffset("T", 0), broker.nextOffset("Expired", 0)));
            assertTrue(bodies(admin, "Again").contains("new"));
        }
    }

    @Test
    void aTopicThatASlaveLacksIsNotTakenForDeleted() throws IOException {
        Path ends = folder.resolve("export/queues.json");
        Files.writeString(ends, Files.readString(ends).replaceFirst("\\{", "{\"slave\": true,"));

        adopt(0, WHOLE + ends.getParent());

        try (StandaloneServer server = start();
                AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            assertEquals(4, contents(admin).maxOffset("Gone", 0));
        }
    }

    @Test
    void aMessageThatASlaveHasNotQueuedYetIsNotTakenForDeleted() throws IOException {
        Path ends = folder.resolve("export/queues.json");
        Files.writeString( // "new" is the last record before the export
                ends,
                Files.readString(ends)
                        .replaceFirst("\\{", "{\"slave\": true,")
                        .replaceFirst("\"Again\":[^]]*]", "\"Again\": [0, 0]"));

        adopt(0, WHOLE + ends.getParent());

        try (StandaloneServer server = start();
                AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            assertEquals(1, contents(admin).nextOffset("Again", 1));
            assertEquals(List.of("new"), bodies(admin, "Again"));
        }
    }

    @Test
    void aRefusalChangesNothing() throws IOException {
        Path export = folder.resolve("export");
        Path ends = export.resolve("queues.json");
        Map<Path, Long> before = contents();

        assertRefused("add --tables", "--discard transactions");
        assertRefused("of producer group 'TP'", "--tables " + export);
        assertRefused("is missing", WHOLE + folder);
        adopt(0, "--dry-run " + WHOLE + export);
        Files.writeString(
                ends, Files.readString(ends).replaceAll("\"markCrc\": \\d+", "\"markCrc\": 1"));
        assertRefused("another broker", WHOLE + export);
        Files.setLastModifiedTime(folder.resolve("theirs/topics.json"), FileTime.fromMillis(0));
        assertRefused("more than an hour", WHOLE + folder.resolve("theirs"));
        Files.writeString(export.resolve("consumerOffset.json"), "{}");
        assertRefused("can't be read", WHOLE + export);

        assertEquals(before, contents());
    }

    @Test
    void anInterruptedAdoptionKeepsBrokersOutAndIsRepeated() throws IOException {
        Path obstacle = Files.writeString(store.resolve("quarantine"), "");
        adopt(2, WHOLE + folder.resolve("export"));

        assertTrue(
                assertThrows(StoreException.class, this::start)
                        .getMessage()
                        .contains("has not finished"));

        Files.delete(obstacle);
        adopt(0, WHOLE + folder.resolve("export"));
        Files.writeString(
                store.resolve("isAdopting"), "t"); // as if it had ended before its last step
        adopt(0, WHOLE + folder.resolve("export"));
        try (StandaloneServer server = start();
                AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            assertEquals(5, contents(admin).nextOffset("Expired", 0));
            assertEquals(List.of("new"), bodies(admin, "Again"));
        }
    }

    private Map<Path, Long> contents() throws IOException {
        Map<Path, Long> sums = ForeignStoreTest.checksums(store);
        sums.remove(store.resolve("lock")); // it names the process that had it last
        return sums;
    }

    private void assertRefused(String reason, String options) {
        String said = adopt(2, options);
        assertTrue(said.contains(reason), said);
    }

    private String adopt(int exitCode, String options) {
        return mqstore(
                exitCode,
                ("adopt " + store + " -c " + folder.resolve("broker.conf") + " " + options)
                        .split(" "));
    }

    static String mqstore(int exitCode, String... words) {
        var said = new ByteArrayOutputStream();
        var out = new PrintStream(said, true, StandardCharsets.UTF_8);
        assertEquals(exitCode, MqStore.run(words, out, out), said::toString);
        return said.toString(StandardCharsets.UTF_8);
    }

    private StandaloneServer start() {
        List<String> words =
                List.of(
                        "storePathRootDir=" + store,
                        "bindAddress=127.0.0.1",
                        "listenPort=0",
                        "fileReservedTime=876000");
        var settings =
                BrokerConfigKeys.SCHEMA
                        .resolver()
                        .file(ConfigFile.read(folder.resolve("broker.conf")));
        return StandaloneServer.start(folder, 0, settings.words(words).resolve(), Optional.empty());
    }

    private static BrokerContents contents(AdminClient admin) {
        Deadline.await(() -> admin.topics().findRoute("T").isPresent(), () -> "no route");
        return admin.cluster().contents(admin.cluster().masters().get(0).address());
    }

    private static List<String> bodies(AdminClient admin, String topic) {
        TopicReader reader = admin.reader(topic);
        return reader.queues().stream()
                .flatMap(it -> reader.pull(it, reader.minOffset(it), 32).messages().stream())
                .map(it -> new String(it.body(), StandardCharsets.UTF_8).strip())
                .toList();
    }
}
