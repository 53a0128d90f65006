package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.command.SerializeType;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.NextOffset;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An {@link AgedStore} works like a new one while its numbers outgrow 31 and 32 bits. */
@Live
class AgedStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int QUEUE_ENTRY_BYTES = 20;
    private static final List<String> TOPICS =
            List.of(
                    "Orders",
                    "%RETRY%G",
                    "%DLQ%G",
                    TopicName.SCHEDULE,
                    TopicName.TIMER_WHEEL,
                    TopicName.TRANSACTION_HALF,
                    TopicName.TRANSACTION_OP);
    private static final String[] SETTINGS =
            Patience.with(
                    "mappedFileSizeTimerLog=" + AgedStore.TIMER_FILE_BYTES,
                    "transactionTimeOut=0",
                    "transactionCheckInterval=200",
                    "transactionCheckMax=1000",
                    "flushIntervalCommitLog=20");

    private final List<String> sent = new ArrayList<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();

    @TempDir Path directory;
    private BrokerGroup group;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void deliversEveryKindOfMessageAcrossTheBorderARestartAndAFailover(long border)
            throws Exception {
        age("a", border);
        group.startElected("a", SETTINGS);
        electFirstMember();
        addSlave();
        assertTrue(number("a", "commitLogMaxOffset") < border);

        sendEveryKind("first");
        await().atMost(PATIENCE).untilAsserted(() -> assertTimerLogIsBeyond(border));
        group.stop("b");
        group.stop("a");
        group.startElected("a", SETTINGS);
        addSlave();
        consumeWithRetries();

        sendEveryKind("second");
        group.stop("a");
        group.awaitMaster(group.member("b"), 0);
        consumeWithRetries();

        List<MessageExt> all = assertEachIsStoredOnce("All");
        assertAreFound(all.get(0), all.get(all.size() - 1));
        assertEverythingIsBeyond("b", border);
        assertOffsetsCanBeReset();
        assertDeadLettersCanBeSentAgain();
        group.admin("storeVerify", "-b", group.member("b").address());

        long before = group.messages(group.member("b"), "Orders", 2);
        group.setTime(System.currentTimeMillis() + Duration.ofHours(2).toMillis());
        restartWithoutDerivedFiles("b");
        sent.addAll(List.of("late-first", "late-second")); // due after the recalled ones
        await().atMost(PATIENCE)
                .until(() -> group.messages(group.member("b"), "Orders", 2) >= before + 2);
        assertEachIsStoredOnce("AfterRebuild");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertAreFound(all.get(0), all.get(all.size() - 1)));
        assertOldFileIsDeleted("b", border);
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void aPackedBatchSpansTheBorder(long border) throws IOException {
        age("b", border, "-a", "+queue.type=BatchCQ");
        group.awaitMaster(group.start("b", SETTINGS), 0);
        try (Producer producer = new Traffic(group.nameServers()).producer()) {
            for (int i = 0; i < 60; i++) {
                String end = Integer.toString(i);
                producer.send(
                        Stream.of("a", i == 0 ? "retry" : "b", "c")
                                .map(it -> expected(it + end).build())
                                .toList());
            }
        }
        assertTrue(number("b", "commitLogMaxOffset") > border);

        consumeWithRetries();
        group.stop("b");
        Files.delete(directory.resolve("b/data/store/checkpoint"));
        group.awaitMaster(group.start("b", SETTINGS), 0);

        assertEachIsStoredOnce("All");
        assertTrue(group.messages(group.member("b"), "Orders", 1) > border);
        group.admin("storeVerify", "-b", group.member("b").address());
    }

    @Test
    void deliversTimersWhenTheWholeTimerLogIsBeyondTwoGibibytes() throws IOException {
        Path timerLog = Files.createDirectories(directory.resolve("a/data/store/timerlog"));
        Files.createFile(timerLog.resolve("00000000002202009600"));
        BrokerServer broker = group.start("a");
        group.awaitMaster(broker, 0);

        try (Producer producer = new Traffic(group.nameServers()).producer()) {
            for (int i = 0; i < 5; i++) {
                producer.send(expected("timer" + i).deliverAfter(Duration.ofMillis(300)).build());
            }
        }

        await().atMost(PATIENCE)
                .untilAsserted(
                        () ->
                                assertEquals(
                                        5,
                                        group.messages(broker, "Orders", 8),
                                        group.rows(broker).get("apogee.failingTask.timers")));
    }

    @Test
    void answersRequestsWhoseIdsWrapAround() throws IOException {
        BrokerServer broker = group.start("a");
        try (Socket socket = new Socket("127.0.0.1", broker.port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            for (SerializeType encoding : SerializeType.values()) {
                for (long border : List.of(1L << 31, 1L << 32)) {
                    for (long id = border - 12; id < border + 12; id++) {
                        assertIsAnswered(socket, (int) id, encoding);
                    }
                }
            }
        }
    }

    private static void assertIsAnswered(Socket socket, int id, SerializeType encoding)
            throws IOException {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.SEND_MESSAGE_V2,
                        new SendMessageRequestHeader(
                                        "P",
                                        "Orders",
                                        "TBW102",
                                        4,
                                        0,
                                        0,
                                        1,
                                        0,
                                        0,
                                        false,
                                        SendMessageRequestHeader.NO_LIMIT,
                                        false,
                                        "group")
                                .asV2(""),
                        new byte[1]);
        request.answer(id, encoding);
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder().encode(request, frame);
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame));

        DataInputStream in = new DataInputStream(socket.getInputStream());
        int bytes = in.readInt();
        frame.clear().writeInt(bytes).writeBytes(in.readNBytes(bytes));
        RemotingCommand response =
                new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts()).decode(frame);
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
        assertEquals(id, response.opaque());
    }

    private void age(String folder, long border, String... topicOptions) throws IOException {
        String address = group.start(folder, SETTINGS).address();
        var create = Stream.of("updateTopic", "-b", address, "-t", "Orders", "-r", "2", "-w", "2");
        group.admin(Stream.concat(create, Stream.of(topicOptions)).toArray(String[]::new));
        group.admin("updateTopic", "-b", address, "-t", "%RETRY%G", "-r", "1", "-w", "1");
        group.admin("updateSubGroup", "-b", address, "-g", "G");
        group.stop(folder);

        List<NextOffset> queues = new ArrayList<>();
        TOPICS.forEach(topic -> queues.add(new NextOffset(topic, 0, border - 1)));
        // Here the position in the queue's files passes the border.
        queues.add(new NextOffset("Orders", 1, border / QUEUE_ENTRY_BYTES - 1));
        AgedStore.age(group.config(folder, SETTINGS), border, queues);
    }

    /** A store with messages from the time before the controller waits for an operator. */
    private void electFirstMember() {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () ->
                                group.admin(
                                        "electMaster",
                                        "-a",
                                        group.controllerAddress(),
                                        "-b",
                                        "1",
                                        "-bn",
                                        "group",
                                        "-c",
                                        "Cluster"));
    }

    private void addSlave() {
        group.awaitMaster(group.member("a"), 0);
        group.startElected("b", SETTINGS);
        group.awaitMaster(group.member("a"), 1);
    }

    private void restartWithoutDerivedFiles(String folder) throws IOException {
        group.stop(folder);
        for (String name : List.of("consumequeue", "index", "timerwheel", "checkpoint")) {
            Files.move(directory.resolve(folder + "/data/store/" + name), directory.resolve(name));
        }
        group.awaitMaster(group.startElected(folder, SETTINGS), 0);
    }

    /** Leaves timers, delayed messages and an open transaction behind. */
    private void sendEveryKind(String round) {
        try (Producer producer = new Traffic(group.nameServers()).producer();
                TransactionProducer transactions =
                        group.transactions(message -> TransactionState.UNKNOWN)) {
            Message recalled =
                    Message.builder("Orders")
                            .body("recalled")
                            .deliverAfter(Duration.ofHours(1))
                            .build();
            producer.recall("Orders", producer.send(recalled).recallHandle().orElseThrow());
            producer.send(named("late-" + round).deliverAfter(Duration.ofMinutes(61)).build());
            producer.send(
                    Stream.of("-a", "-b", "-c")
                            .map(it -> expected("batch-" + round + it).build())
                            .toList());
            producer.send(expected("retry-" + round).build());
            producer.send(expected("dead-" + round).build());
            transactions.send(expected("open-" + round).build(), id -> TransactionState.UNKNOWN);
            transactions.send(expected("commit-" + round).build(), id -> TransactionState.COMMIT);
            transactions.send(
                    Message.builder("Orders").body("rolled back").build(),
                    id -> TransactionState.ROLLBACK);
            for (int i = 0; i < 100; i++) {
                producer.send(
                        expected("timer-" + round + i)
                                .deliverAfter(Duration.ofMillis(1500))
                                .build());
            }
            for (int i = 0; i < 3; i++) {
                producer.send(expected("level-" + round + i).delayLevel(1).build());
            }
        }
    }

    private Message.Builder expected(String name) {
        sent.add(name);
        return named(name);
    }

    private static Message.Builder named(String name) {
        return Message.builder("Orders").tags("tag").keys(name).body(name);
    }

    private void consumeWithRetries() {
        try (TransactionProducer checker = group.transactions(AgedStoreTest::outcome);
                PushConsumer consumer =
                        consumer("G", FilterExpression.tags("tag"))
                                .retryLevel(1)
                                .listener(this::consume)
                                .build()) {
            checker.send(expected("commit-" + sent.size()).build(), id -> TransactionState.COMMIT);
            await(consumer.group())
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () ->
                                    assertEquals(
                                            List.of(),
                                            sent.stream()
                                                    .filter(it -> !consumed.contains(it))
                                                    .toList(),
                                            "missing"));
        }
    }

    /** The next master asks again about what was rolled back just before the failover. */
    private static TransactionState outcome(MessageExt half) {
        return name(half).equals("rolled back")
                ? TransactionState.ROLLBACK
                : TransactionState.COMMIT;
    }

    private ConsumeResult consume(MessageExt message) {
        String name = name(message);
        if (name.startsWith("retry") && message.reconsumeTimes() == 0) {
            return ConsumeResult.RETRY_LATER;
        }
        consumed.add(name);
        return name.startsWith("dead") ? ConsumeResult.DEAD_LETTER : ConsumeResult.SUCCESS;
    }

    private PushConsumer.Builder consumer(String name, FilterExpression filter) {
        return PushConsumer.builder()
                .nameServers(group.nameServers())
                .group(name)
                .subscribe("Orders", filter)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    /** Returns the messages in the order of the log. */
    private List<MessageExt> assertEachIsStoredOnce(String newGroup) {
        Queue<MessageExt> all = new ConcurrentLinkedQueue<>();
        try (PushConsumer orderly =
                consumer(newGroup, FilterExpression.sql("other IS NULL"))
                        .orderly(
                                message -> {
                                    all.add(message);
                                    return ConsumeResult.SUCCESS;
                                })
                        .build()) {
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    orderly.progress().entrySet().stream()
                                                    .filter(
                                                            it ->
                                                                    it.getKey()
                                                                            .topic()
                                                                            .equals("Orders"))
                                                    .mapToLong(Map.Entry::getValue)
                                                    .sum()
                                            == group.messages(group.member("b"), "Orders", 2));
        }
        assertEquals(
                sent.stream().sorted().toList(),
                all.stream().map(AgedStoreTest::name).sorted().toList());
        return all.stream().sorted(Comparator.comparingLong(MessageExt::physicalOffset)).toList();
    }

    private void assertAreFound(MessageExt... messages) {
        for (MessageExt message : messages) {
            String byKey = group.admin("queryMsgByKey", "-t", "Orders", "-k", name(message));
            assertTrue(byKey.contains(" " + message.queueOffset()), byKey);
            String byId = group.admin("queryMsgByUniqueKey", "-t", "Orders", "-i", message.msgId());
            assertTrue(byId.contains(" " + message.physicalOffset()), byId);
        }
    }

    private void assertTimerLogIsBeyond(long border) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("a/data/store/timerlog"))) {
            assertTrue(files.anyMatch(file -> StoreLayout.firstOffset(file) > border));
        }
    }

    private void assertEverythingIsBeyond(String folder, long border) throws IOException {
        assertTrue(number(folder, "commitLogMaxOffset") > border);
        for (String topic : TOPICS) {
            await(topic)
                    .atMost(PATIENCE)
                    .until(() -> group.messages(group.member(folder), topic, 1) > border);
        }
        byte[] topics = Files.readAllBytes(directory.resolve("a/data/store/config/topics.json"));
        assertTrue(
                WireJson.object(topics).requireObject("dataVersion").requireLong("counter")
                        >= border);
    }

    private void assertOffsetsCanBeReset() {
        BrokerServer master = group.member("b");
        long end = group.messages(master, "Orders", 2);
        await().atMost(PATIENCE).until(() -> group.committed(master, "G", "Orders", 2) == end);

        group.admin("resetOffsetByTime", "-g", "G", "-t", "Orders", "-s", "1");

        assertEquals(end - sent.size(), group.committed(master, "G", "Orders", 2));
    }

    private void assertDeadLettersCanBeSentAgain() {
        BrokerServer master = group.member("b");
        long before = group.messages(master, "%RETRY%G", 1);

        group.admin("dlqRedrive", "-g", "G", "-k", "dead-second");

        await().atMost(PATIENCE).until(() -> group.messages(master, "%RETRY%G", 1) > before);
    }

    private void assertOldFileIsDeleted(String folder, long border) {
        String address = group.member(folder).address();
        group.admin(
                "updateBrokerConfig",
                "-b",
                address,
                "-k",
                "fileReservedTime",
                "-v",
                "1",
                "--dropUnconsumed");
        await().atMost(PATIENCE)
                .until(
                        () -> {
                            group.admin("deleteExpiredCommitLog", "-b", address);
                            return number(folder, "commitLogMinOffset") >= border;
                        });
    }

    private long number(String folder, String row) {
        return Long.parseLong(group.rows(group.member(folder)).get(row));
    }

    private static String name(MessageExt message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }
}
