package io.apogeemq.admin.operations.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.backup.BackupCommand;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.io.Crc;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.server.StandaloneServer;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.file.StoreLayout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a real broker while things go wrong. */
@Live
class BackupRunTest {

    private static final int FILE_BYTES = 256 << 10;
    private static final int CHUNK_BYTES = 50_000;
    private static final int ALL = Integer.MAX_VALUE;

    private final List<String> warnings = new ArrayList<>();

    @TempDir Path directory;
    private BackupFolder folder;
    private StandaloneServer server;
    private AdminClient admin;
    private String address;
    private long copiedBytes;
    private int restores;
    private BackupRun.Room room = BackupRun.Room.AS_IT_IS;

    @BeforeEach
    void start() {
        folder = new BackupFolder(directory.resolve("backups"));
        startOn(directory.resolve("store"));
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void anInterruptedBackupLeavesTheLastOneAndIsContinued() throws IOException {
        send(10);
        Manifest first = backUp(ALL, false);
        send(60);

        assertThrows(
                IOException.class,
                () ->
                        backUpWith(
                                4,
                                () -> {
                                    throw new IOException("the connection is lost");
                                }));

        assertEquals(10, messages(restore()));
        long savedBytes = folder.chunks().stream().mapToLong(Chunk::bytes).sum();
        assertTrue(savedBytes > first.logEnd());
        Manifest second = backUp(ALL, false);
        assertEquals(second.logEnd() - savedBytes, copiedBytes);
        assertEquals(70, messages(restore()));
        assertEquals(List.of(), warnings);
    }

    @Test
    void leavesOutWhatIsSentMeanwhileAndRefusesASecondRun() throws IOException {
        send(20);

        backUpWith(
                2,
                () -> {
                    send(5);
                    assertRefused("another backup");
                });

        assertEquals(20, messages(restore()));
    }

    @Test
    void followsRetentionDuringAndBetweenBackupsAndFreesWhatIsNotKept() throws IOException {
        stop();
        startOn(
                directory.resolve("store"),
                "fileReservedTime=0",
                "deleteWhen=" + LocalTime.now(ZoneId.systemDefault()).plusHours(12).getHour());
        send(5);
        backUp(ALL, false);
        send(55);

        Manifest second = backUpWith(2, this::expireTwoFiles);

        assertEquals(2 * FILE_BYTES, second.logStart());
        assertTrue(warnings.toString().contains("are in no backup"), warnings::toString);
        assertEquals(5, messages(restore("--backup", "1")));
        Manifest third = backUp(2, false);
        assertEquals(Set.of(2, 3), folder.numbers());
        assertEquals(Set.copyOf(third.chunks()), Set.copyOf(folder.chunks()));
        assertEquals(10, messages(restore()));
    }

    @Test
    void aFullDiskLosesUnfinishedRunsAndThenItsOldestBackupsButNeverTheNewestSoundOne()
            throws IOException {
        stop();
        startOn(
                directory.resolve("store"),
                "fileReservedTime=0",
                "deleteWhen=" + LocalTime.now(ZoneId.systemDefault()).plusHours(12).getHour());
        send(60);
        backUp(ALL, false);
        expireTwoFiles();
        backUp(ALL, false);
        send(1);
        Manifest third = backUp(ALL, false);
        var unfinished = new BackupFolder(directory.resolve("of-another-set"));
        unfinished.lock().close();
        unfinished.addChunk(0, CHUNK_BYTES, 0, sink -> sink.accept(0, new byte[CHUNK_BYTES]));
        var stranger = new BackupFolder(directory.resolve("of-an-unknown-set"));
        stranger.lock().close();
        stranger.addChunk(0, CHUNK_BYTES, 0, sink -> sink.accept(0, new byte[CHUNK_BYTES]));
        // Its older backups have no chunk of their own.
        BackupFolder quiet = copyOfBackups("quiet", Map.of(), 1, 1);
        BackupFolder foreign =
                copyOfBackups("foreign", Map.of(Manifest.CLUSTER_NAME, "Other"), 1, 2);

        Path ofForeignRun = Files.write(foreign.directory().resolve("partial"), new byte[1]);

        leaveRoom(-10L * FILE_BYTES);
        assertRefused("enlarge it");
        assertEquals(1, unfinished.chunks().size(), "nothing is deleted in vain");

        leaveRoom(-1);
        Closeable foreignRun = foreign.lock();
        backUp(ALL, false);
        foreignRun.close();
        assertTrue(Files.exists(ofForeignRun));
        assertEquals(1, stranger.chunks().size());
        assertEquals(List.of(), unfinished.chunks());
        assertEquals(Set.of(1, 2, 3, 4), folder.numbers());

        // Every backup has this chunk, so none is sound.
        leaveRoom(-FILE_BYTES);
        Path shared = folder.file(third.chunks().get(0));
        byte[] whole = Files.readAllBytes(shared);
        Files.write(shared, new byte[whole.length]);
        assertRefused("enlarge it");
        assertEquals(Set.of(1, 2, 3, 4), folder.numbers());

        Files.write(shared, whole);
        backUp(ALL, false);
        assertEquals(Set.of(2, 3, 4, 5), folder.numbers());
        assertTrue(
                warnings.toString().contains("has lost its oldest backups: 1"), warnings::toString);
        assertEquals(11, messages(restore()));
        assertEquals(Set.of(1, 2), quiet.numbers());
        assertEquals(Set.of(1, 2), foreign.numbers());
    }

    /** The folder of another set, with copies of these backups that are older than all of ours. */
    private BackupFolder copyOfBackups(String name, Map<String, String> settings, int... numbers)
            throws IOException {
        var copy = new BackupFolder(directory.resolve(name));
        copy.lock().close();
        for (int number : numbers) {
            Manifest ours = folder.manifest(number);
            for (Chunk chunk : ours.chunks()) {
                copy.addChunk(chunk.from(), chunk.to(), chunk.mark(), to -> folder.read(chunk, to));
            }
            Map<String, String> all = new HashMap<>(ours.settings());
            all.putAll(settings);
            int next = copy.numbers().size() + 1;
            copy.commit(
                    new Manifest(
                            next,
                            next,
                            all,
                            ours.logStart(),
                            ours.logEnd(),
                            ours.tablesCrc32(),
                            ours.chunks()),
                    folder.packedTables(ours));
        }
        return copy;
    }

    @Test
    void asksForRoomBeforeEachByteThatItFetches() throws IOException {
        send(2);
        long then = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > then);
        send(8);
        backUp(ALL, false);
        stop();
        startOn(restore("--until", Long.toString(then)));
        send(20); // beyond the end of the replaced history
        var asked = new AtomicLong();
        room = (own, cluster, bytes, wanted) -> asked.addAndGet(bytes - BackupRun.SPARE_BYTES);

        Manifest second = backUp(ALL, false);
        assertTrue(asked.getAndSet(0) >= copiedBytes);

        Files.delete(folder.file(second.chunks().get(1)));
        backUp(ALL, false);
        assertEquals(second.chunks().get(1).bytes(), copiedBytes);
        assertTrue(asked.get() >= copiedBytes);
    }

