package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.CopyJobs;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus.State;
import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copy jobs between the elected group "group" and the single broker "other". */
@Live
class CopyJobTest {
    private static final String JOB = "job";
    private static final int QUEUES = 2;
    private static final int CLOSED = 0;
    private static final int SLOW = 10;
    private static final String PATIENT =
            "controllerHeartBeatTimeoutMills=60000"; // no needless election

    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;
    private CopyJobs jobs;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        admin = AdminClient.connect(group.nameServers());
        jobs = admin.copyJobs();
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void followsAClosedTopicUntilItIsToldToFinish() {
        BrokerServer source = startSingle("a", "group", "messageDelayLevel=0s");
        BrokerServer target = startSingle("t", "other");
        createTopics(source, target);
        send(0, 30);
        sendSpecialMessages();
        soon().until(() -> group.messages(source, "Orders", QUEUES) == 34);

        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));
        awaitStatus(target, it -> it.copied() == 34);
        send(30, 10);
        setTopic(source, "Orders", CLOSED);
        soon().until(() -> group.messages(source, "Orders", QUEUES) == 44);
        assertEquals(1, jobs.holds(source.address()).size());
        jobs.finish(target.address(), JOB);
        CopyStatus ended = awaitState(target, State.COMPLETE);

        assertEquals(44, ended.copied());
        assertEquals("", ended.problem());
        assertEquals(List.of(), jobs.holds(source.address()));
        assertEquals(ended, jobs.start(target.address(), following("group", CopyOrder.UNLIMITED)));
        assertSameMessages(source, target);
        jobs.forget(target.address(), JOB);
        assertEquals(List.of(), jobs.list(target.address()));
    }

    private void sendSpecialMessages() {
        try (Producer producer = new Traffic(group.nameServers()).producer();
                TransactionProducer transactions =
                        group.transactions(half -> TransactionState.COMMIT)) {
            producer.send(
                    Message.builder("Orders")
                            .tags("big")
                            .flag(7)
                            .body("compressed ".repeat(2000))
                            .build());
            producer.send(Message.builder("Orders").delayLevel(1).body("delayed").build());
            producer.send(
                    Message.builder("Orders")
                            .deliverAfter(Duration.ofSeconds(1))
                            .body("timer")
                            .build());
            transactions.send(
                    Message.builder("Orders").body("committed").build(),
                    half -> TransactionState.COMMIT);
        }
    }

    @Test
    void goesOnWhenItsSourceFailsOver() {
        BrokerServer source = startPair();
        BrokerServer target = startSingle("t", "other");
        createTopics(source, target);
        send(0, 300);
        jobs.start(target.address(), following("group", SLOW));
        awaitStatus(target, it -> it.copied() > 0);

        BrokerServer next = failOver();
        assertEquals(1, soon().until(() -> jobs.holds(next.address()), Objects::nonNull).size());
        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));
        jobs.finish(target.address(), JOB);

        assertEquals(300, awaitState(target, State.COMPLETE).copied());
        assertEquals(List.of(), jobs.holds(next.address()));
        assertSameMessages(next, target);
    }

    @Test
    void goesOnWhenItsTargetFailsOver() {
        BrokerServer target = startPair();
        BrokerServer source = startSingle("s", "other");
        createTopics(source, target);
        send(0, 300);
        jobs.start(target.address(), following("other", SLOW));
        soon().until(() -> group.messages(target, "Copies", QUEUES) > 2);

        BrokerServer next = failOver();
        soon().until(
                        () -> jobs.start(next.address(), following("other", CopyOrder.UNLIMITED)),
                        Objects::nonNull);
        jobs.finish(next.address(), JOB);

        assertEquals(300, awaitState(next, State.COMPLETE).copied());
        assertSameMessages(source, next);
    }

    @Test
    void theSourceKeepsItsLogOnAFullDiskUntilTheJobIsStopped() {
        BrokerServer source =
                startSingle(
                        "a",
                        "group",
                        "cleanFileForciblyEnable=true",
                        "cleanResourceInterval=100",
                        "deleteCommitLogFilesInterval=1");
        BrokerServer target = startSingle("t", "other", "maxMessageSize=2000");
        createTopics(source, target);
        sendLarge(40);
        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));
        awaitState(target, State.HALTED);

        group.disk("a").fillTo(88);
        soon().until(() -> group.rows(source).containsValue("copy jobs"));
        assertTrue(hasFirstFile("a"));
        jobs.stop(target.address(), JOB);

        assertTrue(awaitState(target, State.STOPPED).remaining() > 0);
        soon().until(() -> !hasFirstFile("a"));

        group.disk("a").fillTo(10);
        group.disk("a").awaitRetention();
        jobs.forget(target.address(), JOB);
        admin.cluster().updateBrokerConfig(target.address(), Map.of("maxMessageSize", "100000"));
        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));
        QueueProgress queue =
                awaitStatus(target, it -> it.queues().get(0).copied() > 0).queues().get(0);
        assertTrue(queue.firstOffset() > 0, queue::toString);
        assertEquals(queue.copied(), queue.nextOffset() - queue.firstOffset());
    }

    @Test
    void haltsAtAMessageThatIsTooLargeAndWaitsForAFullTarget() {
        BrokerServer source = startSingle("a", "group");
        BrokerServer target =
                startSingle("t", "other", "maxMessageSize=2000", "cleanResourceInterval=100");
        createTopics(source, target);
        send(0, 4);
        sendLarge(1);
        CopyOrder order = following("group", CopyOrder.UNLIMITED);

        jobs.start(target.address(), order);
        String problem = awaitState(target, State.HALTED).problem();
        assertTrue(
                problem.matches("message 2 of queue . of topic 'Orders' .*raise maxMessageSize.*"),
                problem);
        assertEquals(1, jobs.holds(source.address()).size());

        admin.cluster().updateBrokerConfig(target.address(), Map.of("maxMessageSize", "100000"));
        group.disk("t").fillTo(95);
        group.disk("t").awaitRetention();
        jobs.start(target.address(), order);
        awaitStatus(
                target,
                it -> it.state() == State.RUNNING && it.problem().contains("takes no copies"));
        group.disk("t").fillTo(10);
        awaitStatus(target, it -> it.copied() == 5 && it.problem().isEmpty());
        assertSameMessages(source, target);

        admin.topics().delete(source.address(), "Orders");
        assertTrue(
                awaitState(target, State.HALTED)
                        .problem()
                        .contains("does not exist at the source"));
        assertEquals(List.of(), jobs.holds(source.address()));
        jobs.stop(target.address(), JOB);
        assertEquals("", awaitState(target, State.STOPPED).problem());
    }

    @Test
    void haltsAtADamagedMessage() throws IOException {
        BrokerServer source = startSingle("a", "group");
        BrokerServer target = startSingle("t", "other");
        createTopics(source, target);
        send(0, 20);
        int body = new String(group.log("a"), StandardCharsets.ISO_8859_1).indexOf("000011xxx");
        try (FileChannel log = FileChannel.open(firstFile("a"), StandardOpenOption.WRITE)) {
            log.write(ByteBuffer.wrap(new byte[] {'?'}), body);
        }

        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));
        String trusted = awaitState(target, State.HALTED).problem();
        group.stop("a"); // after a start, the source itself verifies what it reads
        startSingle("a", "group");
        jobs.start(target.address(), following("group", CopyOrder.UNLIMITED));

        assertTrue(trusted.matches("message 5 of queue . .* is damaged.*"), trusted);
        assertEquals(trusted, awaitState(target, State.HALTED).problem());
    }

    @Test
    void waitsForTheSlaveOfASynchronousTarget() {
        BrokerServer target = group.startMaster("a");
        group.awaitMaster(target, 0);
        BrokerServer source = startSingle("s", "other");
        createTopics(source, target);
        send(0, 10);

        jobs.start(target.address(), following("other", CopyOrder.UNLIMITED));
        assertEquals(
                0, awaitStatus(target, it -> it.problem().contains("too few slaves")).copied());
        group.startSlave("b", 1);

        awaitStatus(target, it -> it.copied() == 10);
    }

    @Test
    void refusesWhatCanNotWork() {
        BrokerServer broker = startSingle("a", "group");
        createTopics(broker, broker);
        List<CopyRange> first = List.of(CopyRange.following(0));
        jobs.start(
                broker.address(), new CopyOrder(JOB, "gone", "Orders", "Copies", false, first, 0));

        assertRefused(
                "choose another name",
                new CopyOrder(JOB, "group", "Orders", "Copies", false, first, 0));
        assertRefused(
                "into itself", new CopyOrder("j", "group", "Orders", "Orders", false, first, 0));
        assertRefused(
                "does not exist",
                new CopyOrder("j", "group", "Orders", "Missing", false, first, 0));
        assertRefused(
                "is internal",
                new CopyOrder("j", "group", "Orders", TopicName.SCHEDULE, false, first, 0));
        assertRefused(
                "printable", new CopyOrder("j\n", "group", "Orders", "Copies", false, first, 0));
        assertRefused(
                "no limit", new CopyOrder("j", "group", "Orders", "Copies", false, first, -1));
        assertRefused(
                "no queue 2",
                new CopyOrder(
                        "j",
                        "group",
                        "Orders",
                        "Copies",
                        false,
                        List.of(CopyRange.following(2)),
                        0));
        assertRefused(
                "one range",
                new CopyOrder(
                        "j",
                        "group",
                        "Orders",
                        "Copies",
                        false,
                        List.of(new CopyRange(0, 2, 1)),
                        0));
        assertThrows(BrokerRefusedException.class, () -> jobs.forget(broker.address(), JOB));
        awaitStatus(broker, it -> it.problem().contains("broker 'gone' can't be read"));
        assertFalse(jobs.status(broker.address(), "j").isPresent());
    }

    private void assertRefused(String reason, CopyOrder order) {
        var refused =
                assertThrows(
                        BrokerRefusedException.class,
                        () -> jobs.start(group.member("a").address(), order));
        assertTrue(refused.getMessage().contains(reason), refused::getMessage);
    }

    private BrokerServer startSingle(String folder, String name, String... settings) {
        BrokerServer broker =
                group.start(
                        folder,
                        Stream.concat(Stream.of("brokerName=" + name), Stream.of(settings))
                                .toArray(String[]::new));
        group.awaitMaster(broker, 0);
        return broker;
    }

    private BrokerServer startPair() {
        BrokerServer master = group.startElected("a", PATIENT);
        group.awaitMaster(master, 0);
        group.startElected("b", PATIENT);
        group.awaitMaster(master, 1);
        return master;
    }

    private BrokerServer failOver() {
        group.stop("a");
        group.awaitMaster(group.member("b"), 0);
        return group.member("b");
    }

    private void createTopics(BrokerServer source, BrokerServer target) {
        setTopic(source, "Orders", QueuePermission.READ_WRITE);
        setTopic(target, "Copies", CLOSED);
    }

    private void setTopic(BrokerServer broker, String topic, int permission) {
        admin.topics().update(broker.address(), TopicConfig.of(topic, QUEUES, QUEUES, permission));
        soon().until(() -> admin.topics().route(topic).queueDatas().get(0).perm() == permission);
    }

    /** Sends to the queues in turn. */
    private void send(int first, int count) {
        new Traffic(group.nameServers()).send(first, count);
    }

    private void sendLarge(int count) {
        try (Producer producer =
                Producer.builder()
                        .nameServers(group.nameServers())
                        .group("P")
                        .noCompression()
                        .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(Message.of("Orders", new byte[90_000]));
            }
        }
    }

    private static CopyOrder following(String sourceBroker, int rate) {
        List<CopyRange> ranges = IntStream.range(0, QUEUES).mapToObj(CopyRange::following).toList();
        return new CopyOrder(JOB, sourceBroker, "Orders", "Copies", false, ranges, rate);
    }

    private CopyStatus awaitState(BrokerServer target, State state) {
        return awaitStatus(target, status -> status.state() == state);
    }

    private CopyStatus awaitStatus(BrokerServer target, Predicate<CopyStatus> condition) {
        return soon().until(() -> jobs.status(target.address(), JOB).orElseThrow(), condition);
    }

    private void assertSameMessages(BrokerServer source, BrokerServer target) {
        setTopic(source, "Orders", QueuePermission.READ_WRITE);
        setTopic(target, "Copies", QueuePermission.READ_WRITE);
        soon().until(
                        () ->
                                group.messages(target, "Copies", QUEUES)
                                        >= group.messages(source, "Orders", QUEUES));
        List<MessageExt> originals = read("Orders");
        List<MessageExt> copies = read("Copies");
        assertEquals(
                originals.stream().map(CopyJobTest::kept).toList(),
                copies.stream().map(CopyJobTest::kept).toList());
        for (int i = 0; i < originals.size(); i++) {
            assertArrayEquals(originals.get(i).body(), copies.get(i).body());
        }
    }

    private static List<Object> kept(MessageExt message) {
        return List.of(
                message.queueId(),
                message.queueOffset(),
                message.properties(),
                message.flag(),
                message.sysFlag(),
                message.bornTimestamp(),
                message.bornHost());
    }

    private List<MessageExt> read(String topic) {
        List<MessageExt> messages = new ArrayList<>();
        TopicReader reader = admin.reader(topic);
        reader.queues()
                .forEach(queue -> reader.read(queue, 0, reader.maxOffset(queue), messages::add));
        return messages;
    }

    private boolean hasFirstFile(String folder) {
        return Files.exists(firstFile(folder));
    }

    private Path firstFile(String folder) {
        return directory.resolve(folder).resolve("data/store/commitlog/" + "0".repeat(20));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions();
    }
}
