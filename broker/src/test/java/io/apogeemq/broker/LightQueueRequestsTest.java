package io.apogeemq.broker;

import static io.apogeemq.broker.Tenant.bodies;
import static io.apogeemq.broker.Tenant.eventually;
import static io.apogeemq.remoting.code.ResponseCode.LMQ_QUOTA_EXCEEDED;
import static io.apogeemq.remoting.code.ResponseCode.MESSAGE_ILLEGAL;
import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.POLLING_TIMEOUT;
import static io.apogeemq.remoting.code.ResponseCode.PULL_NOT_FOUND;
import static io.apogeemq.remoting.code.ResponseCode.QUERY_NOT_FOUND;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Light queues on the remoting protocol, as rocketmq-mqtt uses them. */
@Live
class LightQueueRequestsTest {

    private static final String QUEUE = "%LMQ%home%p2p%GID@@@lamp%";
    private static final String DEVICE = "%LMQ%GID@@@lamp";

    @TempDir Path directory;

    private BrokerFixture broker;

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void wakesAPullThatWaitsForTheFirstMessage() {
        start();
        broker.send("Home", 0, "");
        CompletableFuture<Answer> waiting = broker.callAsync(pull(DEVICE, QUEUE, 0, 20_000));
        eventually(broker::parkedPulls, parked -> parked == 1);

        assertEquals(SUCCESS, send("%LMQ%other," + QUEUE, "on").code());

        MessageExt message = BrokerFixture.get(waiting).messages().get(0);
        assertEquals("Home", message.topic());
        assertEquals(1, message.queueOffset());
        assertEquals("0,0", message.properties().getOr("INNER_MULTI_QUEUE_OFFSET", ""));
        assertEquals(PULL_NOT_FOUND, broker.call(pull(DEVICE, QUEUE, 1, 0)).code());
        String groups = Tenant.text(call(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG).body());
        assertFalse(groups.contains("%LMQ%"), groups);
    }

    @Test
    void startsANewSessionWhereTheFirstMessageWillBe() {
        start();
        Supplier<Answer> begin =
                () -> broker.call(atQueue(RequestCode.QUERY_CONSUMER_OFFSET, DEVICE, QUEUE));

        assertEquals(SUCCESS, begin.get().code());
        assertEquals(0, begin.get().number("offset"));
        assertEquals(QUERY_NOT_FOUND, committed(DEVICE).code());

        sendVisible("one");
        assertEquals(0, begin.get().number("offset"));
    }

    @Test
    void entersALiteTopicUnderItsParent() {
        start();

        broker.send("Home", 0, "__LITE_TOPIC\1chat\2INNER_MULTI_DISPATCH\1%LMQ%$Other$chat");

        assertEquals(1, broker.pullStored("%LMQ%$Home$chat", 0, 0).messages().size());
        assertEquals(0, broker.maxOffset("%LMQ%$Other$chat", 0));
    }

