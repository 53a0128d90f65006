package io.apogeemq.e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.admin.mqstore.dledger.StoppedMember;
import io.apogeemq.admin.mqstore.dledger.StoreImport;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dledger.DLedgerStore;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mqstore import} on stores that are written here. {@link DLedgerImportIT} has Apache's. */
class StoreImportTest {
    private static final int FILE_BYTES = 128 << 10;
    private static final String REVIVE = "rmq_sys_REVIVE_LOG_c";

    @TempDir Path folder;
    private Path old;
    private Path target;
    private Path config;
    private DLedgerStore source;

    @BeforeEach
    void beginWithThreeFiles() throws IOException {
        old = folder.resolve("old");
        target = folder.resolve("new");
        configure("n0-a:1");
        source = new DLedgerStore(old, FILE_BYTES, 0, true);
        for (int i = 0; i < 12; i++) {
            source.append("expired", 0, "e" + i);
        }
        source.append("orders", 0, "a");
        source.closeFile();
        source.append("orders", 0, "b");
        source.switchToDLedger();
        source.append("orders", 0, "c");
    }

    @Test
    void keepsQueueOffsetsWhenOldFilesAreDeletedAndLeavesTheSourceAlone() throws IOException {
        Files.delete(source.write().get(0));
        Map<Path, String> before = contents(old);

        runImport(0);

        assertEquals(before, contents(old));
        assertEquals("1 [b, c] 3", queue("orders", 0));
        assertEquals("12 [] 12", queue("expired", 0));
        assertTrue(run(0, "verify", target.toString()).contains("the store is sound"));
    }

    @Test
    void aDeletedTopicStaysDeletedAndHidesNothingOfItsSuccessor() throws IOException {
        source.append("orders", 1, "only in the deleted one");
        source.deleteTopic("orders");
        source.deleteTopic("expired");
        source.append("orders", 0, "new");
        source.write();

        runImport(0);

        assertEquals("0 [new] 1", queue("orders", 0));
        assertEquals("0 [] 0", queue("orders", 1));
        assertEquals("0 [] 0", queue("expired", 0));
    }

    @Test
    void recordsWithTheSameQueueOffsetGetTheirPlacesInTheQueue() throws IOException {
        source.appendMisnumbered("orders", "d", 2, true);
        source.appendMisnumbered("orders", "e", 6, true);
        source.appendMisnumbered("orders", "f", 5, true);
        source.append("orders", 0, "g");
        source.write();
        commit(1, 4, 6, 7, 9);

        runImport(0);
        Files.createFile(target.resolve("isImporting"));
        runImport(0); // as after an interruption

        assertEquals("0 [a, b, c, d, e, f, g] 7", queue("orders", 0));
        // A push consumer that works on "e" commits 6.
        assertEquals(List.of(1L, 4L, 4L, 7L, 7L), committed());
        run(0, "verify", target.toString());
    }

    @Test
    void groupsGoBackToAMessageThatRocketMqHadLeftOutOfItsQueue() throws IOException {
        source.appendMisnumbered("orders", "d", 1, false);
        source.append("orders", 0, "e");
        source.write();
        commit(2, 4);

        String said = runImport(0);

        assertEquals("0 [a, b, c, d, e] 5", queue("orders", 0));
        assertEquals(List.of(2L, 3L), committed());
        assertTrue(said.contains("orders@g4 goes back from 4 to 3"), said);
    }

    @Test
    void refusesToRenumberMessagesThatOtherRecordsNameByTheirOffsets() throws IOException {
        for (long named : new long[] {0, 0, 2}) {
            source.appendMisnumbered(TopicName.TRANSACTION_HALF, "half", named, true);
        }
        source.write();

        assertTrue(runImport(2).contains("don't match its log"));
    }

    @Test
    void refusesAQueueWithAWrongEntryInItsMiddle() throws IOException {
        source.write();
        Path file = old.resolve("consumequeue/orders/0").resolve(StoreLayout.segmentName(0));
        Files.write(file, ByteBuffer.wrap(Files.readAllBytes(file)).putLong(20, 7).array());

        assertTrue(runImport(2).contains("don't match its log"));
    }

