package io.apogeemq.broker.pop;

import static io.apogeemq.broker.BrokerFixture.get;
import static io.apogeemq.broker.pop.Popper.HOUR;
import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.remoting.code.ResponseCode.RECEIPT_EXPIRED;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.metrics.Samples;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What administrators see of a group that pops, and do to it. Each test has a topic and a group of its own. */
@Live
class PopOperationsTest extends WithOneBroker {
    @Test
    void lagCountsLeasesAndRetriesButNotWhatIsAcknowledgedBehindThem() {
        Popper group = Popper.of(broker, "Lag", 1);
        group.send(0, "flying", "acked", "put off", "failed", "returned", "new", "new");
        List<PoppedMessage> popped = group.pop("maxMsgNums", 5);
        group.ackAll(List.of(popped.get(1)));
        group.change(popped.get(2).receipt(), HOUR);
        group.fail(popped.get(3));
        group.giveBack(popped.get(4));
        broker.awaitVisible("%RETRY%LagGroup_Lag", 0, 1);
        awaitThat(
                () ->
                        lag(group, "Lag").lag().waitingRetries().orElseThrow() == 1
                                && lag(group, "Lag").lag().inFlight() == 1);

        TopicLag own = lag(group, "Lag");

        assertTrue(own.isPopping());
        assertEquals(3, own.lag().ready());
        assertEquals(0, own.queues().get(0).progress().consumerOffset());
        assertEquals(5, own.queues().get(0).progress().pullOffset());
        assertEquals(1, lag(group, "%RETRY%LagGroup_Lag").lag().ready());
    }

    /** Apache's cloneGroupOffset commits the offsets that it is shown. */
    @Test
    void aCloneByApachesToolBeginsAtTheFirstOpenMessage() {
        Popper group = Popper.of(broker, "Shown", 1);
        group.send(0, "done", "open", "acked", "new");
        List<PoppedMessage> popped = group.pop("maxMsgNums", 3);
        group.ackAll(List.of(popped.get(0), popped.get(2)));

        byte[] stats =
                group.admin(RequestCode.GET_CONSUME_STATS, "consumerGroup", group.group()).body();
        long shown =
                WireJson.read(stats, ConsumeStats.class)
                        .offsetTable()
                        .get(new MessageQueue("Shown", "brk-a", 0))
                        .consumerOffset();
        broker.call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader("ShownClone", "Shown", 0, shown));