    @Test
    void keepsOffsetsOverARestartUntilTheQueueIsDeleted() {
        start();
        sendVisible("one", "two");

        assertEquals(SUCCESS, commit(DEVICE, 2).code());
        assertEquals(SUCCESS, commit("Plain", 1).code());
        broker.restart();

        assertEquals(2, committed(DEVICE).number("offset"));
        assertEquals(1, committed("Plain").number("offset"));
        assertEquals(SUCCESS, call(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", QUEUE).code());
        eventually(() -> committed(DEVICE).code(), code -> code == QUERY_NOT_FOUND);
        sendVisible("again", "and again", "and once more");
        broker.restart();
        assertEquals(QUERY_NOT_FOUND, committed(DEVICE).code());
        assertEquals(3, broker.maxOffset(QUEUE, 0));
    }

    @Test
    void losesQueuesAndOffsetsWithTheParent() {
        start();
        sendVisible("one");
        commit(DEVICE, 1);

        assertEquals(SUCCESS, call(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", "Home").code());

        assertEquals(QUERY_NOT_FOUND, committed(DEVICE).code());
        assertEquals(0, broker.maxOffset(QUEUE, 0));
    }

    @Test
    void refusesWhatItCannotEnter() {
        start("maxLmqConsumeQueueNum=1");
        String many =
                IntStream.range(0, 257).mapToObj(i -> "%LMQ%" + i).collect(Collectors.joining(","));
        for (String names : List.of("%LMQ%a,b", "%LMQ%", "%LMQ%a/b", "%LMQ%$Other$c", many)) {
            assertEquals(MESSAGE_ILLEGAL, send(names, "x").code(), names);
        }
        for (String more :
                List.of(
                        ".",
                        "\2DELAY\0011",
                        "\2TIMER_DELAY_SEC\0015",
                        "\2TRAN_MSG\1true\2PGROUP\1P")) {
            assertEquals(MESSAGE_ILLEGAL, broker.send("Home", 0, "__LITE_TOPIC\1a" + more).code());
        }
        broker.createTopic("Packed", 1, 6, "+queue.type=BatchCQ");
        for (String topic : List.of("Home", "Packed")) {
            var lite = MessageProperties.EMPTY.with("__LITE_TOPIC", "a");
            Answer batch = broker.call(Appends.batch(topic, lite));
            assertEquals(MESSAGE_ILLEGAL, batch.code());
            assertTrue(batch.remark().contains("send it alone"), batch.remark());
            for (String name : List.of("__LITE_TOPIC", "INNER_MULTI_DISPATCH")) {
                for (int padding = 1; padding <= Long.BYTES; padding++) {
                    Message plain = Message.of(topic, new byte[1]);
                    var named =
                            MessageProperties.EMPTY.with("k", "v".repeat(padding)).with(name, "a");
                    byte[] body = BatchEncoder.encode(List.of(plain, plain.withProperties(named)));
                    assertEquals(MESSAGE_ILLEGAL, broker.call(Appends.batch(topic, body)).code());
                }
            }
        }
        assertEquals(0, broker.maxOffset("Home", 0));

        assertEquals(SUCCESS, broker.send("Packed", 0, "__LITE_TOPIC\1a").code());
        assertEquals(LMQ_QUOTA_EXCEEDED, broker.send("Packed", 0, "__LITE_TOPIC\1b").code());
        assertEquals(SUCCESS, broker.send("Packed", 0, "__LITE_TOPIC\1a").code());
        broker.awaitVisible("%LMQ%$Packed$a", 0, 2);
        assertEquals(2, broker.pull("%LMQ%$Packed$a", 0, 0).messages().size());
    }

    @Test
    void entersNeitherARetryNorARepeat() {
        start();
        String properties = "UNIQ_KEY\1id\2INNER_MULTI_DISPATCH\1" + QUEUE;
        broker.createTopic("Once", 1, 6, "+dedup.window=10m");
        broker.send("Once", 0, properties);
        assertEquals(SUCCESS, broker.send("Once", 0, properties).code());
        MessageExt message = broker.pullStored(QUEUE, 0, 0).messages().get(0);

        assertEquals(SUCCESS, broker.call(Appends.sendBack(message, "CG", 0)).code());
        assertEquals(SUCCESS, broker.send("%RETRY%CG", 0, properties).code());

        broker.awaitVisible("%DLQ%CG", 0, 1);
        broker.awaitVisible("%RETRY%CG", 0, 1);
        assertEquals(1, broker.maxOffset(QUEUE, 0));
    }

    @Test
    void popsAcknowledgesAndRepeatsWithoutARetryTopic() {
        start();
        broker.send("Home", 0, "");
        broker.send("Home", 0, "TAGS\1other\2INNER_MULTI_DISPATCH\1" + QUEUE);
        sendVisible("one", "two");

        List<PoppedMessage> first = popped(broker.call(pop("Shared", QUEUE, 0)));
        assertEquals(
                List.of(1L, 2L), first.stream().map(it -> it.receipt().queueOffset()).toList());
        broker.restart();
        assertEquals(POLLING_TIMEOUT, broker.call(pop("Shared", QUEUE, 0)).code());
        assertEquals(SUCCESS, receipt(RequestCode.ACK_MESSAGE, first.get(0)).code());
        assertEquals(
                SUCCESS, receipt(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first.get(1)).code());

        List<PoppedMessage> again = popped(broker.call(pop("Shared", QUEUE, 20_000)));
        assertEquals(List.of("two"), bodies(again.stream().map(PoppedMessage::message).toList()));
        assertEquals(1, again.get(0).message().reconsumeTimes());
        receipt(RequestCode.ACK_MESSAGE, again.get(0));
        assertEquals(3, committed("Shared").number("offset"));
        assertFalse(Tenant.text(call(RequestCode.GET_ALL_TOPIC_CONFIG).body()).contains("%LMQ%"));
    }

    @Test
    void keepsOneTenantOutOfTheQueuesOfAnother() throws Exception {
        broker = Tenant.broker(directory);
        try (Tenant owner = new Tenant(broker, "Apples", "A");
                Tenant other = new Tenant(broker, "Bricks", "B")) {
            var waiting =
                    CompletableFuture.supplyAsync(() -> other.call(pull("B", QUEUE, 0, 20_000)));
            eventually(broker::parkedPulls, parked -> parked == 1);
            owner.send("Apples", "1", "INNER_MULTI_DISPATCH\1" + QUEUE, "secret");
            owner.send("Apples", "2", "__LITE_TOPIC\1c", "secret");
            assertEquals(NO_PERMISSION, BrokerFixture.get(waiting).code());

            for (String name : List.of(QUEUE, "%LMQ%$Apples$c")) {
                eventually(() -> owner.pullAll(name), all -> all.size() == 1);
                assertEquals(NO_PERMISSION, other.call(pull("B", name, 0, 0)).code());
                assertEquals(NO_PERMISSION, other.call(pop("B", name, 0)).code());
                for (int code :
                        List.of(RequestCode.GET_MAX_OFFSET, RequestCode.DELETE_TOPIC_IN_BROKER)) {
                    assertEquals(NO_PERMISSION, other.call(request(code, "topic", name)).code());
                }
            }
            assertEquals(NO_PERMISSION, other.call(forge("Bricks", QUEUE)).code());
            assertEquals(MESSAGE_ILLEGAL, other.call(forge("Bricks", "%LMQ%$Apples$new")).code());
            assertEquals(NO_PERMISSION, other.call(forge("%LMQ%topic", "")).code());
            assertFalse(other.hasHeard("secret"));

            other.allow(Rule.allow(Resource.parse("Topic:Apples"), Action.PUB));
            other.succeeds(forge("Bricks", QUEUE));
            eventually(() -> owner.pullAll(QUEUE), all -> all.size() == 2);
        }
    }

    @Test
    void leavesRoomForTheQueuesOfAnotherTenant() {
        broker = Tenant.broker(directory, "maxLmqConsumeQueueNum=8");
        try (Tenant greedy = new Tenant(broker, "Apples", "A");
                Tenant other = new Tenant(broker, "Bricks", "B")) {
            for (int i = 0; i < 6; i++) {
                String name = "%LMQ%" + i;
                greedy.succeeds(forge("Apples", name));
                eventually(() -> greedy.pullAll(name), all -> all.size() == 1);
            }

            assertEquals(LMQ_QUOTA_EXCEEDED, greedy.call(forge("Apples", "%LMQ%6")).code());

            greedy.succeeds(forge("Apples", "%LMQ%0"));
            other.succeeds(forge("Bricks", "%LMQ%b"));
        }
    }

    private void start(String... settings) {
        broker = new BrokerFixture(directory, settings);
        broker.createTopic("Home", 1, 6);
    }

    private static RemotingCommand forge(String topic, String queue) {
        return Tenant.message(
                RequestCode.SEND_MESSAGE_V2, topic, "INNER_MULTI_DISPATCH\1" + queue, "forged");
    }

    private Answer send(String queues, String body) {
        String properties = "TAGS\1t\2INNER_MULTI_DISPATCH\1" + queues;
        return broker.call(Tenant.message(RequestCode.SEND_MESSAGE_V2, "Home", properties, body));
    }

    private void sendVisible(String... bodies) {
        long parentEnd = 0;
        for (String body : bodies) {
            parentEnd = send(QUEUE, body).number("queueOffset") + 1;
        }
        long last = parentEnd - 1;
        eventually(
                () -> broker.pull(QUEUE, 0, 0).messages(),
                all -> all.stream().anyMatch(it -> it.queueOffset() == last));
    }

    private Answer commit(String group, long offset) {
        return broker.call(
                atQueue(RequestCode.UPDATE_CONSUMER_OFFSET, group, QUEUE, "commitOffset", offset));
    }

    private Answer committed(String group) {
        return broker.call(
                atQueue(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        group,
                        QUEUE,
                        "setZeroIfNotFound",
                        false));
    }

    private Answer receipt(int code, PoppedMessage popped) {
        return broker.call(
                atQueue(
                        code,
                        "Shared",
                        QUEUE,
                        "extraInfo",
                        popped.receipt().text(),
                        "offset",
                        popped.receipt().queueOffset(),
                        "invisibleTime",
                        0));
    }

    private static RemotingCommand pull(String group, String queue, long offset, long waitMillis) {
        return atQueue(
                RequestCode.PULL_MESSAGE,
                group,
                queue,
                "queueOffset",
                offset,
                "maxMsgNums",
                32,
                "sysFlag",
                6,
                "commitOffset",
                0,
                "suspendTimeoutMillis",
                waitMillis,
                "subscription",
                "*",
                "subVersion",
                0);
    }

    private static RemotingCommand pop(String group, String queue, long waitMillis) {
        return atQueue(
                RequestCode.POP_MESSAGE,
                group,
                queue,
                "maxMsgNums",
                32,
                "invisibleTime",
                3_600_000,
                "pollTime",
                waitMillis,
                "initMode",
                0,
                "expType",
                "TAG",
                "exp",
                "t");
    }

    private static List<PoppedMessage> popped(Answer answer) {
        assertEquals(SUCCESS, answer.code(), answer.remark());
        var header =
                new PopMessageResponseHeader(
                        answer.number("popTime"), answer.number("invisibleTime"), 0, 0, "", "", "");
        return PoppedMessage.allOf(header, answer.messages(), "brk-a");
    }

    private Answer call(int code, Object... fields) {
        return broker.call(request(code, fields));
    }

    private static RemotingCommand atQueue(int code, String group, String queue, Object... more) {
        Stream<Object> place = Stream.of("consumerGroup", group, "topic", queue, "queueId", 0);
        return request(code, Stream.concat(place, Stream.of(more)).toArray());
    }

    private static RemotingCommand request(int code, Object... fields) {
        return RemotingCommand.request(
                code,
                out -> {
                    for (int i = 0; i < fields.length; i += 2) {
                        out.put(fields[i].toString(), fields[i + 1].toString());
                    }
                });
    }
}