    @Test
    void theNewSettingsKeepTheMajorityAndHaveMetrics() throws IOException {
        configure(
                "n0-a:1;n1-b:1;n2-c:1",
                "enableDLegerCommitLog=true",
                "brokerId=-1",
                "metricsExporterType=DISABLE",
                "minInSyncReplicas=1",
                "storePathCommitLog=/old",
                "fileReservedTime=7");

        runSettings(0);

        String text = Files.readString(folder.resolve("ours.conf"));
        assertTrue(
                text.lines()
                        .toList()
                        .containsAll(
                                List.of(
                                        "enableControllerMode=true",
                                        "minInSyncReplicas=2",
                                        "fileReservedTime=7",
                                        "storePathRootDir=" + target)),
                text);
        assertTrue(Stream.of("Leger", "DISABLE", "/old").noneMatch(text::contains), text);
        assertTrue(runSettings(2).contains("exists"));
    }

    @ParameterizedTest
    @CsvSource({
        "listenPort=x, would not start",
        "aclEnable=true, innerClientAuthenticationCredentials"
    })
    void settingsThatWouldProlongTheOutageAreRefused(String setting, String reason)
            throws IOException {
        configure("n0-a:1", setting);

        assertTrue(runSettings(2).contains(reason));
        assertFalse(Files.exists(folder.resolve("ours.conf")));
    }

    @Test
    void queuesThatACrashHasTakenAreBuiltAgain() throws IOException {
        source.deleteTopic("expired");
        source.append("last", 0, "not dispatched");
        source.deleteTopic("last");
        source.write();
        source.write("abort", "1");

        runImport(0);

        assertTrue(queue("expired", 0).endsWith("e11] 12"));
        assertEquals("0 [not dispatched] 1", queue("last", 0));
    }

    @Test
    void movesAGroupBackToItsFirstPopThatIsNeitherAcknowledgedNorRetried() throws IOException {
        String waits = "REAL_TOPIC=" + REVIVE + ";TAGS=";
        String pop = "{'t':'orders','c':'%s','q':0,'so':0,'pt':5,%s}".replace('\'', '"');
        String three = "\"n\":3,\"bm\":0,\"d\":[0,1,2]";
        for (String group : List.of("acked", "open", "retried", "due")) {
            source.append("rmq_sys_wheel_timer", 0, pop.formatted(group, three), waits + "ck;", 0);
            source.append(
                    "rmq_sys_wheel_timer", 0, pop.formatted(group, "\"ao\":0"), waits + "ack;", 0);
        }
        String rest = pop.formatted("acked", "\"ao\":-1,\"aol\":[1,2]");
        source.append("rmq_sys_wheel_timer", 0, rest, waits + "bAck;", 0);
        String isDue = "TAGS=ck;TIMER_ENQUEUE_MS=" + System.currentTimeMillis() + ';';
        for (String group : List.of("retried", "due", "acked")) {
            source.append(REVIVE, 0, pop.formatted(group, three), isDue, 0);
        }
        source.append(REVIVE, 0, pop.formatted("short", three), "TAGS=ck;", 0);
        source.append(REVIVE, 0, "no JSON", "TAGS=ck;", 0);
        source.write();
        source.write(
                "config/consumerOffset.json",
                """
                {"offsetTable":{"orders@acked":{0:3},"orders@open":{0:3},"orders@retried":{0:3},
                "orders@due":{0:3},"orders@short":{0:3},"%s@CID_RMQ_SYS_REVIVE_GROUP":{0:0}}}"""
                        .formatted(REVIVE));

        String said = runImport(0);

        byte[] saved = Files.readAllBytes(target.resolve("config/consumerOffset.json"));
        var offsets = ConsumerOffsetTable.read(WireJson.file(saved)).offsetTable();
        assertEquals(
                List.of(3L, 1L, 3L, 1L, 0L),
                Stream.of("acked", "open", "retried", "due", "short")
                        .map(group -> offsets.get("orders@" + group).get(0))
                        .toList());
        assertTrue(said.contains("2 messages come again in orders@open"), said);
    }

