package io.apogeemq.broker.pop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group that pops one topic of a broker, with raw requests. */
record Popper(BrokerFixture broker, String group, String topic) {
    static final long HOUR = 3_600_000;
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Creates the topic. */
    static Popper of(BrokerFixture broker, String name, int queues) {
        assertEquals(ResponseCode.SUCCESS, broker.createTopic(name, queues, 6).code());
        return new Popper(broker, name + "Group", name);
    }

    /** Sends messages with these bodies, and waits until they can be read. */
    void send(int queueId, String... bodies) {
        for (String body : bodies) {
            sendWith(queueId, "", body);
        }
    }

    void sendWith(int queueId, String properties, String body) {
        Answer sent =
                broker.send(topic, queueId, properties, body.getBytes(StandardCharsets.UTF_8));
        assertEquals(ResponseCode.SUCCESS, sent.code(), sent.remark());
        awaitThat(() -> broker.maxOffset(topic, queueId) > sent.number("queueOffset"));
    }

    static void awaitThat(BooleanSupplier condition) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition::getAsBoolean);
    }

    /** A pop that does not wait, with some fields set otherwise: name, value, name, value. */
    RemotingCommand request(Object... changes) {
        Map<String, Object> fields = new TreeMap<>();
        fields.putAll(
                Map.of(
                        "consumerGroup",
                        group,
                        "topic",
                        topic,
                        "queueId",
                        -1,
                        "maxMsgNums",
                        32,
                        "invisibleTime",
                        HOUR,
                        "pollTime",
                        0,
                        "initMode",
                        0));
        for (int i = 0; i < changes.length; i += 2) {
            fields.put((String) changes[i], changes[i + 1]);
        }
        return RemotingCommand.request(
                RequestCode.POP_MESSAGE,
                out -> fields.forEach((name, value) -> out.put(name, value.toString())));
    }

    List<PoppedMessage> pop(Object... changes) {
        return messages(broker.call(request(changes)));
    }

    /** Begins a pop that waits, and returns when it does. */
    CompletableFuture<List<PoppedMessage>> popWaiting(Object... changes) {
        int before = broker.parkedPulls();
        var answer = broker.callAsync(request(waiting(changes))).thenApply(Popper::messages);
        awaitThat(() -> broker.parkedPulls() > before || answer.isDone());
        assertFalse(answer.isDone(), "the pop waits");
        return answer;
    }

    /** Waits for messages. */
    List<PoppedMessage> next(Object... changes) {
        return pop(waiting(changes));
    }

    private static Object[] waiting(Object... changes) {
        return Stream.concat(Stream.of("pollTime", 25_000), Stream.of(changes)).toArray();
    }

    static List<PoppedMessage> messages(Answer answer) {
        if (answer.code() == ResponseCode.POLLING_TIMEOUT) {
            return List.of();
        }
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        var header =
                new PopMessageResponseHeader(
                        answer.number("popTime"),
                        answer.number("invisibleTime"),
                        (int) answer.number("reviveQid"),
                        answer.number("restNum"),
                        answer.fields().get("startOffsetInfo"),
                        answer.fields().get("msgOffsetInfo"),
                        answer.fields().getOrDefault("orderCountInfo", ""));
        return PoppedMessage.allOf(header, answer.messages(), "brk-a");
    }

    static List<String> bodies(List<PoppedMessage> popped) {
        return popped.stream()
                .map(it -> new String(it.message().body(), StandardCharsets.UTF_8))
                .toList();
    }

    /** Each body with its count of earlier deliveries. */
    static String counted(List<PoppedMessage> popped) {
        return popped.stream()
                .map(PoppedMessage::message)
                .map(
                        it ->
                                new String(it.body(), StandardCharsets.UTF_8)
                                        + ':'
                                        + it.reconsumeTimes())
                .collect(Collectors.joining(" "));
    }

    /** The response code; an expired receipt is reported. */
    int ack(Receipt receipt) {
        return broker.call(
                        RequestCode.ACK_MESSAGE,
                        AckMessageRequestHeader.of(group, topic, receipt, true))
                .code();
    }

    void ackAll(List<PoppedMessage> popped) {
        popped.forEach(it -> assertEquals(ResponseCode.SUCCESS, ack(it.receipt())));
    }

    Answer change(Receipt receipt, long invisibleMillis) {
        return broker.call(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                ChangeInvisibleTimeRequestHeader.of(group, topic, receipt, invisibleMillis));
    }

    /** Ends a lease as a failed attempt. */
    void fail(PoppedMessage popped) {
        assertEquals(ResponseCode.SUCCESS, change(popped.receipt(), 0).code());
    }

    void giveBack(PoppedMessage popped) {
        var header = ChangeInvisibleTimeRequestHeader.givingBack(group, topic, popped.receipt());
        assertEquals(
                ResponseCode.SUCCESS,
                broker.call(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, header).code());
    }

    long committed(int queueId) {
        return admin(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        "consumerGroup",
                        group,
                        "topic",
                        topic,
                        "queueId",
                        queueId)
                .number("offset");
    }

    /** A request that must succeed, with these fields. */
    Answer admin(int code, Object... fields) {
        Answer answer =
                broker.call(
                        code,
                        out -> {
                            for (int i = 0; i < fields.length; i += 2) {
                                out.put((String) fields[i], fields[i + 1].toString());
                            }
                        });
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    /** A request that must succeed, with this JSON, in which ' stands for ". */
    Answer tell(int code, String json) {
        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                code,
                                CommandHeader.EMPTY,
                                json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    /** Creates or changes the group, with these members of its settings. */
    void setGroup(String members) {
        tell(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                "{'groupName':'" + group + "'," + members + "}");
    }

    void setMode(String mode) {
        tell(
                RequestCode.SET_MESSAGE_REQUEST_MODE,
                "{'topic':'" + topic + "','consumerGroup':'" + group + "','mode':'" + mode + "'}");
    }

    void configure(String setting) {
        tell(RequestCode.UPDATE_BROKER_CONFIG, setting);
    }
}
