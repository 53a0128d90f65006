package io.apogeemq.admin.mqstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.server.StandaloneServer;
import io.apogeemq.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stores that RocketMQ 5.5.1 wrote, each with one setting. They got ten messages, a timer, an open
 * transaction, a pop and an offset. The archive leaves out timer wheels, RocksDB's options and
 * DLedger's index.
 */
@Live
class ForeignStoreTest {
    private static final List<String> SIZES =
            List.of(
                    "mappedFileSizeCommitLog=1m",
                    "mappedFileSizeConsumeQueue=20000",
                    "maxMessageSize=64k",
                    "mappedFileSizeTimerLog=104000",
                    "maxHashSlotNum=100",
                    "maxIndexNum=1000");

    @TempDir Path folder;

    @BeforeEach
    void unpack() throws Exception {
        Path archive = Path.of(getClass().getResource("apache-5.5.1-formats.tar.gz").toURI());
        var tar = new ProcessBuilder("tar", "-xzf", archive.toString()).directory(folder.toFile());
        assertEquals(0, tar.inheritIO().start().waitFor());
    }

    @ParameterizedTest
    @CsvSource({
        "dledger, enableDLegerCommitLog",
        "rocks, storeType=defaultRocksDB",
        "single, useSingleRocksDBForAllConfigs",
        "v2, configManagerVersion=v2",
        "timer, timerRocksDBEnable",
        "trans, transRocksDBEnable",
        "pop, popConsumerKVServiceEnable",
        "tiered, messageStorePlugIn",
        "compact, cleanup.policy=COMPACTION"
    })
    void leavesAnotherFormatUntouched(String store, String setting) throws IOException {
        assertRefused(store, setting);

        Map<Path, Long> before = checksums(store);
        for (String command : List.of("repair", "rebuild")) {
            var said = new ByteArrayOutputStream();
            var out = new PrintStream(said, true, StandardCharsets.UTF_8);
            String[] words = {command, folder.resolve(store).toString()};
            assertEquals(2, MqStore.run(words, out, out));
            assertTrue(said.toString(StandardCharsets.UTF_8).contains(setting), said::toString);
        }
        assertEquals(before, checksums(store));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "storeType=defaultRocksDB",
                "messageStorePlugIn=org.apache.rocketmq.tieredstore.TieredMessageStore"
            })
    void refusesASettingOnlyOnAStoreThatRocketMqWroteLast(String setting) throws IOException {
        assertRefused("plain", setting, setting);

        start("new", setting);
        start("new", setting);
        start("plain");
        start("plain", setting);
    }

    @Test
    void pointsToTheImportOfADLedgerStoreAndServesItsResult() throws IOException {
        assertRefused("dledger", "'mqstore import'");
        Map<Path, Long> before = checksums("dledger");

        String said = importDLedger(0);

        assertTrue(said.contains("14 records and 3 queues were compared"), said);
        assertTrue(said.contains("3 messages come again in Tdledger@P"), said);
        assertEquals(before, checksums("dledger"));
        start("imported");
    }

    @Test
    void importsNoDLedgerStoreThatHasAnotherFormatToo() throws IOException {
        move("pop", "dledger", "kvStore");

        assertTrue(importDLedger(2).contains("popConsumerKVServiceEnable"));
    }

    private String importDLedger(int exitCode) throws IOException {
        Path config =
                Files.writeString(
                        folder.resolve("n0.conf"),
                        """
                        dLegerSelfId=n0
                        dLegerPeers=n0-127.0.0.1:40911
                        mappedFileSizeConsumeQueue=20000
                        mappedFileSizeTimerLog=104000
                        maxMessageSize=65536
                        maxHashSlotNum=100
                        maxIndexNum=1000
                        """);
        var said = new ByteArrayOutputStream();
        var out = new PrintStream(said, true, StandardCharsets.UTF_8);
        String from = folder.resolve("dledger").toString();
        String to = folder.resolve("imported").toString();
        String[] words = {"import", to, "--from", from, "-c", config.toString()};
        assertEquals(exitCode, MqStore.run(words, out, out), said::toString);
        return said.toString(StandardCharsets.UTF_8);
    }

    @Test
    void servesAStoreOfThisBrokerThatHasLostItsCheckpoint() throws IOException {
        start("plain");
        Files.delete(folder.resolve("plain/checkpoint")); // as by a rebuild that was interrupted

        start("plain", "storeType=defaultRocksDB");
    }

    @Test
    void refusesTransactionsOfRocksDbAlsoWithoutItsFolder() throws IOException {
        Files.move(folder.resolve("trans/rocksdbstore"), folder.resolve("elsewhere"));

        assertRefused("trans", "mqstore adopt");
    }

    @ParameterizedTest
    @CsvSource({
        "timer, , 2 taken from the log",
        "trans, transactions, discards",
        "pop, pops, adopted"
    })
    void servesAStoreWithItsTablesInFilesAfterAnAdoption(String store, String loss, String result)
            throws IOException {
        Path file = Files.write(folder.resolve("broker.conf"), SIZES);
        String adopt = "adopt " + folder.resolve(store) + " -c " + file;
        if (loss != null) {
            adopt = adopt + " --discard " + loss;
            String refusal =
                    AdoptStoreTest.mqstore(2, adopt.replaceFirst(" --discard.*", "").split(" "));
            assertTrue(refusal.contains("--discard " + loss), refusal);
        }

        String said = AdoptStoreTest.mqstore(0, adopt.split(" "));

        assertTrue(said.contains(result), said);
        start(store);
    }

    @Test
    void keepsQueuesWhoseLogIsElsewhere() throws IOException {
        Files.move(folder.resolve("plain/commitlog"), folder.resolve("log"));

        assertRefused("plain", "set storePathCommitLog");

        start("plain", "storePathCommitLog=" + folder.resolve("log"));
    }

    @Test
    void servesAStoreWithOnlyItsIndexInRocksDb() {
        start("index", "indexRocksDBEnable=true", "timerRocksDBEnable=true");
    }

    @Test
    void takesOverTheOffsetsOfAStoreWithLightQueues() throws IOException {
        start("lmq", "enableLmq=true");

        byte[] saved = Files.readAllBytes(folder.resolve("lmq/config/consumerOffset.json"));
        JsonObject offsets = WireJson.file(saved).requireObject("offsetTable");
        assertEquals(7, offsets.requireObject("Tlmq@G").entries().get(0).value().asLong());
    }

    @Test
    void servesAStoreThatWentOnInFilesAfterAnotherFormat() throws IOException {
        move("dledger", "plain", "dledger-n0");
        move("rocks", "plain", "config/topics");
        Path json = folder.resolve("plain/config/topics.json");
        Files.setLastModifiedTime(json, FileTime.from(Instant.EPOCH));
        assertRefused("plain", "config/topics");

        Files.setLastModifiedTime(json, FileTime.from(Instant.parse("2100-01-01T00:00:00Z")));

        start("plain");
    }

    @Test
    void servesAStoreOnWhichThisBrokerHasBeenRunning() throws IOException {
        start("plain");
        move("pop", "plain", "kvStore");
        move("v2", "plain", "config/rdb");

        start("plain");
    }

    private void move(String from, String to, String name) throws IOException {
        Files.move(folder.resolve(from).resolve(name), folder.resolve(to).resolve(name));
    }

    private void assertRefused(String store, String reason, String... settings) throws IOException {
        Map<Path, Long> before = checksums(store);

        String said = assertThrows(StoreException.class, () -> start(store, settings)).getMessage();

        assertTrue(said.contains(reason) && said.contains("Nothing was changed"), said);
        assertEquals(before, checksums(store));
    }

    private void start(String store, String... settings) {
        List<String> words = new ArrayList<>(List.of(settings));
        words.add("storePathRootDir=" + folder.resolve(store));
        words.addAll(List.of("bindAddress=127.0.0.1", "brokerIP1=127.0.0.1", "listenPort=0"));
        words.addAll(SIZES);
        ConfigValues values = BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
        StandaloneServer.start(folder, 0, values, Optional.empty()).close();
    }

    /** Of every file and folder. */
    private Map<Path, Long> checksums(String store) throws IOException {
        return checksums(folder.resolve(store));
    }

    static Map<Path, Long> checksums(Path store) throws IOException {
        Map<Path, Long> sums = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(store)) {
            for (Path path : paths.toList()) {
                CRC32 sum = new CRC32();
                sum.update(Files.isDirectory(path) ? new byte[0] : Files.readAllBytes(path));
                sums.put(path, sum.getValue());
            }
        }
        return sums;
    }
}
