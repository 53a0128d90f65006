package io.apogeemq.broker.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages that consumers send back, on a running broker whose delays are short. */
@Live
class SendBackTest {
    private static final int SEND_BACK = RequestCode.CONSUMER_SEND_MSG_BACK;

    @TempDir static Path directory;
    private static BrokerFixture broker;

    @BeforeAll
    static void start() {
        broker = new BrokerFixture(directory, "messageDelayLevel=0s 0s 0s 1s");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void comesBackThroughTheRetryTopicUntilItIsADeadLetter() {
        broker.createTopic("Orders", 1, 6);
        Answer sent = broker.send("Orders", 0, "KEYS\1k1\2UNIQ_KEY\1U1\2", bytes("failing"));
        MessageExt message = broker.pullStored("Orders", 0, 0).messages().get(0);

        for (int attempt = 1; attempt <= 2; attempt++) {
            Answer answer = broker.call(SEND_BACK, back("Workers", message, "U1", 0, 2));

            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            message = broker.pullStored("%RETRY%Workers", 0, attempt - 1).messages().get(0);
            assertEquals(attempt, message.reconsumeTimes());
            assertEquals("failing", new String(message.body(), StandardCharsets.UTF_8));
            assertEquals("Orders", property(message, PropertyKeys.RETRY_TOPIC));
            assertEquals(
                    sent.fields().get("msgId"), property(message, PropertyKeys.ORIGIN_MESSAGE_ID));
        }
        broker.call(SEND_BACK, back("Workers", message, "U1", 0, 2));

        MessageExt dead = broker.pullStored("%DLQ%Workers", 0, 0).messages().get(0);
        assertEquals("failing", new String(dead.body(), StandardCharsets.UTF_8));
        assertEquals("Orders", property(dead, PropertyKeys.DLQ_ORIGIN_TOPIC));
        assertEquals(
                sent.fields().get("msgId"), property(dead, PropertyKeys.DLQ_ORIGIN_MESSAGE_ID));
        assertEquals("k1", property(dead, PropertyKeys.KEYS));
    }

    @Test
    void aNegativeLevelMakesADeadLetterAtOnce() {
        broker.createTopic("Bad", 1, 6);
        broker.send("Bad", 0);
        MessageExt message = broker.pullStored("Bad", 0, 0).messages().get(0);

        broker.call(SEND_BACK, back("Impatient", message, "", -1, 16));

        assertEquals(1, broker.pullStored("%DLQ%Impatient", 0, 0).messages().size());
    }

    @Test
    void followsTheRetryPolicyOfTheGroup() {
        assertComesAfter1100Millis("Patient", new GroupRetryPolicy.Exponential(1100, 60_000, 2));
    }

    @Test
    void firstRetryWaitsForTheFirstDelayOfAList() {
        assertComesAfter1100Millis(
                "Listed", new GroupRetryPolicy.Customized(List.of(1100L, 1L, 1L)));
    }

    @Test
    void rocketMqsOwnListMeansTheDelayLevels() {
        SubscriptionGroupConfig group =
                SubscriptionGroupConfig.builder("Migrated")
                        .groupRetryPolicy(
                                new GroupRetryPolicy.Customized(GroupRetryPolicy.USUAL_MILLIS))
                        .build();

        assertTrue(new RetryRules(18, null, null).delayMillis(group, 0, 0).isEmpty());
    }

    private void assertComesAfter1100Millis(String name, GroupRetryPolicy policy) {
        SubscriptionGroupConfig group =
                SubscriptionGroupConfig.builder(name).groupRetryPolicy(policy).build();
        broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        CommandHeader.EMPTY,
                        SubscriptionGroupConfigJson.toJson(group)));
        broker.createTopic(name, 1, 6);
        broker.send(name, 0);
        MessageExt message = broker.pullStored(name, 0, 0).messages().get(0);
        long sentBack = System.currentTimeMillis();

