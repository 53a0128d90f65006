package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose disks change bytes of the log, as docs/internals/recovery.md describes it. */
@Live
class LogRepairTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Executor THREAD = task -> new Thread(task).start();

    @TempDir Path directory;
    private BrokerGroup group;
    private Traffic traffic;
    private List<String> sent;

    @BeforeEach
    void storeMessagesTwice() {
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
        BrokerServer master = startMaster();
        startSlave("b", 1);
        group.awaitMaster(master, 1);
        sent = traffic.send(0, 300);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void consumersGetAMessageThatIsDamagedOnTheMaster() throws Exception {
        group.stop("a");
        damage("a", 150);
        BrokerServer master = startMaster();
        group.awaitMaster(master, 1);

        assertEquals(sent, traffic.consume(300));

        assertTrue(isIntact("a", 150));
        await().atMost(PATIENCE).until(() -> group.rows(master).containsKey("apogee.repairMillis"));
        System.out.println(
                "the repair took " + group.rows(master).get("apogee.repairMillis") + " ms");
        assertTrue(doctor().contains("has repaired"), this::doctor);
    }

    @Test
    void consumersGetAMessageThatIsDamagedWhileItsMasterRuns() throws Exception {
        damage("a", 150);

        assertEquals(sent, traffic.consume(300));

        assertTrue(isIntact("a", 150));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMasterFetchesTheEndThatItHadFlushedAndHasLost(boolean isShortened) throws Exception {
        group.stop("a");
        try (var file = new RandomAccessFile(LogDamage.firstFile(store("a")).toFile(), "rw")) {
            long length = file.length();
            file.setLength(positionOf("a", 290));
            file.setLength(isShortened ? file.length() : length);
        }
        group.awaitMaster(startMaster(), 1);

        List<String> all = new ArrayList<>(sent);
        all.addAll(traffic.send(300, 10));

        assertEquals(all, traffic.consume(310));
    }

    @Test
    void aPopWaitsForASlaveThatIsDown() throws Exception {
        group.stop("b");
        group.stop("a");
        damage("a", 150);
        BrokerServer master = startMaster("logRepairTimeout=10m");
        List<String> popped = new ArrayList<>();

        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(group.nameServers())
                        .group("P")
                        .subscribe("Orders")
                        .invisibleTime(Duration.ofMinutes(10))
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .build()) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(
                            () -> {
                                pop(consumer, popped);
                                return !group.rows(master)
                                        .get("apogee.badQueueEntries")
                                        .equals("0");
                            });
            assertFalse(popped.contains(sent.get(150)));
            startSlave("b", 1);
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> pop(consumer, popped) >= 300);
        }

        assertEquals(sent, popped.stream().sorted().toList());
    }

    @Test
    void membersThatStartAtOnceRepairEachOther() throws Exception {
        await().atMost(PATIENCE).until(() -> knowsMembers("a") && knowsMembers("b"));
        int port = group.member("a").port();
        String[] a = stopAndDamageForTheStart("a", 100);
        String[] b = stopAndDamageForTheStart("b", 200);

        var master = CompletableFuture.supplyAsync(() -> startMaster(a), THREAD);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> group.answerAt(port - 2) == ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", port).close());
        var slave = CompletableFuture.runAsync(() -> startSlave("b", 1, b), THREAD);

        slave.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        BrokerServer started = master.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertTrue(isIntact("a", 100));
        assertTrue(isIntact("b", 200));
        group.awaitMaster(started, 1);
        assertEquals(sent, traffic.consume(300));
    }

    /** Returns the settings for the next start, which has to read the whole log. */
    private String[] stopAndDamageForTheStart(String member, int message) throws IOException {
        int port = group.member(member).port();
        group.stop(member);
        damage(member, message);
        Files.delete(store(member).resolve("checkpoint"));
        return new String[] {"listenPort=" + port, "logRepairTimeout=2m"};
    }

    private boolean knowsMembers(String member) {
        return Files.exists(store(member).resolve("config/members"));
    }

    @Test
    void readersGoOnWhenTheTimeIsOverAndDoctorNamesThem() throws Exception {
        group.stop("b");
        group.stop("a");
        damage("a", 150);
        BrokerServer master = startMaster("logRepairTimeout=1h");
        group.admin(
                "updateBrokerConfig",
                "-b",
                master.address(),
                "-k",
                "logRepairTimeout",
                "-v",
                "300");

        assertEquals(299, traffic.consumeAndCommit("G", 299).size());

        String report = doctor();
        assertTrue(report.contains("can't repair"), report);
        assertTrue(report.matches("(?s).*Orders/\\d+@\\d+\\s+\\(G\\).*"), report);
    }

    @Test
    void aMasterRepairsWhatItSendsToANewSlave() throws Exception {
        group.stop("a");
        damage("a", 150);
        BrokerServer master = startMaster();
        group.awaitMaster(master, 1);

        startSlave("c", 2);
        group.awaitMaster(master, 2);

        assertTrue(isIntact("c", 150));
        assertTrue(isIntact("a", 150));
    }

    @Test
    void takesNothingFromAMemberThatHasConfirmedOtherMessages() throws Exception {
        group.stop("b");
        group.stop("a");
        sendWithNewSlave("b", 1000);
        List<String> own = sendWithNewSlave("a", 2000);
        BrokerServer master = startMaster("logRepairTimeout=300"); // two slaves are gone
        startSlave("b", 1);
        int from = positionOf("a", 298);
        int to = logOf("a").indexOf(own.get(8));
        try (var log = new RandomAccessFile(LogDamage.firstFile(store("a")).toFile(), "rw")) {
            log.seek(from);
            log.write(new byte[to - from]);
        }

        verify("a");

        await().atMost(PATIENCE)
                .until(() -> group.rows(master).containsKey("apogee.unrepairedLogBytes"));
        assertFalse(logOf("a").contains("001000x"));
    }

    @Test
    void aDelayedMessageWaitsForItsRepair() throws Exception {
        try (Producer producer = traffic.producer()) {
            Duration hour = Duration.ofHours(1);
            producer.send(Message.builder("Orders").body("ticks").deliverAfter(hour).build());
            producer.send(Message.builder("Orders").body("waits").delayLevel(17).build());
        }
        traffic.send(300, 1);
        group.stop("a");
        LogDamage.at(store("a"), "ticks");
        LogDamage.at(store("a"), "waits");
        group.setTime(System.currentTimeMillis() + Duration.ofHours(2).toMillis());

        startMaster();

        assertEquals(List.of("ticks", "waits"), traffic.consume(303).subList(301, 303));
    }

    @Test
    void aTimerIsRepairedBeforeAFullDiskTakesItsFile() throws Exception {
        try (Producer producer = traffic.producer()) {
            Duration hour = Duration.ofHours(1);
            producer.send(Message.builder("Orders").body("ticks").deliverAfter(hour).build());
            byte[] bulk = new byte[90_000];
            new Random(1).nextBytes(bulk); // can't be compressed
            for (int i = 0; i < 15; i++) {
                producer.send(Message.builder("Bulk").body(bulk).build());
            }
        }
        group.stop("a");
        LogDamage.at(store("a"), "ticks");
        group.disk("a").fillTo(88);

        BrokerServer master =
                startMaster("cleanResourceInterval=100", "cleanFileForciblyEnable=true");

        await().atMost(PATIENCE)
                .until(() -> !group.rows(master).get("commitLogMinOffset").equals("0"));
        group.stop("a");
        group.disk("a").fillTo(10);
        assertTrue(logOf("a").contains("ticks"));
    }

    @Test
    void aTopicMovesWithAMessageThatIsDamagedAtItsSource() throws Exception {
        group.stop("a");
        damage("a", 150);
        group.awaitMaster(startMaster(), 1);
        group.awaitMaster(group.start("target", "brokerName=target"), 0);

        group.admin("topicMove", "-t", "Orders", "--to", "target", "--finish", "--routeWait", "0");

        assertEquals(sent, traffic.consume(300));
        assertTrue(isIntact("a", 150));
    }

    @Test
    void aSlaveRepairsWhatItsVerificationFinds() throws Exception {
        damage("b", 150);

        verify("b");

        await().atMost(PATIENCE).until(() -> isIntact("b", 150));
    }

    @Test
    void aBackupGetsTheRepairedRecordAndRepairsAStoppedStore() throws Exception {
        Path backups = directory.resolve("backups");
        damage("a", 150);
        group.admin("backup", "-c", "Cluster", "-d", backups.toString());
        await().atMost(PATIENCE).until(() -> isIntact("a", 150));
        group.stop("a");
        byte[] before = group.log("a");
        damage("a", 20);

        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        String[] words = {
            "repair", store("a").toString(), "--from", backups.resolve("group").toString()
        };

        assertEquals(
                0, MqStore.run(words, out, out), () -> printed.toString(StandardCharsets.UTF_8));
        assertArrayEquals(before, group.log("a"));
    }

    private BrokerServer startMaster(String... settings) {
        return group.startMaster("a", Patience.with(settings));
    }

    private void startSlave(String folder, int id, String... settings) {
        group.startSlave(folder, id, Patience.with(settings));
    }

    /** Lets a member lead for ten messages, which a slave confirms that is never seen again. */
    private List<String> sendWithNewSlave(String folder, int first) {
        BrokerServer master = group.startMaster(folder, Patience.with());
        startSlave("of-" + folder, 2);
        group.awaitMaster(master, 1);
        List<String> bodies = traffic.send(first, 10);
        group.stop("of-" + folder);
        group.stop(folder);
        return bodies;
    }

    private void verify(String member) {
        CommandLineRun.in(
                Map.of("NAMESRV_ADDR", group.nameServers()),
                "storeVerify",
                "-b",
                group.member(member).address());
    }

    private static int pop(SimpleConsumer consumer, List<String> popped)
            throws InterruptedException {
        consumer.receive(32, Duration.ofMillis(200))
                .forEach(it -> popped.add(new String(it.message().body(), StandardCharsets.UTF_8)));
        return popped.size();
    }

    private String doctor() {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", group.nameServers()), "doctor")
                .out()
                .replaceAll("\\s+", " ");
    }

    private Path store(String member) {
        return directory.resolve(member).resolve("data/store");
    }

    private int positionOf(String member, int message) {
        return logOf(member).indexOf(sent.get(message));
    }

    private String logOf(String member) {
        return new String(group.log(member), StandardCharsets.ISO_8859_1);
    }

    private boolean isIntact(String member, int message) {
        return positionOf(member, message) >= 0;
    }

    private void damage(String member, int message) throws IOException {
        LogDamage.at(store(member), sent.get(message));
    }
}
