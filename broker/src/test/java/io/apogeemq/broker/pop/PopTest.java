package io.apogeemq.broker.pop;

import static io.apogeemq.broker.BrokerFixture.get;
import static io.apogeemq.broker.pop.Popper.HOUR;
import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.remoting.code.ResponseCode.RECEIPT_EXPIRED;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.PeerRequests;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.BatchAckBody;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeResponseHeader;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pops, receipts and retries, over the wire. Each test has a topic and a group of its own. */
@Live
class PopTest extends WithOneBroker {
    @Test
    void leasesMessagesOfAllQueuesAndCommitsUpToTheFirstOpenOne() {
        Popper group = Popper.of(broker, "Plain", 2);
        group.send(0, "a", "b", "c");
        group.send(1, "d");

        List<PoppedMessage> popped = group.pop();

        assertEquals(List.of("a", "b", "c", "d"), bodies(popped));
        assertEquals(List.of(), group.pop());
        group.ackAll(List.of(popped.get(0), popped.get(2), popped.get(3)));
        assertEquals(List.of(1L, 1L), List.of(group.committed(0), group.committed(1)));
        group.ackAll(List.of(popped.get(1)));
        assertEquals(3, group.committed(0));
    }

    @Test
    void moreConsumersThanQueuesAllGetWorkWhileOneHangs() {
        Popper group = Popper.of(broker, "Many", 1);
        group.send(0, "stuck");
        assertEquals(List.of("stuck"), bodies(group.pop()));
        var waiting = Stream.generate(() -> group.popWaiting("maxMsgNums", 1)).limit(5).toList();
        assertEquals(
                5,
                group.admin(
                                RequestCode.POLLING_INFO,
                                "consumerGroup",
                                group.group(),
                                "topic",
                                "Many",
                                "queueId",
                                -1)
                        .number("pollingNum"));

        group.send(0, "1", "2", "3", "4", "5");

        assertEquals(
                List.of("1", "2", "3", "4", "5"),
                waiting.stream().flatMap(it -> bodies(get(it)).stream()).sorted().toList());
    }

    @Test
    void competingPopsGetEachMessageOnce() {
        Popper group = Popper.of(broker, "Race", 2);
        int count = 600;
        Set<String> seen = ConcurrentHashMap.newKeySet();
        AtomicInteger delivered = new AtomicInteger();
        List<RemotingClient> clients = Stream.generate(PopTest::client).limit(4).toList();
        try {
            IntStream.range(0, count)
                    .mapToObj(
                            i ->
                                    broker.sendAsync(
                                            BrokerFixture.sendHeader("Race", i % 2),
                                            "",
                                            ("m" + i).getBytes(StandardCharsets.UTF_8)))
                    .toList()
                    .forEach(BrokerFixture::get);
            awaitThat(
                    () -> {
                        IntStream.range(0, 40)
                                .mapToObj(
                                        i ->
                                                broker.callAsync(
                                                        clients.get(i % 4),
                                                        group.request("maxMsgNums", 3)))
                                .toList()
                                .forEach(
                                        answer ->
                                                bodies(Popper.messages(get(answer)))
                                                        .forEach(
                                                                body -> {
                                                                    seen.add(body);
                                                                    delivered.incrementAndGet();
                                                                }));
                        return seen.size() == count;
                    });
        } finally {
            clients.forEach(RemotingClient::close);
        }
        assertEquals(count, delivered.get());
    }