        broker.call(SEND_BACK, back(name, message, "", 0, 16));

        MessageExt again = broker.pullStored("%RETRY%" + name, 0, 0).messages().get(0);
        assertEquals(1, again.reconsumeTimes());
        assertTrue(again.storeTimestamp() - sentBack >= 1100, "came too early");
    }

    @Test
    void refusesAnotherMessageThanTheConsumerMeans() {
        broker.createTopic("Mine", 1, 6);
        broker.send("Mine", 0, "UNIQ_KEY\1U2\2");
        MessageExt message = broker.pullStored("Mine", 0, 0).messages().get(0);

        Answer wrongId = broker.call(SEND_BACK, back("Honest", message, "U3", 0, 16));
        Answer nothingThere =
                broker.call(
                        SEND_BACK,
                        new ConsumerSendMsgBackRequestHeader(
                                message.physicalOffset() + 1, "Honest", 0, "", "", false, 16));
        Answer delayed = broker.send("Mine", 0, "DELAY\0014\2");
        String internal = delayed.fields().get("msgId");
        Answer foreign =
                broker.call(
                        SEND_BACK,
                        new ConsumerSendMsgBackRequestHeader(
                                MessageId.parse(internal).physicalOffset(),
                                "Honest",
                                0,
                                internal,
                                "",
                                false,
                                16));

        assertEquals(ResponseCode.SYSTEM_ERROR, wrongId.code());
        assertTrue(wrongId.remark().contains("is not 'U3', but another"), wrongId.remark());
        assertEquals(ResponseCode.SYSTEM_ERROR, nothingThere.code());
        assertTrue(nothingThere.remark().contains("no message there"), nothingThere.remark());
        assertEquals(ResponseCode.SYSTEM_ERROR, foreign.code());
        assertTrue(foreign.remark().contains("does not consume"), foreign.remark());
    }

    /** Clients send the message themselves if it can't be sent back. */
    @ParameterizedTest
    @CsvSource({
        "Concurrent, 16, %RETRY%",
        "Concurrent, 17, %DLQ%",
        "Orderly,    15, %RETRY%",
        "Orderly,    16, %DLQ%"
    })
    void countsTheAttemptsOfMessagesSentToTheRetryTopic(String kind, int times, String prefix) {
        String group = kind + times;
        String topic = "For" + group;
        broker.createTopic(topic, 1, 6);
        if (kind.equals("Orderly")) {
            var lock =
                    new LockBatchRequestBody(
                            group, "client", List.of(new MessageQueue(topic, "brk-a", 0)), false);
            broker.call(
                    RemotingCommand.request(
                            RequestCode.LOCK_BATCH_MQ, CommandHeader.EMPTY, lock.toJson()));
        }
        SendMessageRequestHeader usual = BrokerFixture.sendHeader("%RETRY%" + group, 0);
        var header =
                new SendMessageRequestHeader(
                        group, usual.topic(), "TBW102", 4, 0, 0, 1, 0, times, false, 16, false, "");

        Answer answer =
                BrokerFixture.get(
                        broker.sendAsync(
                                header, "RETRY_TOPIC\1" + topic + "\2DELAY\1" + "3\2", bytes("x")));

        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        assertEquals(1, broker.pullStored(prefix + group, 0, 0).messages().size());
    }

    private static ConsumerSendMsgBackRequestHeader back(
            String group, MessageExt message, String id, int level, int limit) {
        String named = id.isEmpty() ? offsetId(message) : id;
        return new ConsumerSendMsgBackRequestHeader(
                message.physicalOffset(), group, level, named, message.topic(), false, limit);
    }

    private static String offsetId(MessageExt message) {
        return new MessageId(
                        message.storeHost().getAddress(),
                        message.storeHost().getPort(),
                        message.physicalOffset())
                .text();
    }

    private static String property(MessageExt message, String name) {
        return message.properties().getOr(name, "");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