    @Test
    void aVerifyingBackupFetchesAgainWhatTheBrokerHasRepairedSince() throws IOException {
        send(10);
        Path log = directory.resolve("store/commitlog").resolve(StoreLayout.segmentName(0));
        flip(log, RecordLayout.MAGIC);
        backUp(ALL, false);
        mqstore(1, "restore", directory + "/damaged", "-f", folder.directory().toString());
        flip(log, RecordLayout.MAGIC);

        backUp(ALL, true);

        assertEquals(10, messages(restore()));
    }

    private static void flip(Path path, int position) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int value = file.read();
            file.seek(position);
            file.write(value ^ 1);
        }
    }

    /** Beyond the run's spare bytes. */
    private void leaveRoom(long bytes) {
        room =
                new BackupRoom(
                        directory,
                        List.of("of-another-set"),
                        any -> BackupRun.SPARE_BYTES + bytes,
                        warnings::add);
    }

    @Test
    void noDamagedFileIsRestoredAndTheNextBackupRepairsTheLog() throws IOException {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        send(10);
        Manifest backup = backUp(ALL, false);
        Path chunk = folder.directory().resolve("log").resolve(backup.chunks().get(1).name());
        String from = folder.directory().toString();
        Path target = directory.resolve("target");

        for (Path file :
                List.of(
                        chunk,
                        folder.directory().resolve("backup-000001.json.gz"),
                        folder.directory().resolve("tables-000001.json.gz"))) {
            byte[] whole = Files.readAllBytes(file);
            for (int i = 0; i < 10; i++) {
                int at = random.nextInt(10, whole.length); // gzip ignores most of its header
                byte[] damaged = whole.clone();
                damaged[at] ^= -1;
                if (i % 2 == 0 && !file.equals(chunk) && unpacksAlike(whole, damaged)) {
                    continue;
                }
                Files.write(file, i % 2 == 0 ? damaged : Arrays.copyOf(whole, at));
                assertTrue(mqstore(1, "backups", from, "--verify").contains(file + "' is damaged"));
                assertTrue(
                        mqstore(2, "restore", target.toString(), "-f", from)
                                .contains(file + "' is damaged"));
            }
            Files.write(file, whole);
        }

        Files.delete(chunk);
        backUp(ALL, false);
        Files.write(chunk, new byte[Files.readAllBytes(chunk).length]);
        backUp(ALL, true);
        mqstore(0, "backups", from, "--verify");
        mqstore(0, "restore", target.toString(), "-f", from, "-b", "1");
        assertEquals(10, messages(target));
    }

    /** A changed byte may refer to another copy of the same text, which is no damage. */
    private static boolean unpacksAlike(byte[] whole, byte[] changed) {
        try (InputStream one = new GZIPInputStream(new ByteArrayInputStream(whole));
                InputStream other = new GZIPInputStream(new ByteArrayInputStream(changed))) {
            return Arrays.equals(one.readAllBytes(), other.readAllBytes());
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void refusesTheFolderOfAnotherBroker() throws IOException {
        send(3);
        backUp(ALL, false);

        stop();
        startOn(directory.resolve("wiped"));
        assertRefused("none of the messages");
        send(5);
        assertRefused("none of the messages");
        stop();
        startOn(directory.resolve("store"), "brokerClusterName=Other");
        assertRefused("brokerClusterName");

        assertEquals(3, messages(restore()));
        assertEquals("%2E.%2Fa", BackupCommand.folderName("../a"));
    }

    @Test
    void restoresToATimeBeforeALostChunk() throws IOException {
        send(2);
        long then = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > then);
        send(60);
        List<Chunk> chunks = backUp(ALL, false).chunks();
        Files.delete(folder.file(chunks.get(chunks.size() - 1)));

        assertEquals(2, messages(restore("--until", Long.toString(then))));
    }

    @Test
    void keepsBothHistoriesWhenTheEndOfTheLogWasReplaced() throws IOException {
        send(2);
        long then = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > then);
        send(8);
        backUp(ALL, false);
        stop();
        startOn(restore("--until", Long.toString(then)));
        send(20);

        backUp(ALL, false);

        assertTrue(warnings.toString().contains("lacks the last messages"), warnings::toString);
        assertEquals(10, messages(restore("-b", "1")));
        Path second = restore();
        assertEquals(22, messages(second));
        String firstFile = "commitlog/" + StoreLayout.segmentName(0);
        long differentAt =
                Files.mismatch(
                        second.resolve(firstFile),
                        directory.resolve("restored0").resolve(firstFile));
        assertTrue(differentAt == -1 || differentAt >= folder.manifest(2).logEnd());
    }

    @Test
    @GateOnly
    void copiesTablesThatAreLargerThanAFrame() throws IOException {
        byte[] noise = new byte[5000];
        Random random = new Random(1);
        List<TopicConfig> topics = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            random.nextBytes(noise);
            topics.add(
                    TopicConfig.named("T" + i)
                            .withAttributes(
                                    Map.of(
                                            "note",
                                            HexFormat.of().formatHex(noise) + "x".repeat(50_000))));
        }
        Path store = directory.resolve("large");
        Files.write(
                Files.createDirectories(store.resolve("config")).resolve("topics.json"),
                TopicConfigTable.of(DataVersion.NONE, topics).toJson());
        stop();
        startOn(store);

        backUp(ALL, false);

        byte[] restored = Files.readAllBytes(restore().resolve("config/topics.json"));
        assertTrue(restored.length > 16 << 20);
        assertTrue(
                TopicConfigTable.read(WireJson.file(restored))
                        .topics()
                        .values()
                        .containsAll(topics));
    }

    @Test
    void restoresTablesThatTheToolDoesNotKnow() throws IOException {
        send(1);
        Manifest first = backUp(ALL, false);
        BackupTables sent = folder.tables(first);
        stop(); // no file is being replaced while they are listed
        Set<String> expected = tableFiles(directory.resolve("store"));
        assertTrue(expected.removeAll(List.of("topics.json", "subscriptionGroup.json")));
        assertTrue(expected.remove("consumerOffset.json"));
        assertEquals(expected, sent.files().keySet());
        startOn(directory.resolve("store"));

        Map<String, String> files = new HashMap<>(sent.files());
        files.put("later.json", "{\"of a later feature\":1,\"replayFrom\":0}");
        addBackup(first, new BackupTables(sent.core(), files));
        Path config = restore().resolve("config");

        files.remove("topicDeletions.json");
        for (Map.Entry<String, String> file : files.entrySet()) {
            assertEquals(file.getValue(), Files.readString(config.resolve(file.getKey())));
        }
    }

    /** The names of the journal's files. */
    private static Set<String> tableFiles(Path store) throws IOException {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> all =
                Files.newDirectoryStream(store.resolve("config"), "*.json")) {
            for (Path file : all) {
                if (Files.readString(file).contains(StateJournal.STAMP)) {
                    names.add(file.getFileName().toString());
                }
            }
        }
        return names;
    }

    /** Adds a backup with the log of the last one. */
    private void addBackup(Manifest last, BackupTables tables) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(tables.toJson());
        }
        folder.commit(
                new Manifest(
                        last.number() + 1,
                        last.millis(),
                        last.settings(),
                        last.logStart(),
                        last.logEnd(),
                        Crc.of(packed.toByteArray()),
                        last.chunks()),
                packed.toByteArray());
    }

    @Test
    void restoresOnlyWhatItHasAndOverwritesNothing() throws IOException {
        send(1);
        long millis = backUp(ALL, false).millis();
        String from = folder.directory().toString();
        Path target = directory.resolve("target");
        String to = target.toString();

        assertTrue(mqstore(2, "restore", directory + "/store", "-f", from).contains("not empty"));
        assertTrue(
                mqstore(
                                2,
                                "restore",
                                to,
                                "-f",
                                from,
                                "--commitLogDir",
                                directory + "/store/commitlog")
                        .contains("not empty"));
        assertTrue(
                mqstore(2, "restore", to, "-f", directory.toString())
                        .contains("no finished backup"));
        assertTrue(mqstore(2, "restore", to, "-f", from, "-b", "2").contains("no backup '2'"));
        assertTrue(
                mqstore(2, "restore", to, "-f", from, "-u", "1")
                        .contains("no message from before"));
        assertTrue(
                mqstore(2, "restore", to, "-f", from, "-u", Long.toString(millis + 1))
                        .contains("no backup reaches"));

        mqstore(0, "restore", to, "-f", from);
        Files.createFile(RestoreMarker.in(target));
        assertTrue(
                assertThrows(StoreException.class, () -> startOn(target))
                        .getMessage()
                        .contains("has not finished"));
    }

    private void startOn(Path store, String... settings) {
        int port = TestPorts.next();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "bindAddress=127.0.0.1",
                                "brokerIP1=127.0.0.1",
                                "listenPort=" + port,
                                "brokerName=a",
                                "storePathRootDir=" + store,
                                "maxMessageSize=100000",
                                "mappedFileSizeCommitLog=" + FILE_BYTES,
                                "mappedFileSizeConsumeQueue=20000",
                                "maxHashSlotNum=1000",
                                "maxIndexNum=4000",
                                "diskSpaceReserve=64k"));
        words.addAll(List.of(settings));
        server =
                StandaloneServer.start(
                        directory,
                        0,
                        BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                        Optional.of(directory.resolve("broker.conf")));
        admin = AdminClient.connect(server.nameServerAddress());
        address = "127.0.0.1:" + port;
    }

    private void expireTwoFiles() {
        await().atMost(Duration.ofSeconds(60)).until(() -> expire() == 2 * FILE_BYTES);
    }

    /** Returns the start of the log. */
    private long expire() {
        admin.cluster().deleteExpiredLog(address);
        return Long.parseLong(admin.cluster().brokerStatus(address).get("commitLogMinOffset"));
    }

    /** 25 of these fill a log file. */
    private void send(int count) {
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(() -> !admin.cluster().brokers().isEmpty());
        try (Producer producer =
                Producer.builder()
                        .nameServers(server.nameServerAddress())
                        .group("P")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(
                        Message.builder("Orders")
                                .body("x")
                                .property("padding", "x".repeat(10_000))
                                .build());
            }
        }
    }

    private Manifest backUp(int keptCount, boolean verifies) throws IOException {
        return backUp(BackupCommand.brokerAt(admin, address), keptCount, verifies);
    }

    private interface Event {
        void happen() throws IOException;
    }

    /** A backup with an event before its n-th read of the log. */
    private Manifest backUpWith(int read, Event event) throws IOException {
        AtomicInteger reads = new AtomicInteger();
        return backUp(
                request -> {
                    if (request.code() == RequestCode.READ_BACKUP_LOG
                            && reads.incrementAndGet() == read) {
                        event.happen();
                    }
                    return BackupCommand.brokerAt(admin, address).call(request);
                },
                ALL,
                false);
    }

    private Manifest backUp(BackupSession.Broker broker, int keptCount, boolean verifies)
            throws IOException {
        BackupRun run =
                new BackupRun(
                        folder,
                        broker,
                        admin.cluster().brokerConfig(address),
                        new BackupRun.Choices(
                                keptCount, verifies, Long.MAX_VALUE, CHUNK_BYTES, room),
                        warnings::add);
        Manifest backup = run.run();
        copiedBytes = run.copiedBytes();
        return backup;
    }

    private void assertRefused(String reason) {
        String text = assertThrows(CommandFailed.class, () -> backUp(1, false)).getMessage();
        assertTrue(text.contains(reason), text);
    }

    private Path restore(String... options) {
        Path store = directory.resolve("restored" + restores++);
        mqstore(
                0,
                Stream.concat(
                                Stream.of(
                                        "restore",
                                        store.toString(),
                                        "-f",
                                        folder.directory().toString()),
                                Stream.of(options))
                        .toArray(String[]::new));
        mqstore(0, "verify", store.toString());
        return store;
    }

    private static long messages(Path store) {
        return mqstore(0, "dump", store.toString(), "--topic", "Orders")
                .lines()
                .filter(line -> line.startsWith("{"))
                .count();
    }

    private static String mqstore(int exitCode, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        assertEquals(
                exitCode,
                MqStore.run(words, out, out),
                () -> bytes.toString(StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