    @Test
    void aFailedMessageComesThroughTheRetryTopicAndEndsAsADeadLetter() {
        Popper group = Popper.of(broker, "Poison", 1);
        group.setGroup("'retryMaxTimes':2");
        group.sendWith(0, "color\1red\2", "bad");
        PoppedMessage first = group.pop("invisibleTime", 1).get(0);

        PoppedMessage second = group.next().get(0);

        assertEquals("Poison", second.message().topic());
        assertEquals(TopicMark.RETRY_V1, second.receipt().mark());
        assertEquals(1, second.message().reconsumeTimes());
        assertEquals(Optional.of("red"), second.message().property("color"));
        assertEquals(
                Optional.of(Long.toString(first.receipt().popTime())),
                second.message().property("1ST_POP_TIME"));
        assertEquals(1, broker.maxOffset("%RETRY%PoisonGroup_Poison", 0));
        assertEquals(RECEIPT_EXPIRED, group.ack(first.receipt()));

        group.fail(second);
        PoppedMessage third = group.next().get(0);
        assertEquals(2, third.message().reconsumeTimes());
        group.fail(third);

        MessageExt letter = broker.pullStored("%DLQ%PoisonGroup", 0, 0).messages().get(0);
        assertEquals(3, letter.reconsumeTimes());
        assertEquals(Optional.of("Poison"), letter.property("RETRY_TOPIC"));
        assertEquals(List.of(), group.pop());
    }

    @Test
    void aConsumerCanSendARetryToTheDeadLettersItself() {
        Popper group = Popper.of(broker, "GivenUp", 1);
        group.send(0, "bad");
        group.fail(group.pop().get(0));
        MessageExt retry = group.next().get(0).message();

        group.admin(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                "group",
                group.group(),
                "offset",
                retry.physicalOffset(),
                "delayLevel",
                -1);

        assertEquals(
                Optional.of("GivenUp"),
                broker.pullStored("%DLQ%GivenUpGroup", 0, 0)
                        .messages()
                        .get(0)
                        .property("RETRY_TOPIC"));
    }

    @Test
    void bothNamesOfRetryTopicsAreRead() {
        Popper group = Popper.of(broker, "Names", 1);
        group.send(0, "old", "new");
        List<PoppedMessage> popped = group.pop();
        group.fail(popped.get(0));
        broker.awaitVisible("%RETRY%NamesGroup_Names", 0, 1);
        group.configure("enableRetryTopicV2=true");
        group.fail(popped.get(1));
        broker.awaitVisible("%RETRY%NamesGroup+Names", 0, 1);
        group.configure("enableRetryTopicV2=false");

        List<PoppedMessage> again = group.pop();

        assertEquals(List.of("old", "new"), bodies(again));
        assertEquals(
                List.of(TopicMark.RETRY_V1, TopicMark.RETRY_V2),
                again.stream().map(it -> it.receipt().mark()).toList());
        group.ackAll(again);
    }

    @Test
    void groupsWhoseRetryTopicsWouldHaveOneNameDoNotSeeEachOther() {
        Popper one = new Popper(broker, "a", Popper.of(broker, "b_c", 1).topic());
        Popper other = new Popper(broker, "a_b", Popper.of(broker, "c", 1).topic());
        one.send(0, "one's");
        other.send(0, "other's");
        one.fail(one.pop().get(0));
        broker.awaitVisible("%RETRY%a_b_c", 0, 1);

        other.fail(other.pop().get(0));

        assertEquals(List.of("other's"), bodies(other.next()));
        assertEquals(List.of("one's"), bodies(one.next()));
        assertEquals(
                ResponseCode.NO_PERMISSION,
                broker.call(other.request("topic", "%RETRY%a_b_c")).code());
    }

    @Test
    void aChangeKeepsTheMessageAndBothReceipts() {
        Popper group = Popper.of(broker, "Longer", 1);
        group.send(0, "kept", "late");
        List<PoppedMessage> popped = group.pop();
        Receipt old = popped.get(0).receipt();
        broker.skip(Duration.ofMinutes(1));

        Answer changed = group.change(old, 5 * HOUR);
        broker.skip(Duration.ofHours(2));

        assertEquals(5 * HOUR, changed.number("invisibleTime"));
        assertEquals(List.of("late"), bodies(group.next()));
        assertEquals(SUCCESS, group.change(old, 5 * HOUR).code(), "a repeat after a lost answer");
        assertEquals(
                SUCCESS,
                group.ack(
                        old.after(
                                new ChangeInvisibleTimeResponseHeader(
                                        changed.number("popTime"), 5 * HOUR, 0))));
        assertEquals(RECEIPT_EXPIRED, group.change(old, HOUR).code());
    }

