package io.apogeemq.admin.operations.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.server.StandaloneServer;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.file.StoreFiles;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the backups of real brokers into the folder of the first of four nodes. */
@Live
class NodeRestoreTest {
    private static final List<String> OWN_SETS = List.of("broker-a", "broker-c", "broker-d");
    private static final List<String> SIZES =
            List.of(
                    "maxMessageSize=100000",
                    "mappedFileSizeCommitLog=256k",
                    "mappedFileSizeConsumeQueue=20000",
                    "maxHashSlotNum=1000",
                    "maxIndexNum=4000",
                    "diskSpaceReserve=64k");

    @TempDir static Path original;
    @TempDir Path directory;
    private Path node;
    private Path backups;

    /** Each set has three messages in its first backup, and five in its second. */
    @BeforeAll
    static void backUp() throws IOException {
        List<StandaloneServer> servers = new ArrayList<>();
        Files.writeString(original.resolve("password.key"), "original".repeat(6));
        try {
            for (String set : List.of("broker-a", "broker-b", "broker-c", "broker-d")) {
                servers.add(start(set));
            }
            servers.forEach(server -> sendAndBackUp(server, 3));
            long between = System.currentTimeMillis();
            Files.writeString(original.resolve("between"), Long.toString(between));
            await().until(() -> System.currentTimeMillis() > between);
            String user = "createUser -c DefaultCluster -u shop -p a-long-password -n ";
            CommandLineRun.assertDone(
                    CommandLineRun.in(
                            Map.of(), (user + servers.get(0).nameServerAddress()).split(" ")));
            servers.forEach(server -> sendAndBackUp(server, 2));
        } finally {
            servers.forEach(StandaloneServer::close);
        }
    }

    @BeforeEach
    void writeFolder() throws IOException {
        node = Files.createDirectory(directory.resolve("node"));
        Files.writeString(node.resolve("secrets.conf"), "authorizationEnabled=false\n");
        Files.write(node.resolve("node.conf"), SIZES);
        set("nodeName=127.0.9.1\nnodes=127.0.9.1,127.0.9.2,127.0.9.3,127.0.9.4");
        backups = directory.resolve("backups");
        Path taken = original.resolve("backups");
        for (Path path : tree(taken)) {
            Files.copy(path, backups.resolve(taken.relativize(path)));
        }
    }

    @Test
    void restoresTheSetsOfTheNodeIntoItsStateDirAndNamesTheOthers() throws IOException {
        set("stateDir=../volume");
        Files.createDirectory(backups.resolve("lost+found"));

        String said = restore(0);

        for (String set : OWN_SETS) {
            Path store = directory.resolve("volume/data").resolve(set);
            assertEquals(5, messages(store));
            mqstore(0, "verify", store.toString());
            RestoreMarker.requireAbsent(StoreFiles.onDisk(), store);
        }
        assertFalse(Files.exists(directory.resolve("volume/data/broker-b")));
        assertHas(said, "broker-b belongs on 127.0.9.2, 127.0.9.3 or 127.0.9.4");
        assertHas(said, "mqadmin foundCluster --restored");
        assertFalse(said.matches("(?s).*(lost\\+found|aside|mappedFile|fileReserved).*"), said);
    }

    @Test
    void setsEachEarlierStoreAsideAlsoBehindALink() throws IOException {
        Path disk = Files.createDirectories(directory.resolve("disk/lost+found")).getParent();
        Path logDisk = Files.createDirectory(directory.resolve("logDisk"));
        Files.createDirectories(store("broker-d"));
        Files.createSymbolicLink(store("broker-c"), disk);
        Files.createSymbolicLink(store("broker-d/commitlog"), logDisk);
        restore(0);

        String said = restore(0, "--until", Files.readString(original.resolve("between")));
        restore(0, "--until", Files.readString(original.resolve("between")));

        for (String set : OWN_SETS) {
            assertEquals(3, messages(store(set)));
            mqstore(0, "verify", store(set).toString());
        }
        assertTrue(Files.exists(disk.resolve("commitlog")));
        assertTrue(Files.exists(disk.resolve("lost+found")));
        assertTrue(Files.exists(logDisk.resolve("0".repeat(20))));
        assertEquals(5, messages(store("broker-a.before-restore-1")));
        assertEquals(3, messages(store("broker-a.before-restore-2")));
        assertEquals(5, messages(store("broker-c/before-restore-1")));
        Path oldLog = store("broker-d/commitlog/before-restore-1");
        assertEquals(5, messages(store("broker-d.before-restore-1"), "--commitLogDir=" + oldLog));
        assertHas(said, store("broker-a.before-restore-1").toString());
        assertHas(said, store("broker-c/before-restore-1").toString());
        assertHas(said, oldLog.toString());
    }

