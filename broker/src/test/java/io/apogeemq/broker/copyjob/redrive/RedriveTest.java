package io.apogeemq.broker.copyjob.redrive;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters that an administrator sends again, on a running broker. */
@Live
class RedriveTest {
    private static final int FAST = 100_000;

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, "messageDelayLevel=0s 0s 0s 1s");
        broker.createTopic("Orders", 1, 6);
        broker.createTopic("Repaired", 2, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void sendsADeadLetterToItsGroupAsIfItHadNeverFailed() {
        makeDeadLetters("Workers", 1);
        sendBack("Workers", message("Orders", 0), 1); // creates the retry topic
        broker.awaitVisible("%RETRY%Workers", 0, 1);

        RedriveStatus ended = redrive("Workers", DeadLetterFilter.ALL, "%RETRY%Workers");

        assertEquals(1, ended.sent());
        MessageExt again = broker.pullStored("%RETRY%Workers", 0, 1).messages().get(0);
        assertEquals("m0", text(again));
        assertEquals(0, again.reconsumeTimes());
        assertEquals("Orders", property(again, PropertyKeys.RETRY_TOPIC));
        assertEquals("%DLQ%Workers", property(again, PropertyKeys.REDRIVEN_FROM));
        assertEquals(
                message("%DLQ%Workers", 0).offsetMsgId(),
                property(again, PropertyKeys.REDRIVEN_MESSAGE_ID));
        assertEquals("U0", property(again, PropertyKeys.UNIQUE_KEY));
        assertEquals("k0", property(again, PropertyKeys.KEYS));
        assertEquals("blue", property(again, "color"));
        assertFalse(again.properties().has(PropertyKeys.DLQ_ORIGIN_TOPIC));
        assertFalse(again.properties().has(PropertyKeys.ORIGIN_MESSAGE_ID));
    }

    @Test
    void sendsToTheTopicThatTheMessageCameFrom() {
        makeDeadLetters("Workers", 2);

        RedriveStatus ended = redrive("Workers", DeadLetterFilter.ALL, "");

        assertEquals(2, ended.sent());
        assertEquals(List.of("m0", "m1"), texts("Orders", 0, 2, 4));
        assertFalse(message("Orders", 2).properties().has(PropertyKeys.RETRY_TOPIC));
    }

    @Test
    void staysInTheNamespaceOfTheGroup() {
        broker.createTopic("%DLQ%ns%Workers", 1, 6);
        // As an orderly consumer gives up on it.
        broker.send("%DLQ%ns%Workers", 0, "RETRY_TOPIC\1Orders\2", bytes("m0"));
        broker.awaitVisible("%DLQ%ns%Workers", 0, 1);

        assertEquals(0, redrive("ns%Workers", DeadLetterFilter.ALL, "").sent());
        broker.createTopic("ns%Orders", 1, 6);
        // Its sender may have had a right on Orders alone.
        assertEquals(0, redrive("ns%Workers", DeadLetterFilter.ALL, "").sent());
        commit("ns%Workers", "ns%Orders", 0);
        assertEquals(1, redrive("ns%Workers", DeadLetterFilter.ALL, "").sent());

        assertEquals(List.of("m0"), texts("ns%Orders", 0, 0, 1));
    }

    /** With the short name, it would pass for a POP retry of {@code Orders}, which the group's user may not read. */
    @Test
    void namesTheOriginWithItsNamespaceInTheRetryTopic() {
        String retries = "%RETRY%ns%Workers_Orders";
        broker.createTopic(retries, 1, 6);
        broker.createTopic("%DLQ%ns%Workers_Orders", 1, 6);
        broker.send("%DLQ%ns%Workers_Orders", 0, "RETRY_TOPIC\1Orders\2", bytes("m0"));
        broker.awaitVisible("%DLQ%ns%Workers_Orders", 0, 1);

        assertEquals(1, redrive("ns%Workers_Orders", DeadLetterFilter.ALL, retries).sent());

        broker.awaitVisible(retries, 0, 1);
        assertEquals("ns%Orders", property(message(retries, 0), PropertyKeys.RETRY_TOPIC));
    }

    @Test
    void aGroupWithAPercentSignMayConsumeOutsideANamespace() {
        makeDeadLetters("half%Workers", 1);
        commit("half%Workers", "Orders", 1);

        assertEquals(1, redrive("half%Workers", DeadLetterFilter.ALL, "").sent());

        assertEquals(List.of("m0"), texts("Orders", 0, 1, 2));
    }

    private void commit(String group, String topic, long offset) {
        CommandHeader commit =
                out -> {
                    out.put("consumerGroup", group);
                    out.put("topic", topic);
                    out.put("queueId", "0");
                    out.put("commitOffset", Long.toString(offset));
                };
        assertEquals(
                ResponseCode.SUCCESS,
                broker.call(RequestCode.UPDATE_CONSUMER_OFFSET, commit).code());
    }

    @Test
    void sendsOnlyWhatIsSelected() {
        makeDeadLetters("Workers", 10);
        MessageExt fifth = message("%DLQ%Workers", 5);
        long time = fifth.storeTimestamp();

        RedriveStatus byId = redrive("Workers", filter(Set.of("U3"), "", ""), "Repaired");
        RedriveStatus byOffsetId =
                redrive("Workers", filter(Set.of(fifth.offsetMsgId()), "", ""), "Repaired");
        RedriveStatus byKey = redrive("Workers", filter(Set.of(), "k7", "Orders"), "Repaired");
        RedriveStatus none = redrive("Workers", filter(Set.of(), "", "Others"), "Repaired");
        RedriveStatus late =
                redrive(
                        "Workers",
                        new DeadLetterFilter(Set.of("U5"), "", "", time + 1, Long.MAX_VALUE),
                        "Repaired");

        assertEquals(
                List.of(1L, 1L, 1L, 0L, 0L),
                List.of(byId.sent(), byOffsetId.sent(), byKey.sent(), none.sent(), late.sent()));
        assertEquals(List.of("m3", "m5", "m7"), texts("Repaired", 1, 0, 3));
    }

    @Test
    void aDryRunCountsAndSendsNothing() {
        makeDeadLetters("Workers", 3);

        RedriveStatus counted =
                ended(
                        start(
                                new RedriveOrder(
                                        "Workers", DeadLetterFilter.ALL, "Repaired", 1, true)));

        assertEquals(3, counted.sent());
        assertTrue(counted.complete());
        assertEquals(0, broker.maxOffset("Repaired", 0));
        assertEquals(0, broker.maxOffset("Repaired", 1));
    }

    @Test
    void goesOnAfterARestartWithoutSendingAnythingTwice() {
        int messages = 60;
        makeDeadLetters("Workers", messages);
        broker.createTopic("Single", 1, 6);
        start(new RedriveOrder("Workers", DeadLetterFilter.ALL, "Single", 20, false));

        for (int sent : new int[] {5, 25}) {
            await().until(() -> broker.maxOffset("Single", 0) >= sent);
            broker.restart();
            assertTrue(broker.maxOffset("Single", 0) < messages, "the redrive was too fast");
        }
        RedriveStatus ended = ended(latest("Workers"));

        assertTrue(ended.complete());
        assertEquals(messages, ended.sent());
        broker.awaitVisible("Single", 0, messages);
        assertEquals(
                IntStream.range(0, messages).mapToObj(i -> "m" + i).toList(),
                texts("Single", 0, 0, messages));
        broker.restart();
        assertEquals(ended, latest("Workers"));
        assertEquals(messages, broker.maxOffset("Single", 0));
    }

    @Test
    void sendsTheSameDeadLettersAgainIfAskedAgain() {
        makeDeadLetters("Workers", 1);

        redrive("Workers", DeadLetterFilter.ALL, "Repaired");
        broker.restart();
        redrive("Workers", DeadLetterFilter.ALL, "Repaired");

        broker.awaitVisible("Repaired", 0, 2);
    }

    @Test
    void stopsWhenAsked() {
        makeDeadLetters("Workers", 20);
        RedriveOrder slow = new RedriveOrder("Workers", DeadLetterFilter.ALL, "Repaired", 1, false);
        start(slow);

        Answer second = request(RedriveRequestHeader.START, "Workers", slow.toJson());
        request(RedriveRequestHeader.STOP, "Workers", null);
        RedriveStatus stopped = ended(latest("Workers"));

        assertEquals(ResponseCode.SYSTEM_BUSY, second.code());
        assertTrue(second.remark().contains("of group 'Workers' is running"), second.remark());
        assertFalse(stopped.complete());
        assertTrue(stopped.sent() < 20);
    }

    @Test
    void refusesWhatCanNotWork() {
        makeDeadLetters("Workers", 1);

        assertRefused("Nobody", "Repaired", 1, "group 'Nobody' has no dead letters");
        assertRefused("Workers", "Missing", 1, "topic 'Missing' does not exist");
        assertRefused("Workers", TopicName.SCHEDULE, 1, "is internal");
        assertRefused("Workers", "%DLQ%Workers", 1, "is internal");
        assertRefused("Workers", "%RETRY%Workers", 1, "start a consumer");
        assertRefused("Workers", "Repaired", 0, "messagesPerSecond '0' must be");
        assertEquals(ResponseCode.INVALID_PARAMETER, request("jump", "Workers", null).code());
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                request(RedriveRequestHeader.START, "Workers", bytes("{\"group\":")).code());
    }

    private void assertRefused(String group, String target, int rate, String reason) {
        Answer answer =
                request(
                        RedriveRequestHeader.START,
                        group,
                        new RedriveOrder(group, DeadLetterFilter.ALL, target, rate, false)
                                .toJson());

        assertFalse(answer.code() == ResponseCode.SUCCESS);
        assertTrue(answer.remark().contains(reason), answer.remark());
    }

    /** Messages m0, m1 ... of the topic Orders that the group gave up. */
    private void makeDeadLetters(String group, int count) {
        for (int i = 0; i < count; i++) {
            broker.send(
                    "Orders",
                    0,
                    "KEYS\1k" + i + "\2UNIQ_KEY\1U" + i + "\2color\1blue\2",
                    bytes("m" + i));
        }
        for (int i = 0; i < count; i++) {
            sendBack(group, message("Orders", i), -1);
        }
        broker.awaitVisible("%DLQ%" + group, 0, count);
    }

    private void sendBack(String group, MessageExt message, int level) {
        Answer answer =
                broker.call(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMsgBackRequestHeader(
                                message.physicalOffset(), group, level, "", "", false, 16));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private MessageExt message(String topic, long offset) {
        return broker.pullStored(topic, 0, offset).messages().get(0);
    }

    private List<String> texts(String topic, int queueId, long from, long to) {
        List<String> texts = new ArrayList<>();
        broker.awaitVisible(topic, queueId, to);
        while (from + texts.size() < to) {
            broker.pull(topic, queueId, from + texts.size())
                    .messages()
                    .forEach(message -> texts.add(text(message)));
        }
        return texts;
    }

    private static DeadLetterFilter filter(Set<String> ids, String key, String originTopic) {
        return new DeadLetterFilter(ids, key, originTopic, 0, Long.MAX_VALUE);
    }

    private RedriveStatus redrive(String group, DeadLetterFilter filter, String target) {
        return ended(start(new RedriveOrder(group, filter, target, FAST, false)));
    }

    private RedriveStatus start(RedriveOrder order) {
        Answer answer = request(RedriveRequestHeader.START, order.group(), order.toJson());
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return WireJson.read(answer.body(), RedriveList.class).redrives().get(0);
    }

    private RedriveStatus ended(RedriveStatus started) {
        return await().atMost(30, TimeUnit.SECONDS)
                .until(
                        () -> latest(started.order().group()),
                        status -> status.id() == started.id() && !status.isRunning());
    }

    private RedriveStatus latest(String group) {
        Answer answer = request(RedriveRequestHeader.STATUS, group, null);
        List<RedriveStatus> all = WireJson.read(answer.body(), RedriveList.class).redrives();
        return all.get(all.size() - 1);
    }

    private Answer request(String action, String group, byte[] body) {
        RedriveRequestHeader header = new RedriveRequestHeader(action, group);
        return broker.call(
                body == null
                        ? RemotingCommand.request(RequestCode.REDRIVE_DEAD_LETTERS, header)
                        : RemotingCommand.request(RequestCode.REDRIVE_DEAD_LETTERS, header, body));
    }

    private static String text(MessageExt message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    private static String property(MessageExt message, String name) {
        return message.properties().getOr(name, "");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