    @Test
    void aMessageThatIsGivenBackCountsNoAttemptAndWakesAnotherPop() {
        Popper group = Popper.of(broker, "Back", 1);
        group.send(0, "a");
        PoppedMessage first = group.pop().get(0);
        var other = group.popWaiting();

        group.giveBack(first);

        PoppedMessage again = get(other).get(0);
        assertEquals(0, again.message().reconsumeTimes());
        assertEquals(TopicMark.ORIGINAL, again.receipt().mark());
        assertEquals(SUCCESS, group.ack(again.receipt()));
    }

    @Test
    void aHeldLeaseLastsWhileItsConnectionIsOpenButThreeHoursAtMost() {
        Popper group = Popper.of(broker, "Held", 1);
        group.send(0, "acked", "too long", "dropped", "plain");
        List<PoppedMessage> held =
                group.pop("hold", true, "invisibleTime", 60_000, "maxMsgNums", 2);
        try (RemotingClient dying = client()) {
            get(
                    broker.callAsync(
                            dying,
                            group.request("hold", true, "invisibleTime", 60_000, "maxMsgNums", 1)));
            group.pop("invisibleTime", 60_000);
            broker.skip(Duration.ofHours(1));
            List<PoppedMessage> again = group.next();
            assertEquals(List.of("plain"), bodies(again));
            group.ackAll(again);
            assertEquals(SUCCESS, group.ack(held.get(0).receipt()));
        }
        awaitThat(
                () -> {
                    broker.skip(Duration.ofSeconds(1));
                    return broker.maxOffset("%RETRY%HeldGroup_Held", 0) == 2;
                });
        List<PoppedMessage> dropped = group.next();
        assertEquals(List.of("dropped"), bodies(dropped));
        group.ackAll(dropped);

        broker.skip(Duration.ofHours(2));
        assertEquals(List.of("too long"), bodies(group.next()));
    }

    @Test
    void aBatchAcknowledgesWhatItsBitsName() {
        Popper group = Popper.of(broker, "Batch", 1);
        group.send(0, "a", "b", "c");
        List<PoppedMessage> popped = group.pop();

        var body =
                PeerRequests.batchAck(
                        group.group(),
                        "Batch",
                        List.of(popped.get(0).receipt(), popped.get(2).receipt()));
        group.tell(RequestCode.BATCH_ACK_MESSAGE, WireJson.text(body));

        assertEquals(1, group.committed(0));
        group.ackAll(List.of(popped.get(1)));
        assertEquals(3, group.committed(0));
        byte[] empty = new BatchAckBody("b", List.of()).toJson();
        assertEquals(
                ResponseCode.NO_MESSAGE,
                broker.call(
                                RemotingCommand.request(
                                        RequestCode.BATCH_ACK_MESSAGE, CommandHeader.EMPTY, empty))
                        .code());
    }