    @Test
    void refusesABackupThatDoesNotFitBeforeItChangesAnything() throws IOException {
        Files.move(backups.resolve("broker-d"), directory.resolve("away"));
        assertRefused("no backup of broker-d");

        Files.move(backups.resolve("broker-b"), backups.resolve("broker-d"));
        assertRefused("brokerName=broker-b");

        Files.move(backups.resolve("broker-d"), backups.resolve("broker-b"));
        Files.move(directory.resolve("away"), backups.resolve("broker-d"));
        assertRefused("broker-a: no backup reaches", "--until", "2999-01-01#00:00:00:000");

        set("brokerClusterName=Other");
        assertRefused("brokerClusterName=DefaultCluster");

        Files.delete(node.resolve("node.conf"));
        assertRefused("restoreNode: '" + node + "' has no node.conf");
    }

    @Test
    void aDryRunWritesNothingAndFindsDamageAndOtherKeys() throws IOException {
        Files.writeString(node.resolve("password.key"), "another".repeat(6));
        set("passwordKeyFile=password.key");
        List<Path> before = tree(node);

        String said = restore(0, "--dryRun");

        assertHas(said, "verified broker-d");
        assertHas(said, "opens no password");
        assertEquals(before, tree(node));

        Path chunk = tree(backups.resolve("broker-d/log")).get(1);
        Files.write(chunk, new byte[(int) Files.size(chunk)]);
        assertRefused("is damaged", "--dryRun");
    }

    /** The chart lets the operator delete the nodes' data once a dry run has passed. */
    @Test
    void aDryRunSaysAllThatTheRestoreWould() throws IOException {
        assertRefused("no message from before", "--dryRun", "--until", "2020-01-01#00:00:00:000");

        StoreFiles.onDisk().deleteTree(backups.resolve("broker-b"));
        assertHas(restore(0, "--dryRun"), "has no backup of broker-b");

        addBackupOfADamagedLog(new BackupFolder(backups.resolve("broker-c")));
        assertHas(restore(1, "--dryRun"), "the log of broker-c was damaged on the broker");
        assertHas(restore(1), "the log of broker-c was damaged on the broker");
    }

    private static void addBackupOfADamagedLog(BackupFolder folder) throws IOException {
        Manifest last = folder.manifest(folder.numbers().last());
        List<Chunk> chunks = new ArrayList<>(last.chunks());
        Chunk whole = chunks.get(0);
        byte[] bytes = Files.readAllBytes(folder.file(whole));
        bytes[RecordLayout.MAGIC] ^= 1;
        chunks.set(
                0,
                folder.addChunk(
                        whole.from(),
                        whole.to(),
                        whole.mark(),
                        to -> to.accept(whole.from(), bytes)));
        folder.commit(
                new Manifest(
                        last.number() + 1,
                        last.millis(),
                        last.settings(),
                        last.logStart(),
                        last.logEnd(),
                        last.tablesCrc32(),
                        chunks),
                folder.packedTables(last));
    }

    @Test
    void refusesANodeThatRunsOrWaitsForTheOthers() throws IOException {
        InetAddress address = InetAddress.getByName("127.0.9.1");
        var nameServer = new ServerSocket(ClusterPlan.NAME_SERVER_PORT, 1, address);
        try (nameServer) {
            assertRefused("stop the node");
        }

        Files.createDirectories(store("broker-d"));
        Closeable broker = StoreFiles.onDisk().lock(store("broker-d/lock"));
        try (broker) {
            assertRefused("stop the node");
        }
    }

    @Test
    void refusesALinkToADiskThatIsNotMounted() throws IOException {
        Files.createDirectory(node.resolve("data"));
        Files.createSymbolicLink(store("broker-d"), directory.resolve("disk/store"));

        assertRefused("mounted");
    }

