package io.apogeemq.broker.lite;

import static io.apogeemq.broker.lite.LiteClient.awaitThat;
import static io.apogeemq.broker.lite.LiteClient.text;
import static io.apogeemq.remoting.protocol.lite.LiteSubscription.Action.COMPLETE_ADD;
import static io.apogeemq.remoting.protocol.lite.LiteSubscription.Action.COMPLETE_REMOVE;
import static io.apogeemq.remoting.protocol.lite.LiteSubscription.Action.PARTIAL_ADD;
import static io.apogeemq.remoting.protocol.lite.LiteSubscription.Action.PARTIAL_REMOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import io.apogeemq.store.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the clients of a lite group get from one broker. */
@Live
class LiteTopicsTest {
    private static BrokerFixture broker;
    private final List<LiteClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory, "liteTtlCheckInterval=50");
        broker.set("minLiteTTl=0", "maxLiteSubscriptionCount=100");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(LiteClient::close);
    }

    private LiteClient client(BrokerFixture at, String topic, String id) {
        clients.add(new LiteClient(at.loops(), at::address, topic, topic + "Group", id));
        return clients.get(clients.size() - 1);
    }

    private LiteClient client(String topic, String... groupAttributes) {
        return client(broker, topic, "first").create(groupAttributes);
    }

    private static Lag lag(LiteClient client, String topic) {
        byte[] report =
                client.succeed(
                        RemotingCommand.request(
                                RequestCode.GET_LAG, out -> out.put("topic", topic)));
        return Lag.sum(WireJson.read(report, LagReport.class).topics().stream().map(TopicLag::lag));
    }

    @Test
    void aChannelWaitsForItsAcknowledgementsAndHoldsUpNoOther() {
        LiteClient client = client("Order");
        client.subscribe("a", "b");
        client.send("a0", "a1", "x0");
        List<PoppedLiteMessage> first = client.next(2);
        client.send("a2", "b0");

        assertEquals("a0:0 a1:0", text(first));
        assertEquals("b0:0", text(client.next(1)));
        client.ack(first.subList(1, 2));
        assertEquals("", text(client.pop()));
        client.ack(first.subList(0, 1));
        assertEquals("a2:0", text(client.pop()));
        assertEquals(ResponseCode.SUCCESS, client.code(client.ackRequest(first.get(0))));
    }

    @Test
    void aWaitingPopIsWokenByASubscription() {
        LiteClient client = client("Late");
        client.send("a0");
        var waiting = client.popAsync(32, 25_000, "");
        awaitThat(() -> broker.parkedPulls() > 0);

        client.subscribe("a");

        assertEquals("a0:0", text(BrokerFixture.get(waiting)));
    }

    @Test
    void anAcknowledgementDuringAPopLosesNoWakeUp() {
        LiteClient client = client("Race");
        LiteClient other = client(broker, "Race", "second");
        client.subscribe("a");
        for (int i = 0; i < 300; i++) {
            other.succeed(other.message("a", "a" + i));
        }
        List<PoppedLiteMessage> held = client.next(1);

        for (int i = 1; i < 300; i++) {
            var acknowledged = other.ask(other.ackRequest(held.get(0)), RemotingCommand::code);
            held = client.next(1);
            assertEquals("a" + i + ":0", text(held));
            assertEquals(ResponseCode.SUCCESS, BrokerFixture.get(acknowledged));
        }
    }

    @Test
    void aFailureCountsAndASuspensionDoesNot() {
        LiteClient client = client("Suspend");
        client.subscribe("a");
        client.send("a0", "a1");

        client.putOff(client.next(2), true);
        List<PoppedLiteMessage> again = client.next(2);
        client.putOff(again, false);

        assertEquals("a0:0 a1:0", text(again));
        assertEquals("a0:1 a1:1", text(client.next(2)));
    }

    @Test
    void aHopelessMessageBecomesADeadLetterAndFreesItsChannel() {
        LiteClient client = client("Dead");
        client.subscribe("a");
        client.send("a0", "a1");

        for (int attempt = 0; attempt < 3; attempt++) {
            List<PoppedLiteMessage> popped = client.next(1);
            assertEquals("a0:" + attempt, text(popped));
            client.putOff(popped, false);
        }

        assertEquals("a1:0", text(client.next(1)));
        MessageExt letter = broker.pullStored("%DLQ%DeadGroup", 0, 0).messages().get(0);
        assertEquals(Optional.of("a"), letter.property(PropertyKeys.LITE_TOPIC));
        assertEquals(2, client.end("a"));
    }

    @Test
    void aRepeatedAttemptGetsTheSameMessages() {
        LiteClient client = client("Attempt");
        client.send("a0", "b0");
        client.subscribe("a", "b");

        assertEquals("a0:0 b0:0", text(BrokerFixture.get(client.popAsync(32, 0, "one"))));
        assertEquals("a0:0 b0:0", text(BrokerFixture.get(client.popAsync(32, 0, "one"))));
        assertEquals("", text(BrokerFixture.get(client.popAsync(32, 0, "two"))));
    }

    @Test
    void sharingSubscribersTakeTurns() {
        LiteClient first = client("Shared");
        LiteClient second = client(broker, "Shared", "second");
        first.subscribe("a");
        second.subscribe("a");
        first.send("a0", "a1");

        List<PoppedLiteMessage> held = first.next(1);
        assertEquals("", text(second.pop()));
        first.change(COMPLETE_REMOVE);
        first.ack(held);

        assertEquals("", text(first.pop()));
        assertEquals("a1:0", text(second.pop()));
    }

    @Test
    void anExclusiveSubscriberEvictsTheEarlierOneForGood() {
        LiteClient first =
                client(
                        "Exclusive",
                        LiteAttributes.MODEL,
                        "Exclusive",
                        LiteAttributes.RESET_AT_EVICTION,
                        "true");
        LiteClient second = client(broker, "Exclusive", "second");
        first.subscribe("a", "b");
        first.send("a0");
        first.ack(first.next(1));

        second.subscribe("a");
        awaitThat(() -> first.evictedFrom.equals(List.of("a")));
        first.change(COMPLETE_ADD, "a", "b"); // it was on its way
        first.send("a1", "b0");

        assertEquals("b0:0", text(first.next(1)));
        assertEquals("a0:0 a1:0", text(second.next(2)));
        assertEquals(List.of(), second.evictedFrom);
        first.subscribe("a");
        awaitThat(() -> second.evictedFrom.equals(List.of("a")));
    }

    @Test
    void aWildcardGroupGetsOlderChannelsAndThoseMadeLater() {
        LiteClient first = client("Wild", LiteAttributes.WILDCARD, "true");
        LiteClient second = client(broker, "Wild", "second");
        first.send("a0");
        assertEquals("a0:0", text(first.next(1)));

        first.send("b0");

        assertEquals("b0:0", text(second.next(1)));
        assertEquals(ResponseCode.INVALID_PARAMETER, first.change(PARTIAL_ADD, "a"));
        assertEquals(ResponseCode.SUCCESS, first.change(COMPLETE_ADD));
    }

    @Test
    void offsetOptionsMoveTheGroup() {
        LiteClient client = client("Options", LiteAttributes.RESET_AT_UNSUBSCRIBE, "true");
        client.send("a0", "a1", "a2");

        assertEquals("", poppedFrom(client, OffsetOption.END));
        assertEquals("a2:0", poppedFrom(client, new OffsetOption(OffsetOption.Type.TAIL_N, 1)));
        assertEquals(
                "a1:0 a2:0", poppedFrom(client, new OffsetOption(OffsetOption.Type.OFFSET, 1)));
        assertEquals("", poppedFrom(client, OffsetOption.GO_ON));
        assertEquals("a0:0 a1:0 a2:0", poppedFrom(client, OffsetOption.FIRST));
        assertEquals(
                "",
                poppedFrom(client, new OffsetOption(OffsetOption.Type.TIMESTAMP, Long.MAX_VALUE)));
        client.change(PARTIAL_REMOVE, "a");
        assertEquals("", text(client.pop()));
        assertEquals("a0:0 a1:0 a2:0", poppedFrom(client, OffsetOption.GO_ON));
    }

    private static String poppedFrom(LiteClient client, OffsetOption option) {
        client.succeed(client.subscription(PARTIAL_ADD, Optional.of(option), "a"));
        return text(client.pop());
    }

    @Test
    void aClientAndARequestHaveAtMostAHundredThousandChannels(@TempDir Path directory) {
        String[] names =
                IntStream.rangeClosed(0, 100_000)
                        .mapToObj(Integer::toString)
                        .toArray(String[]::new);
        String[] most = Arrays.copyOf(names, 100_000);
        int tooMany = ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED;
        try (var own = new BrokerFixture(directory)) {
            LiteClient client =
                    client(own, "Huge", "first").create(LiteAttributes.CLIENT_QUOTA, "200000");

            assertEquals(tooMany, client.change(PARTIAL_REMOVE, names));
            client.subscribe(most);
            assertEquals(tooMany, client.change(PARTIAL_ADD, "more"));

            most[0] = "instead";
            assertEquals(ResponseCode.SUCCESS, client.change(COMPLETE_ADD, most));
        }
    }

    @Test
    void aMissingTopicOfANamespaceIsReportedAsMissing() {
        LiteClient client = client(broker, "shop%chats", "first");
        var list = new ListLiteTopicsHeader("shop%chats", "", "", "", 1);

        assertEquals(ResponseCode.TOPIC_NOT_EXIST, client.change(PARTIAL_ADD, "a"));
        assertEquals(
                ResponseCode.TOPIC_NOT_EXIST,
                client.code(RemotingCommand.request(RequestCode.LIST_LITE_TOPICS, list)));
    }

    @Test
    void badRequestsGetTheirCodesAndChangeNothing() {
        LiteClient client = client("Bad", LiteAttributes.CLIENT_QUOTA, "2");
        LiteClient unlimited = client("Unlimited");
        client.send("a0");

        assertEquals(ResponseCode.INVALID_PARAMETER, client.change(PARTIAL_ADD, "a", "b@c"));
        assertEquals(
                ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                client.change(COMPLETE_ADD, "a", "b", "c"));
        assertEquals(
                ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                unlimited.change(
                        PARTIAL_ADD,
                        IntStream.range(0, 101)
                                .mapToObj(Integer::toString)
                                .toArray(String[]::new)));
        assertEquals(
                ResponseCode.SUBSCRIPTION_NOT_EXIST,
                client.code(client.popRequest(1, 1000, 0, "", true)));
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                client.code(client.popRequest(33, 1000, 0, "", false)));
        assertEquals("", text(client.pop()));
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                client.code(
                        LiteClient.bindGroup("BadGroup", "Bad", LiteAttributes.MODEL, "Alone")));
        assertNotEquals(
                ResponseCode.SUCCESS,
                client.code(LiteClient.createTopic("Bad", ",+lite.topic.expiration=43201")));
        client.succeed(LiteClient.bindGroup("BadGroup", "Unlimited"));
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                client.code(client.popRequest(1, 1000, 0, "", false)));
    }

    @Test
    void channelsCountUnderTheirParent() {
        LiteClient client = client("Counted");
        client.subscribe("a", "b");
        client.send("a0", "a1", "b0", "c0");
        client.next(1);

        Lag lag = lag(client, "Counted");
        LiteTopicPage page = client.list("", "", 2);

        assertEquals(List.of(2L, 1L), List.of(lag.ready(), lag.inFlight()));
        assertEquals(
                List.of(new LiteTopicPage.Reader("CountedGroup", 0, 2, 1, List.of("first"))),
                page.channels().get(0).readers());
        assertEquals(List.of(3L, false), List.of(page.total(), page.isLast()));
        assertEquals("c", client.list("", "b", 2).channels().get(0).name());
        List<Work> work =
                Work.listOf(
                        client.succeed(
                                RemotingCommand.request(
                                        RequestCode.GET_UNFINISHED_WORK,
                                        out -> out.put("topic", "Counted"))));
        assertEquals(
                List.of("AWAITED 3", "LOST 3"),
                work.stream().map(it -> it.fate() + " " + it.count()).toList());
    }

    @Test
    void anExpiredChannelLeavesNoLagAndItsNameBeginsAnew() {
        LiteClient client = client("Expiring");
        client.succeed(LiteClient.createTopic("Expiring", ",+lite.topic.expiration=5"));
        client.subscribe("a");
        client.send("a0", "a1", "a2");
        client.ack(client.next(1));
        List<PoppedLiteMessage> held = client.next(1);

        broker.skip(Duration.ofMinutes(6));

        awaitThat(
                () -> client.list("", "", 1).total() == 0 && lag(client, "Expiring").behind() == 0);
        client.send("a3");
        assertEquals("a3:0", text(client.next(1)));
        assertNotEquals(ResponseCode.SUCCESS, client.code(client.ackRequest(held.get(0))));
    }

    @Test
    void aJumpOfTheClockEndsNoChannel(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory, "liteTtlCheckInterval=50")) {
            LiteClient client = client(own, "Jump", "first");
            client.succeed(LiteClient.createTopic("Jump", ",+lite.topic.expiration=60"));
            client.send("a0");
            own.skip(Duration.ofMinutes(50));
            client.send("b0");
            own.restart();
            own.distrustClock();
            own.restartAfter(Duration.ofDays(730));

            own.skip(Duration.ofMinutes(20));

            awaitThat(() -> client.list("", "", 1).total() < 2);
            assertEquals(1, client.list("", "", 1).total());
        }
    }

    @Test
    void aDeletedParentTakesOffsetsAndLeasesAlong() {
        LiteClient client = client("Deleted");
        client.subscribe("a");
        client.send("a0", "a1");
        client.ack(client.next(1));
        client.next(1);

        client.succeed(
                RemotingCommand.request(
                        RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", "Deleted")));
        awaitThat(() -> client.code(LiteClient.createTopic("Deleted", "")) == ResponseCode.SUCCESS);
        client.send("a2");
        client.subscribe("a");

        assertEquals("a2:0", text(client.pop()));
    }

    @Test
    void offsetsAndLeasesOutlastARestart(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            LiteClient client = client(own, "Restart", "first").create();
            client.subscribe("a", "b");
            client.send("a0", "a1", "b0", "b1");
            client.ack(client.next(2));
            List<PoppedLiteMessage> held = client.next(1);
            client.send("a2");

            own.restart();
            client.subscribe("a", "b");

            assertEquals("a2:0", text(client.pop()));
            client.ack(held);
            assertEquals("b1:0", text(client.pop()));
            own.restartAfter(Duration.ofHours(2));
            client.subscribe("a", "b");
            assertEquals("a2:1 b1:1", text(client.next(2)));
        }
    }

    @Test
    void busyChannelsDoNotKeepBackOneWithOldMessages(@TempDir Path directory) {
        try (var own =
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(100_000).build(), directory)) {
            LiteClient client = client(own, "Cold", "first").create();
            client.send("a0");
            own.send("Cold", 0, "", new byte[100_000]);
            client.subscribe("a", "b");

            List<String> popped = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                client.send("b" + i);
                List<PoppedLiteMessage> one = client.next(1);
                popped.add(text(one));
                client.ack(one);
            }

            assertEquals(List.of("a0:0", "b0:0", "b1:0"), popped);
        }
    }

    @Test
    void offsetsThatApachesBrokerHasLeftAreTakenOver(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            LiteClient client = client(own, "Swapped", "first").create();
            client.send("a0", "a1");
            client.succeed(
                    RemotingCommand.request(
                            RequestCode.UPDATE_CONSUMER_OFFSET,
                            out -> {
                                out.put("consumerGroup", "SwappedGroup");
                                out.put("topic", LightQueueName.ofChannel("Swapped", "a"));
                                out.put("queueId", 0);
                                out.put("commitOffset", 1);
                            }));

            own.restart();
            client.subscribe("a");

            assertEquals("a1:0", text(client.pop()));
        }
    }

    @Test
    void aChannelExpiresAlsoWhenItsLastMessageIsGone(@TempDir Path directory) {
        try (var own =
                new BrokerFixture(
                        directory,
                        "minLiteTTl=0",
                        "liteTtlCheckInterval=50",
                        "mappedFileSizeCommitLog=" + (1 << 20))) {
            LiteClient client = client(own, "Gone", "first").create();
            client.succeed(
                    LiteClient.createTopic("Gone", ",+lite.topic.expiration=" + 10 * 24 * 60));
            client.send("a0");
            IntStream.range(0, 6).forEach(i -> own.send("Gone", 0, "", new byte[400_000]));
            own.skip(Duration.ofDays(5));
            awaitThat(
                    () -> {
                        own.call(RequestCode.DELETE_EXPIRED_COMMITLOG, CommandHeader.EMPTY);
                        return client.list("", "", 1).channels().get(0).minOffset() == 1;
                    });
            client.subscribe("a");
            assertEquals("", text(client.pop()));

            own.skip(Duration.ofDays(6));

            awaitThat(() -> client.list("", "", 1).total() == 0);
        }
    }

    @Test
    @GateOnly // silent clients are looked for every ten seconds
    void aSilentClientLosesItsSubscriptionsAsTheSettingsSayNow(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            client(own, "Silent", "first").create().subscribe("a");
            LiteClient second = client(own, "Silent", "second");
            BooleanSupplier hasRoom =
                    () -> second.change(LiteSubscription.Action.PARTIAL_ADD, "b") == 0;
            own.set("maxLiteSubscriptionCount=1");
            assertFalse(hasRoom.getAsBoolean());

            own.set("liteSubscriptionCheckTimeoutMills=1");

            awaitThat(hasRoom);
        }
    }

    @Test
    void aBrokerWithoutChannelsHasNoFileForThem(@TempDir Path directory) throws IOException {
        new BrokerFixture(directory).close();

        try (Stream<Path> files = Files.walk(directory)) {
            assertEquals(
                    List.of(), files.filter(it -> it.toString().contains("liteOffsets")).toList());
        }
    }
}