    @Test
    void forgedReceiptsChangeNothing() {
        Popper group = Popper.of(broker, "Forged", 1);
        Popper otherTopic =
                new Popper(broker, group.group(), Popper.of(broker, "Forged2", 1).topic());
        group.send(0, "mine", "not popped");
        otherTopic.send(0, "not popped");
        Receipt real = group.pop("maxMsgNums", 1).get(0).receipt();
        String time = Long.toString(real.popTime());

        assertEquals(RECEIPT_EXPIRED, new Popper(broker, "Stranger", "Forged").ack(real));
        assertEquals(RECEIPT_EXPIRED, otherTopic.ack(real));
        for (String forged :
                List.of(
                        "0 " + (real.popTime() + 1) + " 99999999 0 0 brk-a 0 0",
                        "0 " + time + " 99999999 0 0 brk-a 0 1")) {
            assertEquals(RECEIPT_EXPIRED, group.ack(Receipt.parse(forged)));
            assertEquals(RECEIPT_EXPIRED, group.change(Receipt.parse(forged), 0).code());
            var quiet =
                    AckMessageRequestHeader.of(
                            group.group(), "Forged", Receipt.parse(forged), false);
            assertEquals(
                    SUCCESS,
                    broker.call(RequestCode.ACK_MESSAGE, quiet).code(),
                    "as RocketMQ answers");
        }
        assertEquals(
                ResponseCode.NO_MESSAGE,
                group.ack(Receipt.parse("0 " + time + " 1 0 0 brk-a 0 100000")));
        assertEquals(
                ResponseCode.MESSAGE_ILLEGAL,
                group.ack(Receipt.parse("0 " + time + " 1 0 0 brk-a -7 0")));
        assertEquals(
                ResponseCode.TOPIC_NOT_EXIST,
                group.ack(Receipt.parse("0 " + time + " 1 0 2 brk-a 0 0")));
        var nonsense =
                new AckMessageRequestHeader(group.group(), "Forged", 0, "no receipt", 0, false);
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                broker.call(RequestCode.ACK_MESSAGE, nonsense).code());

