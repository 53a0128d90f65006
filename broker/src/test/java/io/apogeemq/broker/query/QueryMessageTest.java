package io.apogeemq.broker.query;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.RecordedFrames;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers to QUERY_MESSAGE. */
@Live
class QueryMessageTest {
    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void findsMessagesByKeyAfterARestartToo() {
        send("ID1", "order-1 line-7", "one");
        send("ID2", "order-1", "two");
        send("ID3", "order-2", "three");
        awaitFound("order-2");

        assertEquals(List.of("one", "two"), bodies(query("order-1", 32, false)));
        broker.restart();

        Answer answer = query("order-1", 32, false);
        assertEquals(ResponseCode.SUCCESS, answer.code());
        assertEquals(List.of("one", "two"), bodies(answer));
        assertEquals(List.of("one"), bodies(query("line-7", 32, false)));
    }

    @Test
    void findsOneMessageByItsUniqueKey() {
        send("ID1", "ID2", "one");
        send("ID2", "k", "two");
        awaitFound("k");

        assertEquals(List.of("two"), bodies(query("ID2", 0, true)));
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(
            strings = {"DELAY\00117", "TIMER_DELAY_SEC\0013600", "TIMER_DELAY_MS\001250000000"})
    void findsADelayedMessageOnceWhileItWaitsAndAfterwards(String delay) {
        send("ID1", "k", "plain");
        send("ID2", "k\2" + delay, "delayed");

        assertEquals(List.of("plain", "delayed"), bodies(query("k", 32, false)));
        assertEquals(List.of("delayed"), bodies(query("k", 1, false)));
        MessageExt waiting = query("ID2", 1, true).messages().get(0);
        assertEquals("T", waiting.topic());
        assertEquals(0, waiting.queueId());
        assertEquals(1, waiting.queueOffset(), "no group has passed it");

        broker.restartAfter(Duration.ofHours(70));
        broker.awaitVisible("T", 0, 2);
        assertEquals(List.of("delayed"), bodies(query("ID2", 1, true)));
    }

    @Test
    void findsNothingThatWillNotComeToTheTopic() {
        String timer = "KEYS\1k\2TIMER_DELAY_SEC\0013600\2UNIQ_KEY\1";
        broker.send("T", 0, timer + "ofDeletedTopic");
        broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", "T"));
        broker.createTopic("T", 1, 6);
        broker.createTopic("Other", 1, 6);
        broker.send("Other", 0, timer + "ofOtherTopic");
        send("half", "k\2TRAN_MSG\1true\2PGROUP\1PG", "half");
        String handle = broker.send("T", 0, timer + "recalled").fields().get("recallHandle");
        broker.call(RequestCode.RECALL_MESSAGE, new RecallMessageRequestHeader("PG", "T", handle));
        send("waits", "k\2DELAY\00118", "waits");

        assertEquals(List.of("waits"), bodies(query("k", 32, false)));
        assertEquals(List.of(), bodies(query("recalled", 32, false)));
        assertEquals(List.of(), bodies(query("recalled", 32, true)));
    }

    /** The clients of 4.9 begin their search at the time in the id. */
    @ParameterizedTest
    @ValueSource(ints = {1, 8 * 60, 20 * 24 * 60, -60})
    void findsAnIdWhateverTheClockOfItsSenderSaid(int minutesAhead) {
        long begin = System.currentTimeMillis() + Duration.ofMinutes(minutesAhead).toMillis();
        send("plain", "k", "plain");
        send("delayed", "k\2DELAY\00118", "delayed");

        for (String id : List.of("plain", "delayed")) {
            var open = new QueryMessageRequestHeader("T", id, 32, begin, Long.MAX_VALUE, true, "");
            var range = new QueryMessageRequestHeader("T", id, 32, begin, begin + 1, true, "");
            assertEquals(List.of(id), bodies(broker.call(RequestCode.QUERY_MESSAGE, open)));
            assertEquals(List.of(), bodies(broker.call(RequestCode.QUERY_MESSAGE, range)));
        }
    }

    @Test
    void answersWithTheNewest64AtMost() {
        for (int i = 0; i < 70; i++) {
            send("ID" + i, "k", "m" + i);
        }
        awaitFound("ID69");

        List<String> newest = IntStream.range(6, 70).mapToObj(i -> "m" + i).toList();
        assertEquals(newest, bodies(query("k", Integer.MAX_VALUE, false)));
        assertEquals(newest.subList(62, 64), bodies(query("k", 2, false)));
    }

    @Test
    void reportsNoMatchAndTheProgressOfTheIndex() {
        send("ID1", "k", "one");
        awaitFound("k");

        Answer none = query("other", 32, false);

        assertEquals(ResponseCode.QUERY_NOT_FOUND, none.code());
        assertEquals(
                query("k", 32, false).messages().get(0).physicalOffset(),
                none.number("indexLastUpdatePhyoffset"));
        assertTrue(none.number("indexLastUpdateTimestamp") > 0);
        assertTrue(none.remark().contains("'other'"), none.remark());
    }

    @Test
    void answersARecordedQueryWithTheFieldsThePeerHas() {
        Answer answer = broker.call(RecordedFrames.request("020-j540-query-by-key"));

        Set<String> peers = Set.of("indexLastUpdatePhyoffset", "indexLastUpdateTimestamp");
        assertEquals(peers, answer.fields().keySet());
        assertEquals(ResponseCode.QUERY_NOT_FOUND, answer.code());
    }

    @Test
    void rejectsInvalidQueries() {
        assertEquals(ResponseCode.INVALID_PARAMETER, query("k", 0, false).code());
        assertEquals(ResponseCode.INVALID_PARAMETER, query("k", -1, false).code());
        assertEquals(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                broker.call(
                                RequestCode.QUERY_MESSAGE,
                                new QueryMessageRequestHeader(
                                        "T", "TagA", 1, 0, Long.MAX_VALUE, false, "T"))
                        .code());
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                broker.call(RequestCode.QUERY_MESSAGE, CommandHeader.EMPTY).code());
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"DELAY\00117", "TIMER_DELAY_SEC\0013600", "TRAN_MSG\1true\2PGROUP\1PG"})
    void apachesToolsSeeAWaitingMessageInItsOwnQueue(String waits) throws IOException {
        broker.send("T", 0);
        long offset =
                MessageId.parse(broker.send("T", 0, waits).fields().get("msgId")).physicalOffset();
        broker.awaitVisible("T", 0, 1);

        MessageExt shown = viewAsRelease49(offset);

        assertEquals("T 0 1", shown.topic() + " " + shown.queueId() + " " + shown.queueOffset());
    }

    /** Apache's tools call it consumed only if its queue offset is below that of the group. */
    @Test
    void aDeliveredMessageOpenedByTheIdOfItsSendHasItsPlaceInTheQueue() throws IOException {
        Answer sent = broker.send("T", 0, "DELAY\u00011\u0002UNIQ_KEY\u0001ID1\u0002");
        broker.awaitVisible("T", 0, 1);
        awaitFound("ID1");
        send("ID2", "later", "two");
        awaitFound("later");

        MessageExt shown =
                viewAsRelease49(MessageId.parse(sent.fields().get("msgId")).physicalOffset());

        assertEquals("T", shown.topic());
        assertEquals(0, shown.queueOffset());
    }

    private MessageExt viewAsRelease49(long offset) throws IOException {
        byte[] header =
                "{\"code\":33,\"version\":407,\"opaque\":1,\"extFields\":{\"offset\":\"%d\"}}"
                        .formatted(offset)
                        .getBytes(StandardCharsets.UTF_8);
        try (var socket = new Socket()) {
            socket.connect(HostAndPort.socketOf(broker.address()));
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(8 + header.length)
                                    .putInt(4 + header.length)
                                    .putInt(header.length)
                                    .put(header)
                                    .array());
            var in = new DataInputStream(socket.getInputStream());
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            return RecordDecoder.decode(frame.position(4 + (frame.getInt(0) & 0xFFFFFF)).slice());
        }
    }

    @Test
    void saysThatThereIsNoIndex() {
        broker.close();
        broker = new BrokerFixture(directory, "messageIndexEnable=false");

        Answer answer = query("k", 1, false);

        assertEquals(ResponseCode.QUERY_NOT_FOUND, answer.code());
        assertTrue(answer.remark().contains("messageIndexEnable"), answer.remark());
    }

    private void send(String uniqueKey, String keys, String body) {
        String properties = "KEYS\u0001" + keys + "\u0002UNIQ_KEY\u0001" + uniqueKey + "\u0002";
        assertEquals(
                ResponseCode.SUCCESS,
                broker.send("T", 0, properties, body.getBytes(StandardCharsets.UTF_8)).code());
    }

    private void awaitFound(String key) {
        await().until(() -> query(key, 1, false).code() == ResponseCode.SUCCESS);
    }

    private Answer query(String key, int most, boolean unique) {
        return broker.call(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageRequestHeader("T", key, most, 0, Long.MAX_VALUE, unique, ""));
    }

    private static List<String> bodies(Answer answer) {
        return answer.messages().stream()
                .map(MessageExt::body)
                .map(body -> new String(body, StandardCharsets.UTF_8))
                .toList();
    }
}
