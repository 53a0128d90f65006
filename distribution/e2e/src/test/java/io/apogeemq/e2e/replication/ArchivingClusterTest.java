package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive through a failover, a restore and the loss of a store, with the commands of docs/reference/servers.md. */
@Live
class ArchivingClusterTest {

    @TempDir Path directory;
    private Path archive;
    private String[] settings;
    private BrokerGroup group;
    private Traffic traffic;
    private AdminClient admin;
    private final List<String> sent = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        settings =
                Patience.with(
                        "archiveLocation=" + archive,
                        "archiveMaxDelay=0",
                        "cleanResourceInterval=100");
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
        admin = AdminClient.connect(group.nameServers());
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void aNewMasterContinuesTheChainAndArchivesWhatTheOldOneCouldNot() throws IOException {
        BrokerServer a = group.startElected("a", settings);
        group.awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", settings);
        group.awaitMaster(a, 1);
        createTopicAndArchive(a);
        Path away = Files.move(archive, directory.resolve("away"));
        send(10);
        until(() -> status(a).problems().toString().contains("nothing is archived"));
        assertTrue(run("doctor").out().contains("is not a readable folder"));
        assertEquals(1, run("archiveStatus", "-c", "Cluster").exitCode());

        group.stop("a");
        Files.move(away, archive);
        group.awaitMaster(b, 0);
        send(10);
        awaitArchived(b);

        assertEquals(sent, dump(0));
        assertEquals(1, status(b).topics().size());
        assertEquals(List.of(), status(b).foreign());
    }

    @Test
    void theToolsShowAMistypedRetentionAndTheNextMasterTakesItBack() {
        BrokerServer a = group.startElected("a", settings);
        group.awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", settings);
        group.awaitMaster(a, 1);
        createTopicAndArchive(a);
        List<ArchiveStatus.Topic> whole = status(a).topics();

        group.admin(
                "updateTopic",
                "-c",
                "Cluster",
                "-t",
                "Orders",
                "-a",
                "+retention=1s",
                "--dropUnconsumed");
        until(() -> status(a).topics().get(0).objectsToDelete() == whole.get(0).objects());
        assertTrue(group.admin("archiveStatus", "-c", "Cluster").contains("in about 1440 minutes"));
        assertTrue(run("doctor").out().contains("expired at once: Orders"));
        group.stop("a");
        group.awaitMaster(b, 0);
        group.admin("updateTopic", "-b", b.address(), "-t", "Orders", "-a", "+retention=400d");

        until(() -> status(b).topics().equals(whole));
        assertEquals(sent, dump(0));
    }

    @Test
    void aDamagedRecordIsArchivedFromTheSlavesCopy() throws IOException {
        BrokerServer a = group.startMaster("a", settings);
        group.startSlave("b", 1, settings);
        group.awaitMaster(a, 1);
        group.admin("updateTopic", "-c", "Cluster", "-t", "Orders");
        send(10);
        until(() -> group.messages(a, "Orders", 8) == 10);
        try (var log =
                new RandomAccessFile(
                        directory + "/a/data/store/commitlog/" + "0".repeat(20), "rw")) {
            log.seek(new String(group.log("a"), ISO_8859_1).indexOf(sent.get(5)));
            log.write('y');
        }

        group.admin("updateTopic", "-c", "Cluster", "-t", "Orders", "-a", "+retention=400d");
        awaitArchived(a);

        assertEquals(sent, dump(0));
    }

    @Test
    void aRestoredStoreOnlyReadsUntilItIsReleased() throws IOException {
        BrokerServer a = lead("a");
        createTopicAndArchive(a);
        group.admin("backup", "-c", "Cluster", "-d", directory + "/backups");
        traffic.send(100, 1);
        awaitArchived(a);
        group.stop("a");
        List<Path> before = objects();
        restore();

        BrokerServer b = lead("b");
        send(5);
        String folder = status(b).foreign().get(0).folder();
        until(() -> run("doctor").out().contains("mqadmin archiveAdopt"));
        assertTrue(
                run("archiveRemove", "-b", b.address(), "-f", folder)
                        .err()
                        .contains("deletes nothing"));
        until(() -> status(b).topics().get(0).waitingMessages() == 5);
        assertEquals(before, objects());

        group.admin("archiveRelease", "-b", b.address());
        awaitArchived(b);
        assertEquals(sent, dump(0));
        group.admin("archiveRemove", "-b", b.address(), "-f", folder);
        assertEquals(List.of(), status(b).foreign());
        assertEquals(sent, dump(0));
    }