        assertEquals(0, group.committed(0));
        assertEquals(List.of("not popped"), bodies(group.pop()));
        assertEquals(SUCCESS, group.ack(real));
        assertEquals(SUCCESS, group.ack(real), "a repeat within its time");
    }

    @Test
    void badPopsAreRefusedWithTheirCodes() {
        Popper group = Popper.of(broker, "Bad", 1);
        Map<List<Object>, Integer> codes =
                Map.of(
                        List.of("maxMsgNums", 33), ResponseCode.INVALID_PARAMETER,
                        List.of("maxMsgNums", 0), ResponseCode.INVALID_PARAMETER,
                        List.of("invisibleTime", 0), ResponseCode.INVALID_PARAMETER,
                        List.of("invisibleTime", Long.MAX_VALUE), ResponseCode.INVALID_PARAMETER,
                        List.of("queueId", 1), ResponseCode.INVALID_PARAMETER,
                        List.of("attemptId", "x".repeat(300)), ResponseCode.INVALID_PARAMETER,
                        List.of("topic", "Missing"), ResponseCode.TOPIC_NOT_EXIST,
                        List.of("topic", "rmq_sys_BROKER_STATE"), ResponseCode.TOPIC_NOT_EXIST,
                        List.of("consumerGroup", "a@b"), ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                        List.of("expType", "SQL92", "exp", "a >"),
                                ResponseCode.SUBSCRIPTION_PARSE_FAILED);

        codes.forEach(
                (fields, code) ->
                        assertEquals(
                                code,
                                broker.call(group.request(fields.toArray())).code(),
                                fields.toString()));
    }

    @Test
    void filtersPassOverWhatTheGroupDoesNotWant() {
        Popper tags = Popper.of(broker, "Filtered", 1);
        Popper sql = new Popper(broker, "FilteredBySql", "Filtered");
        for (int i = 0; i < 5; i++) {
            tags.sendWith(
                    0, "TAGS\1" + (i % 2 == 1 ? "odd" : "even") + "\2n\1" + i + "\2", "m" + i);
        }

        List<PoppedMessage> odd = tags.pop("exp", "odd");

        assertEquals(List.of(1L, 3L), odd.stream().map(it -> it.receipt().queueOffset()).toList());
        tags.ackAll(odd);
        assertEquals(5, tags.committed(0));
        assertEquals(List.of("m3", "m4"), bodies(sql.pop("expType", "SQL92", "exp", "n > 2")));
        var waiting = sql.popWaiting("expType", "SQL92", "exp", "n > 2");
        sql.sendWith(0, "n\1" + "0\2", "unwanted");
        sql.sendWith(0, "n\1" + "9\2", "wanted");
        assertEquals(List.of("wanted"), bodies(get(waiting)));
    }

    @Test
    void aNotificationWaitsForAMessageAndTakesNone() {
        Popper group = Popper.of(broker, "Notify", 2);
        var header =
                new NotificationRequestHeader(group.group(), "Notify", -1, 0, 0, false, "", "", "");
        assertEquals("false", broker.call(RequestCode.NOTIFICATION, header).fields().get("hasMsg"));
        var waiting =
                broker.callAsync(
                        RemotingCommand.request(
                                RequestCode.NOTIFICATION,
                                new NotificationRequestHeader(
                                        group.group(),
                                        "Notify",
                                        -1,
                                        25_000,
                                        0,
                                        false,
                                        "",
                                        "",
                                        "")));

        group.send(1, "a");

        assertEquals("true", get(waiting).fields().get("hasMsg"));
        assertEquals(List.of("a"), bodies(group.pop("initMode", 1)));
    }

    @Test
    void anOrderlyQueueGivesNothingMoreUntilAllIsAcknowledged() {
        Popper group = Popper.of(broker, "Ordered", 1);
        group.send(0, "1", "2", "3");
        List<PoppedMessage> lost = group.pop("order", true, "maxMsgNums", 2, "attemptId", "first");
        assertTrue(lost.get(0).receipt().isOrderly());
        assertEquals(List.of(), group.pop("order", true, "attemptId", "other"));

        List<PoppedMessage> repeated =
                group.pop("order", true, "maxMsgNums", 2, "attemptId", "first");

        assertEquals(List.of("1", "2"), bodies(repeated));
        assertEquals(0, repeated.get(0).message().reconsumeTimes());
        var next = group.popWaiting("order", true);
        group.ackAll(repeated);
        assertEquals(List.of("3"), bodies(get(next)));
    }

    @Test
    void orderlyMessagesComeAgainInPlaceAndOnlyTheFirstBecomesADeadLetter() {
        Popper group = Popper.of(broker, "OrderedPoison", 1);
        group.setGroup("'retryMaxTimes':1");
        group.send(0, "bad", "good", "later");
        group.pop("order", true, "maxMsgNums", 2, "invisibleTime", 1);

        List<PoppedMessage> again = group.next("order", true, "invisibleTime", 1);

        assertEquals(List.of("bad", "good", "later"), bodies(again));
        assertEquals(1, again.get(0).message().reconsumeTimes());
        assertEquals(List.of("good", "later"), bodies(group.next("order", true)));
        assertEquals(1, broker.pullStored("%DLQ%OrderedPoisonGroup", 0, 0).messages().size());
        assertEquals(0, broker.maxOffset("%RETRY%OrderedPoisonGroup_OrderedPoison", 0));
    }

    @Test
    void aWaitingPopEndsWithItsConnectionAndTakesNothing() {
        Popper group = Popper.of(broker, "Gone", 1);
        try (RemotingClient dying = client()) {
            var unused = broker.callAsync(dying, group.request("pollTime", 25_000));
            awaitThat(() -> broker.parkedPulls() == 1);
        }
        awaitThat(() -> broker.parkedPulls() == 0);

        group.send(0, "a");

        assertEquals(List.of("a"), bodies(group.pop()));
    }

    @Test
    void largeMessagesComeOneAtATime() {
        Popper group = Popper.of(broker, "Large", 2);
        String large = "x".repeat(400_000);
        group.send(0, large, large);
        group.send(1, large);

        List<PoppedMessage> popped =
                Stream.generate(group::pop)
                        .limit(3)
                        .peek(it -> assertEquals(1, it.size()))
                        .map(it -> it.get(0))
                        .toList();

        popped.forEach(group::giveBack);
        assertEquals(
                List.of(1, 1, 1, 0), Stream.generate(group::pop).limit(4).map(List::size).toList());
    }

    private static RemotingClient client() {
        return new RemotingClient(
                ClientConfig.DEFAULT, broker.loops(), ProcessorTable.NONE, ConnectionListener.NONE);
    }
}
