package io.apogeemq.broker.storage;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.lite.LiteClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic whose retention is shorter than that of its broker. */
@Live
class TopicRetentionTest {
    private static final String LIGHT = "%LMQ%a";

    @TempDir Path directory;
    private BrokerFixture broker;
    private MessageExt oldest;

    /** Five messages that are three hours old, and two new ones. */
    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, "cleanResourceInterval=100");
        broker.createTopic("T", 1, 6);
        broker.createTopic("Other", 1, 6);
        broker.send("Other", 0);
        for (int i = 0; i < 7; i++) {
            broker.skip(Duration.ofHours(i == 5 ? 3 : 0));
            broker.send("T", 0, "KEYS\1key" + i + "\2INNER_MULTI_DISPATCH\1" + LIGHT);
        }
        broker.awaitVisible("T", 0, 7);
        broker.awaitVisible(LIGHT, 0, 7);
        oldest = broker.pull("T", 0, 0).messages().get(0);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void oldMessagesCanNoLongerBeReadOrFound() {
        assertEquals(ResponseCode.SUCCESS, update("T", "+retention=2h", true).code());
        awaitMin(5);
        broker.restart();

        Answer pulled = broker.pull("T", 0, 0);
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, pulled.code());
        assertEquals(5, pulled.number("nextBeginOffset"));
        assertEquals(ResponseCode.QUERY_NOT_FOUND, byKey("key4").code());
        assertEquals(ResponseCode.SUCCESS, byKey("key5").code());
        var byId = new ViewMessageRequestHeader("T", oldest.physicalOffset());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                broker.call(RequestCode.VIEW_MESSAGE_BY_ID, byId).code());
        assertEquals(1, broker.pull("Other", 0, 0).messages().size());

        broker.skip(Duration.ofHours(3));
        awaitMin(7);
    }

    @Test
    void aLongerRetentionBringsBackWhatTheLogStillHas() {
        update("T", "+retention=2h", true);
        awaitMin(5);

        assertEquals(ResponseCode.SUCCESS, update("T", "+retention=4h", false).code());
        awaitMin(0);
        update("T", "+retention=2h", true);
        awaitMin(5);
        assertEquals(ResponseCode.SUCCESS, update("T", "-retention", false).code());
        awaitMin(0);
    }

    @Test
    void shorteningNeedsAConfirmationWhileMessagesAreUnconsumed() {
        assertRefused("5 unconsumed messages (no group reads it)", "T", "+retention=2h");
        commit("Fast", 7);
        commit("Slow", 2);
        assertRefused("3 unconsumed messages (3 of group 'Slow')", "T", "+retention=2h");
        assertEquals(ResponseCode.SUCCESS, update("T", "+retention=4h", false).code());
        assertRefused("--dropUnconsumed", "T", "+retention=2h");
        assertEquals(0, min());

        commit("Slow", 5);

        assertEquals(ResponseCode.SUCCESS, update("T", "+retention=2h", false).code());
        awaitMin(5);
    }

    @Test
    void lightQueuesFollowTheirParent() {
        commit("Fast", 7);
        var ofDevice = Map.of("topic", LIGHT, "consumerGroup", "%LMQ%lamp", "commitOffset", "1");
        assertEquals(
                ResponseCode.SUCCESS, ask(RequestCode.UPDATE_CONSUMER_OFFSET, ofDevice).code());
        assertRefused("4 unconsumed messages (4 of group '%LMQ%lamp')", "T", "+retention=2h");

        update("T", "+retention=2h", true);
        awaitMin(5);
        broker.restart();

        Answer pulled = broker.pull(LIGHT, 0, 0);
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, pulled.code());
        assertEquals(5, pulled.number("nextBeginOffset"));
        assertEquals(2, broker.pull(LIGHT, 0, 5).messages().size());
        update("T", "-retention", false);
        awaitMin(0);
        assertEquals(7, broker.pull(LIGHT, 0, 0).messages().size());
    }

    @Test
    void theBacklogOfALiteGroupCountsAlsoBeforeItsFirstSubscription() {
        broker.call(LiteClient.createTopic("Chats", ""));
        broker.call(LiteClient.bindGroup("L", "Chats"));
        broker.send("Chats", 0, PropertyKeys.LITE_TOPIC + "\1x");
        broker.awaitVisible("%LMQ%$Chats$x", 0, 1);
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Map.of("topic", "Chats", "consumerGroup", "Fast", "commitOffset", "1"));
        broker.skip(Duration.ofHours(3));

        assertRefused("1 unconsumed messages (1 of group 'L')", "Chats", "+retention=2h");

        broker.call(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                new ResetOffsetRequestHeader("%LMQ%$Chats$x", "L", -1, -1, -1, true));
        assertEquals(ResponseCode.SUCCESS, update("Chats", "+retention=2h", false).code());
    }

    @Test
    void keepsWhatACopyJobHasYetToCopy() {
        hold(List.of(new CopyRange(0, 3, 7)));

        update("T", "+retention=2h", true);

        awaitMin(3);
        hold(List.of());
        awaitMin(5);
    }

    @Test
    void refusesWhatItCannotKeep() {
        assertRefused("has no archive", "T", "+retention=73h");
        assertRefused("expected a duration", "T", "+retention=2");
        assertRefused("expected a duration", "T", "+retention=0s");
        assertRefused("cannot be set on '%DLQ%G'", "%DLQ%G", "+retention=1h");
        assertRefused("cannot be set on '%RETRY%G'", "%RETRY%G", "+retention=1h");
    }

    @Test
    void reportsARetentionThatTheLogNoLongerCovers() {
        assertEquals(ResponseCode.SUCCESS, update("T", "+retention=3d", false).code());
        assertFalse(broker.status().toString().contains("no archive"));

        broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_BROKER_CONFIG,
                        CommandHeader.EMPTY,
                        "fileReservedTime=24".getBytes(StandardCharsets.UTF_8)));

        assertTrue(broker.status().toString().contains("the retention of the topics [T]"));
        assertEquals(ResponseCode.SUCCESS, update("T", "+message.type=FIFO", false).code());
    }

    @Test
    void aShorterRetentionOfTheBrokerNeedsAConfirmationToo() {
        commit("Slow", 2);
        ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Map.of("topic", "Other", "consumerGroup", "Slow", "commitOffset", "1"));

        Answer refused = keepForHours(2, false);
        assertTrue(
                refused.code() != ResponseCode.SUCCESS
                        && refused.remark().contains("3 of group 'Slow'"),
                refused::toString);
        assertEquals(ResponseCode.SUCCESS, keepForHours(4, false).code());
        assertEquals(ResponseCode.SUCCESS, keepForHours(2, true).code());
        commit("Slow", 5);
        assertEquals(ResponseCode.SUCCESS, keepForHours(1, false).code());
    }

    @Test
    void fewerQueuesNeedAConfirmationWhileMessagesAreUnconsumed() {
        broker.createTopic("Wide", 2, 6);
        broker.send("Wide", 1);
        broker.awaitVisible("Wide", 1, 1);

        assertRefused("hide 1 unconsumed messages (no group reads it)", "Wide", "");
        assertEquals(ResponseCode.SUCCESS, update("Wide", "", true).code());
    }

    @Test
    void aShorterLifeOfLiteTopicsNeedsAConfirmationWhileTheyAreUnconsumed() {
        broker.call(LiteClient.createTopic("Chats", ""));
        broker.call(LiteClient.bindGroup("L", "Chats"));
        broker.send("Chats", 0, PropertyKeys.LITE_TOPIC + "\1x");
        broker.awaitVisible("%LMQ%$Chats$x", 0, 1);
        broker.skip(Duration.ofHours(3));

        assertRefused("(1 of group 'L')", "Chats", "+lite.topic.expiration=60");
        assertRefused("(1 of group 'L')", "Chats", "+message.type=NORMAL");
        assertEquals(
                ResponseCode.SUCCESS, update("Chats", "+lite.topic.expiration=600", false).code());
    }

    private Answer keepForHours(int hours, boolean drops) {
        return broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_BROKER_CONFIG,
                        out -> out.put("dropUnconsumed", Boolean.toString(drops)),
                        ("fileReservedTime=" + hours).getBytes(StandardCharsets.UTF_8)));
    }

    private void assertRefused(String remark, String topic, String attributes) {
        Answer answer = update(topic, attributes, false);
        assertTrue(
                answer.code() != ResponseCode.SUCCESS && answer.remark().contains(remark),
                answer::toString);
    }

    private Answer update(String topic, String attributes, boolean force) {
        return broker.call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, attributes, force));
    }

    private void hold(List<CopyRange> ranges) {
        byte[] hold = new CopyHold("job", "brk-b", "brk-a", "T", ranges, true).toJson();
        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.HOLD_FOR_COPY, CommandHeader.EMPTY, hold));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private void commit(String group, long offset) {
        var fields = Map.of("consumerGroup", group, "commitOffset", "" + offset);
        assertEquals(ResponseCode.SUCCESS, ask(RequestCode.UPDATE_CONSUMER_OFFSET, fields).code());
    }

    private Answer byKey(String key) {
        return ask(
                RequestCode.QUERY_MESSAGE,
                Map.of(
                        "key",
                        key,
                        "maxNum",
                        "9",
                        "beginTimestamp",
                        "0",
                        "endTimestamp",
                        "" + Long.MAX_VALUE));
    }

    private long min() {
        return ask(RequestCode.GET_MIN_OFFSET, Map.of()).number("offset");
    }

    private void awaitMin(long offset) {
        await().atMost(Duration.ofSeconds(30)).until(() -> min() == offset);
    }

    private Answer ask(int code, Map<String, String> fields) {
        return broker.call(
                code,
                out -> {
                    if (!fields.containsKey("topic")) {
                        out.put("topic", "T");
                    }
                    out.put("queueId", 0);
                    fields.forEach(out::put);
                });
    }
}