    @Test
    void refusesSetsThatFitTheDiskOnlyOneByOne() throws IOException {
        long pieces = Files.getFileStore(node).getUsableSpace() / 2 >> 30;
        List<Chunk> log =
                LongStream.rangeClosed(0, pieces)
                        .mapToObj(i -> new Chunk(i << 30, (i + 1) << 30, 0, 0))
                        .toList();
        for (String set : OWN_SETS) {
            var folder = new BackupFolder(backups.resolve(set));
            Manifest last = folder.manifest(2);
            folder.commit(
                    new Manifest(
                            3,
                            last.millis(),
                            last.settings(),
                            0,
                            (pieces + 1) << 30,
                            last.tablesCrc32(),
                            log),
                    folder.packedTables(last));
        }

        assertRefused("MiB free");
    }

    @Test
    void leavesEveryStoreInPlaceIfTheLastSetIsDamaged() throws IOException {
        restore(0);
        var folder = new BackupFolder(backups.resolve("broker-d"));
        Path chunk = folder.file(folder.manifest(2).chunks().get(0));
        Files.write(chunk, new byte[Files.readAllBytes(chunk).length]);

        assertRefused("is damaged");
    }

    @Test
    void goesOnAfterAnInterruptionAtWhichNoBrokerStarts() throws IOException {
        restore(0);
        // A file in the way stops it between the stores, where a kill would do the most harm.
        Path obstacle = Files.createFile(store("broker-c/before-restore"));
        restore(2);
        for (String set : OWN_SETS) {
            assertThrows(
                    StoreException.class,
                    () -> RestoreMarker.requireAbsent(StoreFiles.onDisk(), store(set)));
        }
        Files.delete(obstacle);
        Files.createDirectory(obstacle);
        Files.move(store("broker-c/commitlog"), obstacle.resolve("commitlog"));

        restore(0);

        for (String set : OWN_SETS) {
            assertEquals(5, messages(store(set)));
            assertEquals(5, messages(store(set + ".before-restore-1")));
            mqstore(0, "verify", store(set + ".before-restore-1").toString());
            RestoreMarker.requireAbsent(StoreFiles.onDisk(), store(set));
        }
    }

    @Test
    void warnsOfSettingsThatDoNotFitAndOfASetWithoutANode() throws IOException {
        set("mappedFileSizeCommitLog=1m\nfileReservedTime=0\nreplicaSets=3");

        String said = restore(0, "--dropUnconsumed");

        assertHas(said, "set mappedFileSizeCommitLog=262144");
        assertHas(said, "warning: no node has broker-d");
    }

    @Test
    void namesThePlanOfTheBackupToAnOlderFolderAndThenFollowsIt() throws IOException {
        Plan shrinking =
                Planner.remove(
                        NodeSettings.read(node, Map.of(), List.of()).recorded(),
                        List.of("127.0.9.4"),
                        Zones.NONE);
        Files.writeString(backups.resolve("plan"), done(shrinking).text());

        assertHas(restore(0), "copy '" + backups.resolve("plan") + "' into it");
        Files.copy(backups.resolve("plan"), node.resolve("plan"));
        String said = restore(0);

        assertEquals(5, messages(store("broker-b")));
        assertFalse(said.contains("copy '"), said);
    }

    @Test
    void refusesANodeThatKeepsMessagesForLessTimeThanTheOriginal() throws IOException {
        set("fileReservedTime=48");

        assertRefused("fileReservedTime=72");
        assertRefused("--dropUnconsumed", "--dryRun");
    }

    @Test
    void aBrokerRefusesARestoredStoreThatItWouldKeepForLessTime() {
        Path store = directory.resolve("single");
        String said =
                mqstore(0, "restore", store.toString(), "--from=" + backups.resolve("broker-a"));
        assertHas(said, "  fileReservedTime=72");

        var refusal =
                assertThrows(
                        StoreException.class,
                        () ->
                                start(
                                                "broker-a",
                                                "storePathRootDir=" + store,
                                                "fileReservedTime=48")
                                        .close());

        assertHas(refusal.getMessage(), "fileReservedTime=72");
        start("broker-a", "storePathRootDir=" + store).close();
        start("broker-a", "storePathRootDir=" + store, "fileReservedTime=48").close();
    }