    /** The source ends at term 1, index 0. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n1:1:0          | 0 | imported",
                "n1:0:9,n2:-1:-1 | 0 | imported",
                "n1:-1:-1        | 2 | not compared with a majority",
                "n1:1:0,n2:1:1   | 2 | Import the store of 'n2'",
                "n1:2:0          | 2 | Import the store of 'n1'",
                "n0:1:0          | 2 | one position for each member",
                "n1:1:0,n1:1:0   | 2 | one position for each member",
                "n7:1:0          | 2 | one position for each member",
                "1041            | 2 | is not what 'mqstore position' prints"
            })
    void takesOnlyALogThatIsNotBehindAMajority(String others, int exitCode, String text)
            throws IOException {
        source.write();
        configure("n0-a:1;n1-b:1;n2-c:1");

        String said = runImport(exitCode, "--others", others);

        assertTrue(said.contains(text), said);
        assertEquals(exitCode == 0, Files.exists(target));
    }

    @Test
    void takesOneMemberOfThreeOnlyByForce() throws IOException {
        source.write();
        configure("n0-a:1;n1-b:1;n2-c:1");

        assertEquals("n0:1:0", run(0, "position", old.toString(), "-c", config.toString()).strip());
        assertTrue(runImport(2).contains("not compared with a majority"));
        assertTrue(runImport(0, "--force").contains("forced: "));
    }

    @Test
    void refusesALogThatEndsBeforeWhatItHasConfirmed() throws IOException {
        long torn = source.append("orders", 0, "d").physicalOffset();
        Path last = source.write().get(2);
        byte[] bytes = Files.readAllBytes(last);
        Arrays.fill(bytes, (int) torn % FILE_BYTES + 50, FILE_BYTES, (byte) 0);
        Files.write(last, bytes);

        assertTrue(runImport(2).contains("can be read only up to n0:1:0"));
        String position = run(2, "position", old.toString(), "-c", config.toString());
        assertTrue(position.contains("can't vouch for another"), position);
        source.write("dledger-n0/checkpoint", "committedIndex=0\nendIndex=0\n");
        assertTrue(runImport(2).contains("can be read only up to n0:1:0"));
        runImport(0, "--force");

        assertEquals("0 [a, b, c] 3", queue("orders", 0));
    }

    @Test
    void refusesARunningBrokerAndDirectoriesThatAreNotFree() throws IOException {
        source.write();
        Closeable broker = StoreFiles.onDisk().lock(old.resolve("lock"));
        try (broker) {
            assertTrue(runImport(2).contains("a broker is using"));
        }
        Files.createDirectories(target.resolve("config"));
        assertTrue(runImport(2).contains("is not empty"));
        target = Files.createSymbolicLink(folder.resolve("link"), old).resolve("inner");
        assertTrue(runImport(2).contains("lies in the source"));
        assertFalse(Files.exists(target));
    }

    @Test
    void doesNotMixTwoStatesOfTheSource() throws IOException {
        source.write();
        runImport(0);
        Map<Path, String> done = contents(target);

        assertTrue(runImport(0).contains("nothing was changed"));
        source.append("orders", 0, "d");
        source.write();
        assertTrue(runImport(2).contains("but the source is now n0:1:1"));

        assertEquals(done, contents(target));
    }

    @Test
    void findsALogThatIsSpreadOverOtherDirectories() throws IOException {
        source.closeFile();
        source.append("orders", 0, "d");
        List<Path> files = source.write();
        Path elsewhere = Files.createDirectory(folder.resolve("disk2"));
        Files.move(files.get(2), elsewhere.resolve(files.get(2).getFileName()));
        configure(
                "n0-a:1",
                "storePathRootDir=/moved/since",
                "storePathDLedgerCommitLog=/moved/since/dledger-n0/data," + elsewhere);

        runImport(0);

        assertEquals("0 [a, b, c, d] 4", queue("orders", 0));
    }

    @Test
    void continuesAfterAKillAtAnyPoint() throws IOException {
        Files.delete(source.write().get(0));
        source.write("config/consumerOffset.json", "{\"offsetTable\":{\"orders@g\":{0:2}}}");
        List<Path> images = importWithImages();
        long seed = Long.getLong("crash.seed", TestSeed.get());
        System.out.println("images=" + images.size() + " crash.seed=" + seed);
        Collections.shuffle(images, new Random(seed));
        String offsets = Files.readString(target.resolve("config/consumerOffset.json"));

        for (Path image : images.subList(0, Nightly.IS_ON ? images.size() : 6)) {
            target = image;
            if (Files.exists(RestoreMarker.ofImport(image))) {
                assertThrows(
                        StoreException.class,
                        () -> RestoreMarker.requireAbsent(StoreFiles.onDisk(), image));
            }
            runImport(0);

            RestoreMarker.requireAbsent(StoreFiles.onDisk(), image);
            assertEquals("1 [b, c] 3", queue("orders", 0), image::toString);
            assertEquals("12 [] 12", queue("expired", 0), image::toString);
            assertEquals(offsets, Files.readString(image.resolve("config/consumerOffset.json")));
        }
    }

    /** Imports, and copies the target before each change of a name: a kill would leave that. */
    private List<Path> importWithImages() throws IOException {
        List<Path> images = new ArrayList<>();
        StoreFiles files =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public synchronized StoreFile create(Path path) throws IOException {
                        takeImage();
                        return super.create(path);
                    }

                    @Override
                    public synchronized void rename(Path from, Path to) throws IOException {
                        takeImage();
                        super.rename(from, to);
                    }

                    @Override
                    public synchronized void writeForced(Path path, byte[] content)
                            throws IOException {
                        super.writeForced(path, new byte[0]);
                        takeImage();
                        super.writeForced(path, content);
                    }

                    @Override
                    public synchronized void delete(Path path) throws IOException {
                        if (exists(path)) {
                            takeImage();
                        }
                        super.delete(path);
                    }

                    private void takeImage() throws IOException {
                        Path image = folder.resolve("image-" + images.size());
                        try (Stream<Path> paths = Files.walk(target)) {
                            for (Path path : paths.filter(it -> !it.endsWith("reserve")).toList()) {
                                Files.copy(path, image.resolve(target.relativize(path)));
                            }
                        }
                        images.add(image);
                    }
                };
        PrintStream out =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try (StoppedMember member = new StoppedMember(old, config)) {
            StoreLayout layout = new StoreLayout(target, target.resolve("commitlog"));
            new StoreImport(member, files, layout, false, out).run(List.of());
        }
        return images;
    }

    /** One group for each offset in queue 0 of the orders. */
    private void commit(int... offsets) throws IOException {
        source.write(
                "config/consumerOffset.json",
                Arrays.stream(offsets)
                        .mapToObj(it -> "\"orders@g%d\":{0:%d}".formatted(it, it))
                        .collect(Collectors.joining(",", "{\"offsetTable\":{", "}}")));
    }

    private List<Long> committed() throws IOException {
        byte[] saved = Files.readAllBytes(target.resolve("config/consumerOffset.json"));
        return new TreeMap<>(ConsumerOffsetTable.read(WireJson.file(saved)).offsetTable())
                .values().stream().map(row -> row.get(0)).toList();
    }

    private String runSettings(int exitCode) {
        return run(
                exitCode,
                "settings",
                target.toString(),
                "-c",
                config.toString(),
                "-a",
                "127.0.0.1:1",
                "--to",
                folder.resolve("ours.conf").toString());
    }

    private void configure(String peers, String... more) throws IOException {
        List<String> lines = new ArrayList<>(List.of(more));
        lines.addAll(List.of("dLegerSelfId=n0", "dLegerPeers=" + peers, "maxMessageSize=1024"));
        lines.addAll(
                List.of("mappedFileSizeConsumeQueue=1000", "maxHashSlotNum=10", "maxIndexNum=100"));
        config = Files.write(folder.resolve("broker.conf"), lines);
    }

    private String runImport(int exitCode, String... more) {
        List<String> words = new ArrayList<>(List.of("import", target.toString()));
        words.addAll(List.of("--from", old.toString(), "-c", config.toString()));
        words.addAll(List.of(more));
        return run(exitCode, words.toArray(String[]::new));
    }

    private static String run(int exitCode, String... words) {
        var said = new ByteArrayOutputStream();
        var out = new PrintStream(said, true, StandardCharsets.UTF_8);
        assertEquals(
                exitCode,
                MqStore.run(words, out, out),
                () -> said.toString(StandardCharsets.UTF_8));
        return said.toString(StandardCharsets.UTF_8);
    }

    /** The first offset, the bodies and the end of a queue in the new store. */
    private String queue(String topic, int queueId) {
        StoreConfig settings =
                StoreConfig.at(target)
                        .sizes(FILE_BYTES, 1000, 1024)
                        .index(new IndexConfig(true, 10, 100))
                        .build();
        try (MessageStore store = MessageStore.open(settings, ArrivalListener.NONE, Clock.SYSTEM)) {
            List<String> bodies = new ArrayList<>();
            long min = store.minOffset(topic, queueId);
            store.readToEnd(
                    topic,
                    queueId,
                    min,
                    slice ->
                            RecordDecoder.decodeAll(slice.buffer())
                                    .forEach(it -> bodies.add(MixedTraffic.name(it))));
            return min + " " + bodies + " " + store.nextOffset(topic, queueId);
        }
    }

    private static Map<Path, String> contents(Path root) throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                int hash = Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path));
                found.put(path, hash + " " + Files.getLastModifiedTime(path));
            }
        }
        return found;
    }
}
