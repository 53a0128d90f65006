package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.replica.NextOffset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers that start on restored backups, as docs/reference/servers.md describes it. */
@Live
class RestoreTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String[] SETTINGS =
            Patience.with(
                    "mappedFileSizeTimerLog=" + AgedStore.TIMER_FILE_BYTES,
                    "messageDelayLevel=1s 1h",
                    "transactionTimeOut=0",
                    "transactionCheckInterval=200",
                    "transactionCheckMax=1000",
                    "flushIntervalCommitLog=20");

    @TempDir Path directory;
    private BrokerGroup group;
    private Traffic traffic;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void bringsBackADeletedTopicWithItsOffsetsInALogBeyondTwoGibibytes() throws Exception {
        long border = 1L << 31;
        lead("a");
        createTopic("Orders", 2);
        createTopic("Idle", 1);
        group.stop("a");
        AgedStore.age(
                group.config("a", SETTINGS), border, List.of(new NextOffset("Idle", 0, border)));
        lead("a");
        traffic.send(0, 10);
        traffic.consumeAndCommit("G", 10);
        backUp();
        List<String> unread = traffic.send(10, 50);
        createTopic("Later", 3);
        String beforeDeletion = now();
        group.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Orders");
        try (Producer producer = traffic.producer()) {
            producer.send(Message.builder("Later").body("later").build());
        }
        String afterDeletion = now();
        backUp();
        group.stop("a");

        restore("b", "--until", beforeDeletion);
        BrokerServer b = lead("b");
        assertEquals(10, group.committed(b, "G", "Orders", 2));
        assertEquals(unread, traffic.consumeAndCommit("G", 50));
        assertEquals(0, group.messages(b, "Later", 3));
        assertTrue(group.admin("topicList").contains("Later"));
        assertEquals(border, group.messages(b, "Idle", 1));
        group.stop("b");

        restore("c", "--until", afterDeletion);
        restore("d");
        for (String folder : List.of("c", "d")) {
            assertEquals(1, group.messages(lead(folder), "Later", 3));
            assertFalse(group.admin("topicList").contains("Orders"), folder);
            createTopic("Orders", 2);
            assertEquals(List.of(), stored(), folder);
            group.stop(folder);
        }
    }

    @Test
    void aGroupThatPopsKeepsItsLeasesAndRetries() {
        try (AdminClient admin = AdminClient.connect(group.nameServers())) {
            var before = new PoppingGroup(admin, lead("a").address());
            createTopic("Orders", 1);
            traffic.send(0, 3);
            List<PoppedMessage> popped = before.pop(3);
            before.ack(popped.get(2));
            before.fail(popped.get(1));
            group.stop("a"); // or the last second might be repeated
            lead("a");
            backUp();
            group.stop("a");

            restore("b");

            var after = new PoppingGroup(admin, lead("b").address());
            assertEquals(PoppingGroup.ids(popped.subList(1, 2)), PoppingGroup.ids(after.pop(1)));
            after.ack(popped.get(0));
            assertEquals(3, group.committed(group.member("b"), "P", "Orders", 1));
        }
    }

    @Test
    void aDeadLetterIsRedrivenOnlyIfItsCopyIsRestored() {
        lead("a");
        createTopic("Orders", 1);
        createTopic("%DLQ%G", 1);
        List.of("k0", "k1", "k2").forEach(this::addDeadLetter);
        group.admin("dlqDismiss", "-g", "G", "-k", "k0");
        String beforeTheRedrive = now();
        group.admin("dlqRedrive", "-g", "G", "-k", "k1", "-t", "Orders");
        addDeadLetter("k3");
        group.admin("dlqDismiss", "-g", "G", "-k", "k3");
        backUp();
        group.stop("a");

        restore("b");
        restore("c", "--until", beforeTheRedrive);

        lead("b");
        assertEquals("1d1r1o1d", addDeadLetter("k4").toString());
        group.stop("b");
        lead("c");
        assertEquals("1d", addDeadLetter("k3").toString());
    }

    /** Returns the states afterwards. */
    private LetterStates addDeadLetter(String key) {
        try (AdminClient admin = AdminClient.connect(group.nameServers())) {
            group.admin("sendMessage", "-t", "%DLQ%G", "-k", key, "-p", key);
            await().atMost(PATIENCE).until(() -> group.admin("dlqList", "-g", "G").contains(key));
            return admin.deadLetters().states("G").get("group").states();
        }
    }

    @Test
    void restoresTheSettingsOfATimeBetweenTwoBackups() {
        lead("a");
        createTopic("Orders", 2);
        backUp();
        createTopic("Orders", 3);
        String then = now();
        createTopic("Orders", 4);
        backUp();
        group.stop("a");

        restore("b", "--until", then);

        try (StateCalls calls = new StateCalls()) {
            assertEquals(
                    3, calls.topic(lead("b").address(), "Orders").orElseThrow().readQueueNums());
        }
    }

    @Test
    void bringsBackATopicThatWasDeletedBeforeTheFirstBackup() throws Exception {
        lead("a");
        List<String> sent = traffic.send(0, 10);
        String then = now();
        group.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Orders");
        backUp();
        group.stop("a");

        restore("b", "--until", then);

        lead("b");
        assertEquals(sent, traffic.consume(10));
    }

    @Test
    void deliversWhatWaitedExactlyOnceWhereverTheLogIsCut() throws Exception {
        lead("a");
        createTopic("Orders", 1);
        List<String> first = sendWaiting("first");
        String beforeAnyBackup = now();
        group.stop("a");
        deliverAll("a", 2, first);
        List<String> all = new ArrayList<>(first);
        lead("a");
        traffic.consumeAndCommit("G", first.size());
        all.addAll(sendWaiting("second"));
        backUp();
        group.stop("a");
        deliverAll("a", 4, all);
        String betweenBackups =
                Long.toString(System.currentTimeMillis() + Duration.ofMinutes(270).toMillis());
        group.setTime(System.currentTimeMillis() + Duration.ofHours(5).toMillis());
        lead("a");
        backUp();
        group.stop("a");

        restore("b", "--until", beforeAnyBackup);
        restore("c", "--backup", "1");
        restore("d", "--until", betweenBackups);
        restore("e");

        byte[] offsets =
                Files.readAllBytes(directory.resolve("b/data/store/config/consumerOffset.json"));
        assertEquals(
                Map.of(0, 1L), ConsumerOffsetTable.fromJson(offsets).offsetTable().get("Orders@G"));
        deliverAll("b", 6, first);
        for (String folder : List.of("c", "d", "e")) {
            deliverAll(folder, 6, all);
        }
    }

    @Test
    void backsUpAcrossAFailoverAndRestoresTheWholeGroup() throws Exception {
        group.awaitMaster(group.startElected("a", SETTINGS), 0);
        group.startElected("b", SETTINGS);
        group.awaitMaster(group.member("a"), 1);
        List<String> sent = new ArrayList<>(traffic.send(0, 20));
        long firstEnd = backUp().requireLong("logEnd");
        group.stop("a");
        group.awaitMaster(group.member("b"), 0);
        sent.addAll(traffic.send(20, 20));
        JsonObject second = backUp();
        assertEquals(second.requireLong("logEnd") - firstEnd, second.requireLong("copiedBytes"));
        traffic.send(900, 5);
        int port = group.member("b").port();
        group.stop("b");

        restore("c");
        // On the old master's address, where the controller can't tell that one has ended.
        group.startElected("c", Patience.with("listenPort=" + port));
        String controller = group.controllerAddress();
        await().atMost(PATIENCE)
                .until(
                        () ->
                                group.admin("getSyncStateSet", "-a", controller, "-b", "group")
                                        .contains("brokerId=3"));
        String[] clean =
                ("cleanBrokerMetadata -b 1;2 -bn group -c Cluster -a " + controller).split(" ");
        await().atMost(PATIENCE).untilAsserted(() -> group.admin(clean));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () ->
                                group.admin(
                                        "electMaster",
                                        "-a",
                                        group.controllerAddress(),
                                        "-b",
                                        "3",
                                        "-bn",
                                        "group",
                                        "-c",
                                        "Cluster"));
        group.awaitMaster(group.member("c"), 0);
        group.startElected("d", SETTINGS);
        group.awaitMaster(group.member("c"), 1);
        sent.addAll(traffic.send(40, 5));
        group.stop("c");

        group.awaitMaster(group.member("d"), 0);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> stored().size() >= sent.size());
        assertEquals(sent, stored());
    }

    @Test
    @GateOnly
    void failsForABrokerNameWithoutAMaster() {
        BrokerServer slave = group.startSlave("b", 1);
        await().atMost(PATIENCE).until(() -> slave.registeredCount() == 1);

        CommandLineRun run =
                CommandLineRun.in(
                        Map.of("NAMESRV_ADDR", group.nameServers()),
                        "backup",
                        "-c",
                        "Cluster",
                        "-d",
                        directory + "/backups");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("group: it has no master"), run::toString);
    }

    /** Returns the bodies that must be delivered. Only one is at once. */
    private List<String> sendWaiting(String round) {
        try (Producer producer = traffic.producer();
                TransactionProducer transactions =
                        group.transactions(half -> TransactionState.UNKNOWN)) {
            producer.send(message(round + "-timer").deliverAfter(Duration.ofHours(1)).build());
            producer.send(message(round + "-delay").delayLevel(2).build());
            transactions.send(message(round + "-open").build(), id -> TransactionState.UNKNOWN);
            transactions.send(message("rolled back").build(), id -> TransactionState.ROLLBACK);
            transactions.send(message(round + "-commit").build(), id -> TransactionState.COMMIT);
            await().atMost(PATIENCE).until(() -> stored().contains(round + "-commit"));
        }
        return List.of(round + "-commit", round + "-delay", round + "-open", round + "-timer");
    }

    /** Runs a broker some hours from now, until nothing waits. */
    private void deliverAll(String folder, int hours, List<String> expected) {
        group.setTime(System.currentTimeMillis() + Duration.ofHours(hours).toMillis());
        lead(folder);
        try (TransactionProducer checker =
                        group.transactions(
                                half ->
                                        body(half).equals("rolled back")
                                                ? TransactionState.ROLLBACK
                                                : TransactionState.COMMIT);
                Producer producer = traffic.producer()) {
            // Each of these is handled behind all older ones of its kind.
            String last = "last-" + folder + hours;
            checker.send(message(last).build(), id -> TransactionState.UNKNOWN);
            producer.send(message(last).deliverAfter(Duration.ofMillis(100)).build());
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    Collections.frequency(stored(), last) == 2
                                            && stored().containsAll(expected));
        }
        assertEquals(
                expected, stored().stream().filter(it -> !it.startsWith("last")).toList(), folder);
        group.stop(folder);
    }

    private static Message.Builder message(String body) {
        return Message.builder("Orders").body(body);
    }

    private static String body(MessageExt message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    /** The bodies in "Orders", sorted. */
    private List<String> stored() {
        List<String> bodies = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(group.nameServers())) {
            TopicReader reader = admin.reader("Orders");
            for (MessageQueue queue : reader.queues()) {
                reader.read(
                        queue,
                        reader.minOffset(queue),
                        reader.maxOffset(queue),
                        message -> bodies.add(body(message)));
            }
        }
        Collections.sort(bodies);
        return bodies;
    }

    private BrokerServer lead(String folder) {
        group.awaitMaster(group.start(folder, SETTINGS), 0);
        return group.member(folder);
    }

    private void createTopic(String topic, int queues) {
        String count = Integer.toString(queues);
        group.admin("updateTopic", "-c", "Cluster", "-t", topic, "-r", count, "-w", count);
    }

    /** A time that parts earlier messages from later ones. */
    private static String now() {
        long now = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > now);
        return Long.toString(now);
    }

    private JsonObject backUp() {
        return WireJson.object(
                        group.admin(
                                "backup",
                                "-c",
                                "Cluster",
                                "-d",
                                directory + "/backups",
                                "--output",
                                "json"))
                .requireObject("brokers")
                .requireObject("group");
    }

    private void restore(String folder, String... options) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "restore",
                                directory.resolve(folder + "/data/store").toString(),
                                "--from",
                                directory + "/backups/group"));
        words.addAll(List.of(options));
        assertEquals(0, MqStore.run(words.toArray(String[]::new), System.out, System.err));
    }
}