    @Test
    void anEmptyBrokerAdoptsAllTopicsAndADumpReportsDamage() throws IOException {
        createTopicAndArchive(lead("a"));
        group.stop("a");
        List<Path> old = objects();

        BrokerServer b = lead("b");
        until(() -> run("doctor").out().contains("belong to none of its topics"));
        assertTrue(
                group.admin("archiveAdopt", "-b", b.address(), "--all")
                        .contains("topics adopted: 1"));
        send(10);
        awaitArchived(b);
        assertEquals(sent, dump(0));
        assertEquals(20, group.messages(b, "Orders", 2));
        assertTrue(group.admin("archiveStatus", "-c", "Cluster").contains("Cluster/group/Orders/"));

        for (Path object : old) {
            Files.write(object, new byte[99]);
        }
        assertEquals(sent.subList(10, 20), dump(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SimpleCQ", "BatchCQ"})
    void aRestoredTopicAdoptsLaterMessagesAndKeepsItsOffsetsAndTimers(String type)
            throws InterruptedException {
        BrokerServer a = lead("a");
        group.admin(
                "updateTopic",
                "-c",
                "Cluster",
                "-t",
                "Orders",
                "-r",
                "2",
                "-w",
                "2",
                "-a",
                "+queue.type=" + type);
        createTopicAndArchive(a);
        assertEquals(sent, traffic.consumeAndCommit("G", 10));
        group.admin(
                "updateBrokerConfig", "-b", a.address(), "-k", "archiveMaxDelay", "-v", "3600000");
        send(5); // in the backup, and in a later object
        try (Producer producer = traffic.producer()) {
            producer.send(
                    Message.builder("Orders")
                            .body("timer")
                            .deliverAfter(Duration.ofHours(1))
                            .build());
            group.admin("backup", "-c", "Cluster", "-d", directory + "/backups");
            List<Message> batch = List.of(Traffic.message(15), Traffic.message(16));
            producer.send(batch);
            batch.forEach(it -> sent.add(new String(it.body(), UTF_8)));
        }
        group.admin("updateTopic", "-c", "Cluster", "-t", "Orders", "-r", "3", "-w", "3");
        send(9);
        group.admin("updateBrokerConfig", "-b", a.address(), "-k", "archiveMaxDelay", "-v", "0");
        awaitArchived(a);
        group.stop("a");
        restore();
        BrokerServer b = lead("b");
        send(4); // at offsets that the original has used

        group.admin("archiveAdopt", "-b", b.address(), "--all");
        group.stop("b");
        b = lead("b");
        group.admin("archiveAdopt", "-b", b.address(), "--all");
        group.admin("archiveRelease", "-b", b.address());

        awaitArchived(b);
        assertEquals(sent, dump(0));
        assertEquals(sent.subList(10, 30), traffic.consumeAndCommit("G", 20));
        group.stop("b");
        group.setTime(System.currentTimeMillis() + Duration.ofHours(1).toMillis());
        lead("b");
        assertEquals(List.of("timer"), traffic.consumeAndCommit("G", 1));
    }

    @Test
    void aReleaseKeepsARetentionThatWasRaisedAfterTheBackup() {
        createTopicAndArchive(lead("a"));
        group.admin("backup", "-c", "Cluster", "-d", directory + "/backups");
        group.admin("updateTopic", "-c", "Cluster", "-t", "Orders", "-a", "+retention=3000d");
        await().ignoreExceptions()
                .until(
                        () ->
                                objects().stream()
                                        .anyMatch(it -> it.toString().endsWith(".retention")));
        group.stop("a");
        restore();
        BrokerServer b = lead("b");

        group.admin("archiveRelease", "-b", b.address());

        assertEquals(
                "3000d",
                admin.cluster()
                        .contents(b.address())
                        .topic("Orders")
                        .orElseThrow()
                        .attributes()
                        .get("retention"));
        assertEquals(sent, dump(0));
    }

    private void restore() {
        String[] words = {
            "restore", directory + "/b/data/store", "--from", directory + "/backups/group"
        };
        assertEquals(0, MqStore.run(words, System.out, System.err));
    }

    private BrokerServer lead(String folder) {
        group.awaitMaster(group.start(folder, settings), 0);
        return group.member(folder);
    }

    private void createTopicAndArchive(BrokerServer master) {
        group.admin(
                "updateTopic",
                "-c",
                "Cluster",
                "-t",
                "Orders",
                "-r",
                "2",
                "-w",
                "2",
                "-a",
                "+retention=400d");
        send(10);
        awaitArchived(master);
    }

    private void send(int count) {
        sent.addAll(traffic.send(sent.size(), count));
    }

    private void awaitArchived(BrokerServer master) {

        until(() -> status(master).topics().get(0).waitingMessages() == 0);
    }

    private ArchiveStatus status(BrokerServer master) {
        return admin.cluster().archiveStatus(master.address());
    }

    private CommandLineRun run(String... words) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", group.nameServers()), words);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** The bodies, sorted. */
    private List<String> dump(int exitCode) {
        var out = new ByteArrayOutputStream();
        String[] words = {"dump", "--archive", archive.toString(), "--topic", "Orders"};
        assertEquals(exitCode, MqStore.run(words, new PrintStream(out, true, UTF_8), System.err));
        return out.toString(UTF_8)
                .lines()
                .map(it -> WireJson.object(it).requireString("body"))
                .sorted()
                .toList();
    }
}