    @Test
    void warnsOfTheKeyOfAnotherCluster() throws IOException {
        Path key = Files.writeString(node.resolve("password.key"), "another".repeat(6) + "\n");
        assertHas(restore(0), "opens no password");

        Files.write(key, Files.readAllBytes(original.resolve("password.key")), APPEND);
        assertFalse(restore(0).contains("opens no password"));
    }

    @Test
    void passesOverASetThatWasAddedAfterTheBackup() throws IOException {
        Plan grown =
                done(
                        Planner.add(
                                NodeSettings.read(node, Map.of(), List.of()).recorded(),
                                List.of("127.0.9.5"),
                                Zones.NONE));
        assertTrue(grown.now().set("broker-e").orElseThrow().nodes().contains("127.0.9.1"));
        Files.writeString(node.resolve("plan"), grown.text());

        assertHas(restore(0), "has no backup of broker-e");

        assertEquals(5, messages(store("broker-a")));
    }

    @Test
    void restoresAllSetsOfAShrunkClusterIntoTheFolderOfANewOne() {
        String dir = directory.resolve("new").toString();
        CommandLineRun.assertDone(
                CommandLineRun.in(
                        Map.of(),
                        "initCluster",
                        "--nodes",
                        "127.0.9.1,127.0.9.2,127.0.9.3",
                        "--replicaSets",
                        "4",
                        "--dir",
                        dir));
        node = Path.of(dir, "127.0.9.1");

        restore(0);

        for (String set : List.of("broker-a", "broker-b", "broker-c", "broker-d")) {
            assertEquals(5, messages(store(set)));
        }
    }

    private static Plan done(Plan plan) {
        return new Plan(
                9, plan.goal(), plan.goal(), List.of(), plan.generations(), plan.nextController());
    }

    private static StandaloneServer start(String set, String... more) {
        List<String> words = new ArrayList<>(SIZES);
        words.addAll(List.of(more));
        words.addAll(
                List.of(
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "passwordKeyFile=" + original.resolve("password.key"),
                        "listenPort=" + TestPorts.next(),
                        "brokerName=" + set));
        return StandaloneServer.start(
                original.resolve(set),
                0,
                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                Optional.empty());
    }

    private static void sendAndBackUp(StandaloneServer server, int count) {
        String nameServer = server.nameServerAddress();
        try (AdminClient admin = AdminClient.connect(nameServer);
                Producer producer =
                        Producer.builder()
                                .nameServers(nameServer)
                                .group("P")
                                .sendTimeout(Deadline.LONG)
                                .build()) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> !admin.cluster().brokers().isEmpty());
            for (int i = 0; i < count; i++) {
                producer.send(Message.builder("Orders").body("x").build());
            }
        }
        String into = original.resolve("backups").toString();
        CommandLineRun.assertDone(
                CommandLineRun.in(
                        Map.of(), "backup", "-n", nameServer, "-c", "DefaultCluster", "-d", into));
    }

    private void set(String lines) throws IOException {
        Files.writeString(node.resolve("node.conf"), lines + "\n", APPEND);
    }

    private Path store(String name) {
        return node.resolve("data").resolve(name);
    }

    private void assertRefused(String reason, String... options) throws IOException {
        List<Path> before = tree(node);
        assertHas(restore(2, options), reason);
        assertEquals(before, tree(node));
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private static List<Path> tree(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted().toList();
        }
    }

    private String restore(int exitCode, String... options) {
        return mqstore(
                exitCode, List.of("restoreNode", node.toString(), "--from=" + backups), options);
    }

    private static long messages(Path store, String... options) {
        return mqstore(0, List.of("dump", store.toString(), "--topic", "Orders"), options)
                .lines()
                .filter(line -> line.startsWith("{"))
                .count();
    }

    private static String mqstore(int exitCode, String command, String... options) {
        return mqstore(exitCode, List.of(command), options);
    }

    private static String mqstore(int exitCode, List<String> words, String... options) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        String[] all = Stream.concat(words.stream(), Stream.of(options)).toArray(String[]::new);
        assertEquals(exitCode, MqStore.run(all, out, out), () -> bytes.toString(UTF_8));
        return bytes.toString(UTF_8);
    }
}