        assertEquals(2, shown, "its tools count two messages of lag");
        assertEquals(
                List.of("open", "acked", "new"),
                bodies(new Popper(broker, "ShownClone", "Shown").pop()));
    }

    private static TopicLag lag(Popper group, String topic) {
        return WireJson.read(
                        group.admin(RequestCode.GET_LAG, "group", group.group()).body(),
                        LagReport.class)
                .topics()
                .stream()
                .filter(it -> it.topic().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aPausedGroupWaitsUntilItIsResumed() {
        Popper group = Popper.of(broker, "Paused", 1);
        group.send(0, "a");
        group.setGroup("'consumeEnable':true");
        group.admin(
                RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN,
                "group",
                group.group(),
                "topic",
                "Paused",
                "readable",
                false);
        assertTrue(broker.call(group.request()).remark().contains("paused"));
        var waiting = group.popWaiting();

        group.admin(
                RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN,
                "group",
                group.group(),
                "topic",
                "Paused",
                "readable",
                1); // as the C++ client writes a flag

        assertEquals(List.of("a"), bodies(get(waiting)));
    }

    @Test
    void aQuotaHoldsPopsBackUntilItIsLifted() {
        Popper group = Popper.of(broker, "Quota", 1);
        group.send(0, "x".repeat(100_000), "b", "c");
        group.setGroup("'attributes':{'+quota.bytesPerSecond':'100'}");
        assertEquals(1, group.pop().size());
        assertTrue(broker.call(group.request()).remark().contains("quota"));
        var waiting = group.popWaiting();

        group.setGroup("'attributes':{'-quota.bytesPerSecond':''}");

        assertEquals(List.of("b", "c"), bodies(get(waiting)));
    }

    @Test
    void atItsLimitOfLeasesAGroupWaitsForAcknowledgementsAndOthersGoOn() {
        Popper group = Popper.of(broker, "Limit", 1);
        group.send(0, "a", "b", "c");
        group.configure("maxPopLeasesPerGroup=2");
        try {
            List<PoppedMessage> popped = group.pop();
            assertEquals(List.of("a", "b"), bodies(popped));
            assertTrue(broker.call(group.request()).remark().contains("maxPopLeasesPerGroup"));
            assertNotEquals("0", broker.status().get("apogee.popsAtLimit"));
            assertEquals(2, new Popper(broker, "Another", "Limit").pop().size());
            var waiting = broker.callAsync(group.request("pollTime", 25_000));

            group.ackAll(List.of(popped.get(1)));

            assertEquals(List.of("c"), bodies(Popper.messages(get(waiting))));
        } finally {
            group.configure("maxPopLeasesPerGroup=100000");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aResetEndsTheLeasesAndWakesThePops(int target) {
        Popper group = Popper.of(broker, "Reset" + target, 1);
        group.send(0, "0", "1", "2");
        Receipt old = group.pop().get(2).receipt();
        var waiting = group.popWaiting();
        broker.skip(Duration.ofSeconds(1));

        group.admin(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                "group",
                group.group(),
                "topic",
                group.topic(),
                "queueId",
                0,
                "offset",
                target,
                "isForce",
                true);
        if (target == 3) {
            group.send(0, "3");
        }

        List<PoppedMessage> again = get(waiting);
        assertEquals(Integer.toString(target), bodies(again).get(0));
        assertEquals(RECEIPT_EXPIRED, group.change(old, 0).code());
        group.ackAll(again);
        assertEquals(broker.maxOffset(group.topic(), 0), group.committed(0));
    }

    @Test
    void aDeletedTopicTakesItsLeasesRetriesAndModeAlong() {
        Popper group = Popper.of(broker, "Deleted", 1);
        group.setMode("POP");
        group.send(0, "failed", "leased");
        List<PoppedMessage> popped = group.pop();
        group.fail(popped.get(0));
        broker.awaitVisible("%RETRY%DeletedGroup_Deleted", 0, 1);

        group.admin(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", "Deleted");
        Popper.of(broker, "Deleted", 1).send(0, "new");

        assertEquals(List.of("new"), bodies(group.pop()));
        assertFalse(modes().contains("DeletedGroup"));
        assertNotEquals(SUCCESS, group.change(popped.get(1).receipt(), 0).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleanOffset", "removeOffset"})
    void aGroupThatIsDeletedWithItsOffsetsBeginsAnew(String field) {
        Popper group = Popper.of(broker, "Dropped" + field, 1);
        group.setMode("POP");
        group.send(0, "failed", "leased");
        group.fail(group.pop().get(0));
        awaitThat(() -> group.committed(0) == 1); // the retry is made
        assertTrue(modes().contains(group.group()));

        group.admin(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", group.group(), field, true);

        assertEquals(List.of("failed", "leased"), bodies(group.next()));
        assertFalse(modes().contains(group.group()));
    }

    private static String modes() {
        return new String(
                broker.call(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, CommandHeader.EMPTY).body(),
                StandardCharsets.UTF_8);
    }

    @Test
    void aLeaseInAQueueThatTheTopicHasLostComesAgain() {
        Popper group = Popper.of(broker, "Shrunk", 2);
        group.send(1, "acked", "failed");
        List<PoppedMessage> popped = group.pop();

        Popper.of(broker, "Shrunk", 1);

        assertEquals(SUCCESS, group.ack(popped.get(0).receipt()));
        group.fail(popped.get(1));
        assertEquals(List.of("failed"), bodies(group.next()));
    }

    @Test
    void aGroupSwitchesBetweenPullAndPopWithoutAJump() {
        Popper group = Popper.of(broker, "Switch", 1);
        group.send(0, "pulled", "leased", "failed", "acked", "new");
        group.admin(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup",
                group.group(),
                "topic",
                "Switch",
                "queueId",
                0,
                "commitOffset",
                1);
        group.setMode("POP");
        List<PoppedMessage> popped = group.pop("maxMsgNums", 3);
        assertEquals(List.of("leased", "failed", "acked"), bodies(popped));
        group.fail(popped.get(1));
        group.ackAll(List.of(popped.get(2)));
        broker.awaitVisible("%RETRY%SwitchGroup_Switch", 0, 1);
        group.tell(
                RequestCode.HEART_BEAT,
                "{'clientID':'c','consumerDataSet':[{'groupName':'SwitchGroup','consumeType':'CONSUME_PASSIVELY','messageModel':'CLUSTERING',"
                        + "'consumeFromWhere':'CONSUME_FROM_LAST_OFFSET','subscriptionDataSet':[{'topic':'%RETRY%SwitchGroup','subString':'*'}]}]}");

        group.setMode("PULL");

        assertEquals(4, group.committed(0));
        assertEquals(List.of(), group.pop());
        broker.awaitVisible("%RETRY%SwitchGroup", 0, 1);
        group.fail(popped.get(0));
        broker.awaitVisible("%RETRY%SwitchGroup", 0, 2);
        List<MessageExt> retries = broker.pull("%RETRY%SwitchGroup", 0, 0).messages();
        assertEquals(
                List.of("failed", "leased"),
                retries.stream().map(it -> new String(it.body(), StandardCharsets.UTF_8)).toList());
        assertEquals(List.of(1, 1), retries.stream().map(MessageExt::reconsumeTimes).toList());
        assertEquals(Optional.of("Switch"), retries.get(0).property("RETRY_TOPIC"));

        group.setMode("POP");
        assertEquals(List.of("new"), bodies(group.pop()));
    }

    @Test
    void aModeNeedsATopicThatIsNoRetryTopic() {
        for (var expected :
                Map.of(
                                "Missing",
                                ResponseCode.TOPIC_NOT_EXIST,
                                "%RETRY%G",
                                ResponseCode.NO_PERMISSION)
                        .entrySet()) {
            byte[] body = new RequestMode(expected.getKey(), "G", RequestMode.Mode.POP, 0).toJson();
            Answer answer =
                    broker.call(
                            RemotingCommand.request(
                                    RequestCode.SET_MESSAGE_REQUEST_MODE,
                                    CommandHeader.EMPTY,
                                    body));
            assertEquals(expected.getValue(), answer.code());
        }
    }

    @Test
    void aRedriveReachesAGroupThatPops() {
        Popper group = Popper.of(broker, "Redriven", 1);
        group.setGroup("'retryMaxTimes':0");
        group.send(0, "letter");
        group.fail(group.pop().get(0));
        broker.awaitVisible("%DLQ%RedrivenGroup", 0, 1);
        broker.skip(Duration.ofMinutes(10)); // the group is offline by now

        var order =
                new RedriveOrder(
                        group.group(), DeadLetterFilter.ALL, "%RETRY%RedrivenGroup", 100, false);
        var header = new RedriveRequestHeader(RedriveRequestHeader.START, group.group());
        assertEquals(
                SUCCESS,
                broker.call(
                                RemotingCommand.request(
                                        RequestCode.REDRIVE_DEAD_LETTERS, header, order.toJson()))
                        .code());

        broker.awaitVisible("%RETRY%RedrivenGroup_Redriven", 0, 1);
        MessageExt again = group.next().get(0).message();
        assertEquals("Redriven", again.topic());
        assertEquals(0, again.reconsumeTimes());
    }

    @Test
    void aGroupKeepsItsRetriesWhenAnotherTakesTheNameOfTheirTopicAndGetsNoneOfTheOthers() {
        String shared = "%RETRY%TwinGroup_Twin";
        Popper group = Popper.of(broker, "Twin", 1);
        group.send(0, "before", "after");
        List<PoppedMessage> popped = group.pop();
        group.fail(popped.get(0));
        broker.awaitVisible(shared, 0, 1);

        Popper twin = new Popper(broker, "TwinGroup_Twin", shared);
        twin.setGroup("'consumeEnable':true");
        twin.sendWith(0, "RETRY_TOPIC\1Other\2", "of another topic");
        twin.sendWith(0, "RETRY_TOPIC\1Twin\2REAL_TOPIC\1" + shared + "\2", "sent back");
        group.fail(popped.get(1));
        broker.awaitVisible("%RETRY%TwinGroup+Twin", 0, 1);

        List<PoppedMessage> again = group.pop();
        assertEquals(List.of("before", "after"), bodies(again));
        group.ackAll(again);
        assertEquals(List.of(), group.pop());
        assertEquals(0, lag(group, shared).lag().behind());
    }

    @Test
    void metricsCountLeasesTheirEndsAndTheLimit(@TempDir Path directory) {
        try (BrokerFixture own = new BrokerFixture(directory)) {
            own.set("maxPopLeases=2");
            Popper group = Popper.of(own, "Counted", 1);
            group.send(0, "a", "b", "c");
            List<PoppedMessage> popped = group.pop();
            assertEquals(List.of(), group.pop());
            Samples.await(own.broker(), 2, "apogee_pop_leases");
            Samples.await(own.broker(), 1, "apogee_pop_at_limit_total");

            group.fail(popped.get(0));

            Samples.await(own.broker(), 1, "apogee_pop_leases");
            Samples.await(own.broker(), 1, "apogee_pop_leases_expired_total");
        }
    }
}
