package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Compression;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A packed topic stores batches, and everything else sees single messages. */
@Live
class PackedTopicTest {
    private static final int PACKED = PullSysFlag.SUBSCRIPTION | PullSysFlag.PACKED;

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, "messageDelayLevel=1s 1s 1s");
        assertEquals(ResponseCode.SUCCESS, create("P", "+queue.type=BatchCQ").code());
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void storesABatchAsOneRecordInRocketMqsFormat() {
        send(0, "", batch(0, 3));
        Answer second = send(SysFlag.INNER_BATCH, "UNIQ_KEY\1outer", batch(3, 4));
        broker.awaitVisible("P", 0, 7);
        broker.restart();

        Answer pulled = pull(4, 1, PACKED, "TAG", "*");

        MessageExt record = pulled.messages().get(0);
        assertEquals(
                List.of(3L, "true", record.offsetMsgId()),
                List.of(
                        second.number("queueOffset"),
                        second.fields().get("packed"),
                        second.fields().get("msgId")));
        assertEquals(PackedBatch.FLAGS, record.sysFlag());
        assertArrayEquals(batch(3, 4), record.body());
        assertEquals("4", record.properties().getOr(PropertyKeys.INNER_NUM, ""));
        assertEquals(3, Long.parseLong(record.properties().getOr(PropertyKeys.INNER_BASE, "")));
        assertEquals(7, pulled.number("nextBeginOffset"));
        assertEquals("true", pulled.fields().get("packed"));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void unpacksForAClientThatCannot(CompressionType type) {
        String[] ids = send(0, "", batch(0, 3)).fields().get("msgId").split(",", -1);
        broker.send("P", 0, "TAGS\1t0\2n\0013", body(3));
        assertEquals(
                ResponseCode.SUCCESS, sendCompressed(type, "INNER_NUM\00150", batch(4, 50)).code());
        broker.awaitVisible("P", 0, 54);

        Answer pulled = pull(1, 5, PullSysFlag.SUBSCRIPTION, "TAG", "*");

        assertEquals(List.of(1, 2, 3, 4, 5), numbers(pulled));
        assertEquals(6, pulled.number("nextBeginOffset"));
        MessageExt first = pulled.messages().get(0);
        assertEquals(ids[1], first.offsetMsgId());
        assertTrue(first.hasIntactBody() && first.properties().has(PropertyKeys.CLUSTER));
        assertFalse(first.properties().has(PropertyKeys.DELAY));
        assertEquals(List.of(3, 6, 9), numbers(pull(1, 3, PullSysFlag.SUBSCRIPTION, "TAG", "t0")));
        List<Integer> matching = new ArrayList<>();
        for (long at = 0; at < 54; ) { // a pull with such a filter ends after a few milliseconds
            Answer part = pull(at, 3, PACKED, "SQL92", "n = 2 OR n = 3 OR n = 53");
            matching.addAll(part.code() == ResponseCode.SUCCESS ? numbers(part) : List.of());
            at = part.number("nextBeginOffset");
        }
        assertEquals(List.of(2, 3, 53), matching);
    }

    @Test
    void aPullThatWantsNothingUnpacksOnlyAFewLargeBatches() {
        byte[] plain = BatchEncoder.encode(List.of(Message.of("P", new byte[450_000])));
        for (int i = 0; i < 20; i++) {
            Answer sent = sendCompressed(CompressionType.LZ4, "INNER_NUM\0011", plain);
            assertEquals(ResponseCode.SUCCESS, sent.code(), sent.remark());
        }
        broker.awaitVisible("P", 0, 20);

        Answer pulled = pull(0, 32, PullSysFlag.SUBSCRIPTION, "TAG", "absent");

        assertEquals(ResponseCode.PULL_RETRY_IMMEDIATELY, pulled.code());
        assertEquals(10, pulled.number("nextBeginOffset"));
    }

    @Test
    void aPullOfWholeBatchesLooksAtALimitedNumberOfRecords() {
        int storedOneByOne = SysFlag.withCompression(0, CompressionType.ZLIB);
        assertEquals(ResponseCode.SUCCESS, send(storedOneByOne, "", batch(0, 1500)).code());
        broker.awaitVisible("P", 0, 1500);

        Answer pulled = pull(0, Integer.MAX_VALUE, PACKED, "TAG", "absent");

        assertEquals(1024, pulled.number("nextBeginOffset"));
    }

    @Test
    void aConsumerThatUnpacksSeesThePropertiesThatTheBrokerWouldGiveIt() {
        send(0, "", batch(0, 3));
        broker.awaitVisible("P", 0, 3);

        MessageExt single = pull(0, 1, PullSysFlag.SUBSCRIPTION, "TAG", "*").messages().get(0);
        MessageExt whole = pull(0, 1, PACKED, "TAG", "*").messages().get(0);

        assertEquals(single.properties(), PackedBatch.unpack(whole).get(0).properties());
    }

    @Test
    void wakesAPullThatWantsATagInsideABatch() {
        CompletableFuture<Answer> waiting = broker.pullWaiting("P", 0, 0, 60_000, "t2");
        await().until(() -> broker.parkedPulls() == 1);

        send(0, "", batch(0, 3));

        assertEquals(List.of(2), numbers(BrokerFixture.get(waiting)));
    }

    @Test
    void viewsRetriesAndGivesUpSingleMessages() {
        sendCompressed(CompressionType.ZSTD, "INNER_NUM\00120", batch(0, 20));
        List<MessageExt> messages = broker.pullStored("P", 0, 0).messages();

        Answer viewed =
                broker.call(
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        new ViewMessageRequestHeader("P", messages.get(7).physicalOffset()));
        assertEquals(
                ResponseCode.SUCCESS,
                broker.call(Appends.sendBack(messages.get(0), "CG", 0)).code());
        assertEquals(
                ResponseCode.SUCCESS,
                broker.call(Appends.sendBack(messages.get(19), "CG", 16)).code());
        broker.skip(Duration.ofSeconds(2));

        assertEquals(List.of(7), numbers(viewed));
        assertArrayEquals(body(0), broker.pullStored("%DLQ%CG", 0, 0).messages().get(0).body());
        assertArrayEquals(body(19), broker.pullStored("%RETRY%CG", 0, 0).messages().get(0).body());
        assertEquals(1, broker.maxOffset("%RETRY%CG", 0));
        var behind = new ViewMessageRequestHeader("P", messages.get(19).physicalOffset() + 1);
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                broker.call(RequestCode.VIEW_MESSAGE_BY_ID, behind).code());
    }

    @Test
    void keepsADelayedMessageInTheQueuesThatRocketMqExpects() {
        broker.send("P", 0, "DELAY\0011", body(0));
        broker.skip(Duration.ofSeconds(2));

        assertEquals(List.of(0), numbers(broker.pullStored("P", 0, 0)));
        Path store = BrokerFixture.config(directory).store().rootDir();
        assertTrue(Files.exists(store.resolve("batchconsumequeue/P/0")));
        assertFalse(Files.exists(store.resolve("batchconsumequeue/SCHEDULE_TOPIC_XXXX")));
    }

    @Test
    void refusesBatchesThatLie() {
        byte[] whole = batch(0, 3);
        byte[] huge = BatchEncoder.encode(List.of(Message.of("P", new byte[20 << 20])));
        byte[] tooDense = BatchEncoder.encode(List.of(Message.of("P", new byte[400_000])));

        List<Answer> answers =
                List.of(
                        send(0, "INNER_NUM\0014", whole),
                        send(0, "", Arrays.copyOf(whole, whole.length - 1)),
                        sendCompressed(CompressionType.LZ4, "INNER_NUM\0012", whole),
                        sendCompressed(CompressionType.ZSTD, "INNER_NUM\0011", huge),
                        sendCompressed(CompressionType.ZSTD, "INNER_NUM\0011", tooDense),
                        send(
                                SysFlag.withCompression(PackedBatch.FLAGS, CompressionType.ZSTD),
                                "",
                                whole));

        answers.forEach(
                answer ->
                        assertEquals(ResponseCode.MESSAGE_ILLEGAL, answer.code(), answer.remark()));
        assertEquals(0, send(0, "", whole).number("queueOffset"));
    }

    @Test
    void saysWhatAPackedTopicCannotDo() {
        send(0, "", batch(0, 3));
        broker.awaitVisible("P", 0, 3);

        Answer dedup = create("P", "+dedup.window=1m");
        CommandHeader byKey =
                out -> {
                    out.put("topic", "P");
                    out.put("key", "k1");
                    out.put("maxNum", 32);
                    out.put("beginTimestamp", 0);
                    out.put("endTimestamp", Long.MAX_VALUE);
                };
        Answer query = broker.call(RequestCode.QUERY_MESSAGE, byKey);

        assertTrue(dedup.remark().contains("queue.type=BatchCQ"), dedup.remark());
        assertTrue(query.remark().contains("queue.type=BatchCQ"), query.remark());
    }

    @Test
    void aQuotaCountsTheMessagesOfACompressedBatch() {
        assertEquals(ResponseCode.SUCCESS, create("P", "+quota.messagesPerSecond=1").code());
        sendCompressed(CompressionType.ZSTD, "INNER_NUM\001500", batch(0, 500));

        Answer second = sendCompressed(CompressionType.ZSTD, "INNER_NUM\001500", batch(500, 500));

        assertEquals(ResponseCode.SYSTEM_BUSY, second.code(), second.remark());
    }

    @Test
    void aTopicThatIsRestoredFromItsQueuesStaysPacked() throws IOException {
        send(0, "", batch(0, 3));
        broker.close();
        for (String name : List.of("topics.json", "topics.json.bak")) {
            Files.deleteIfExists(BrokerFixture.config(directory).configDir().resolve(name));
        }
        broker = new BrokerFixture(directory);

        assertEquals("true", send(0, "", batch(3, 3)).fields().get("packed"));
    }

    @Test
    void givesToolsThatCompareLogsTheRecordAsItIsStored() {
        send(0, "", batch(0, 3));
        var header =
                new ViewMessageRequestHeader(
                        "P", broker.pullStored("P", 0, 0).messages().get(0).physicalOffset());

        Answer stored = broker.call(RequestCode.VIEW_MESSAGE_BY_ID, header.asStored());

        assertArrayEquals(batch(0, 3), stored.messages().get(0).body());
    }

    private Answer create(String topic, String attributes) {
        return broker.call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, attributes, false));
    }

    private static byte[] body(int number) {
        return ("m" + number).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] batch(int first, int count) {
        return BatchEncoder.encode(
                IntStream.range(first, first + count)
                        .mapToObj(
                                n ->
                                        Message.of("P", body(n))
                                                .withProperties(
                                                        MessageProperties.builder()
                                                                .put("TAGS", "t" + n % 3)
                                                                .put("n", "" + n)
                                                                .put("DELAY", "1")
                                                                .put(
                                                                        "REAL_TOPIC",
                                                                        "A") // so the delay is over
                                                                .put("KEYS", "k" + n)
                                                                .build()))
                        .toList());
    }

    private Answer sendCompressed(CompressionType type, String properties, byte[] plain) {
        return send(
                SysFlag.withCompression(PackedBatch.FLAGS, type),
                properties,
                Compression.compress(type, plain, plain.length));
    }

    private Answer send(int sysFlag, String properties, byte[] batch) {
        var header =
                new SendMessageRequestHeader(
                        "PG",
                        "P",
                        "TBW102",
                        4,
                        0,
                        sysFlag,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        true,
                        "brk-a");
        return BrokerFixture.get(broker.sendAsync(header, properties, batch));
    }

    private Answer pull(long offset, int messages, int sysFlag, String type, String expression) {
        return broker.call(
                RequestCode.PULL_MESSAGE,
                new PullMessageRequestHeader(
                        "CG",
                        "P",
                        0,
                        offset,
                        messages,
                        sysFlag,
                        0,
                        0,
                        expression,
                        0,
                        type,
                        Integer.MAX_VALUE,
                        -1,
                        ""));
    }

    /** Checks that each message has the offset that its body names. */
    private static List<Integer> numbers(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        answer.messages()
                .forEach(
                        message ->
                                assertArrayEquals(
                                        body((int) message.queueOffset()), message.body()));
        return answer.messages().stream().map(message -> (int) message.queueOffset()).toList();
    }
}
