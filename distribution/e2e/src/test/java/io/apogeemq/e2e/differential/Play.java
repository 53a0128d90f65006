package io.apogeemq.e2e.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A seeded sequence of requests to one broker, on topics and groups of its own. Its random choices
 * may depend on answers only where both brokers must agree.
 */
abstract class Play implements AutoCloseable {
    static final String BROKER = "broker-a";
    static final long BORN = 1_700_000_000_000L;

    /** Their values are times, addresses or positions in the log. */
    private static final Set<String> VARYING =
            Set.of(
                    "POP_CK",
                    "1ST_POP_TIME",
                    "ORIGIN_MESSAGE_ID",
                    "DLQ_ORIGIN_MESSAGE_ID",
                    "TIMER_DELIVER_MS",
                    "TIMER_OUT_MS",
                    "TIMER_ENQUEUE_MS",
                    "TIMER_DEQUEUE_MS");

    /** Where a play runs. */
    record Stage(String nameServer, String broker, int grpcPort, long seed) {}

    final Stage stage;
    final Random random;
    final Transcript seen = new Transcript();
    final Wire wire;
    Dialect dialect;
    private int ids;

    Play(Stage stage) {
        this.stage = stage;
        this.random = new Random(stage.seed() * 0x9E3779B97F4A7C15L + name("").hashCode());
        this.dialect = Dialect.any(random);
        this.wire = new Wire(stage.broker());
    }

    abstract void play() throws Exception;

    final String name(String part) {
        return getClass().getSimpleName() + '-' + stage.seed() + '-' + part;
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Takes names and values in turns. */
    static Map<String, String> map(Object... pairs) {
        Map<String, String> map = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put(pairs[i].toString(), pairs[i + 1].toString());
        }
        return map;
    }

    /** The fields are names and values in turns. */
    final Answer call(int code, Object... fields) {
        return wire.call(dialect, code, map(fields), new byte[0]);
    }

    /** The body has single quotes in place of double ones. */
    final Answer post(int code, String json) {
        return wire.call(dialect, code, Map.of(), json.replace('\'', '"').getBytes(UTF_8));
    }

    static Answer require(Answer answer) {
        assertEquals(0, answer.code(), answer::remark);
        return answer;
    }

    final String topic(String part, int queues) {
        return topic(part, queues, 6, "");
    }

    final String topic(String part, int queues, int permission, String attributes) {
        Map<String, String> fields = map("topic", name(part), "defaultTopic", "TBW102");
        fields.putAll(map("readQueueNums", queues, "writeQueueNums", queues, "perm", permission));
        fields.putAll(map("topicFilterType", "SINGLE_TAG", "order", false));
        fields.put("attributes", attributes);
        require(wire.call(dialect, RequestCode.UPDATE_AND_CREATE_TOPIC, fields, new byte[0]));
        return name(part);
    }

    /** @param settings members of the group's JSON, each with a comma behind it */
    final String group(String part, String settings) {
        String json = "{" + settings + "'groupName':'" + name(part) + "'}";
        require(post(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, json));
        return name(part);
    }

    final String nextId() {
        return "%016X%016X".formatted(stage.seed() * 31 + name("").hashCode(), ++ids);
    }

    /** A send, with what clients always put into one. */
    final class Send {
        final Map<String, String> header;
        final Map<String, String> properties = map("UNIQ_KEY", nextId(), "WAIT", true);
        private byte[] body;

        Send(String topic, int queueId, String body) {
            this.body = body.getBytes(UTF_8);
            header = map("producerGroup", name("producers"), "topic", topic, "queueId", queueId);
            header.putAll(map("defaultTopic", "TBW102", "defaultTopicQueueNums", 4, "flag", 0));
            header.putAll(map("sysFlag", 0, "bornTimestamp", BORN, "reconsumeTimes", 0));
            header.putAll(map("unitMode", dialect == Dialect.CPP ? 0 : false, "batch", false));
        }

        Send with(Object... pairs) {
            properties.putAll(map(pairs));
            return this;
        }

        Send header(Object... pairs) {
            header.putAll(map(pairs));
            return this;
        }

        Send batchOf(List<Send> messages) {
            var batch = new BatchEncoder(1024);
            for (Send message : messages) {
                batch.begin(0, message.body);
                message.properties.forEach(batch::property);
                batch.end();
            }
            body = Arrays.copyOf(batch.buffer(), batch.length());
            return header("batch", true);
        }

        Answer go() {
            return go(dialect.sendCode(header.get("batch").equals("true")));
        }

        Answer go(int code) {
            Map<String, String> fields = new HashMap<>();
            header("properties", dialect.properties(properties));
            header.forEach((name, value) -> fields.put(Dialect.sendField(code, name), value));
            return wire.call(dialect, code, fields, body);
        }

        /** Sends, and waits until the message can be read. */
        Answer store() {
            Answer answer = require(go());
            awaitEnd(
                    header.get("topic"),
                    (int) answer.number("queueId"),
                    answer.number("queueOffset") + 1);
            return answer;
        }
    }

    final long end(String topic, int queueId) {
        return call(RequestCode.GET_MAX_OFFSET, "topic", topic, "queueId", queueId)
                .number("offset");
    }

    /** Both brokers answer a send before the message is in its queue. */
    final void awaitEnd(String topic, int queueId, long end) {
        Deadline.await(
                () -> end(topic, queueId) >= end,
                () -> topic + "@" + queueId + " has not reached " + end);
    }

    /** A pull that does not wait. The further fields replace the usual ones. */
    final Answer pull(String group, String topic, int queueId, long offset, Object... fields) {
        Map<String, String> all = map("consumerGroup", group, "topic", topic, "queueId", queueId);
        all.putAll(map("queueOffset", offset, "maxMsgNums", 32, "sysFlag", 4, "commitOffset", 0));
        all.putAll(map("suspendTimeoutMillis", 0, "subscription", "*", "subVersion", 0));
        if (dialect != Dialect.CPP) {
            all.put("expressionType", "TAG");
        }
        all.putAll(map(fields));
        return wire.call(dialect, RequestCode.PULL_MESSAGE, all, new byte[0]);
    }

    /** Waits for the message at an offset. */
    final MessageExt read(String topic, int queueId, long offset) {
        awaitEnd(topic, queueId, offset + 1);
        return require(pull("reader", topic, queueId, offset)).messages().get(0);
    }

    final Answer commit(String group, String topic, int queueId, long offset) {
        Map<String, String> fields = map("consumerGroup", group, "topic", topic);
        fields.putAll(map("queueId", queueId, "commitOffset", offset));
        return wire.call(dialect, RequestCode.UPDATE_CONSUMER_OFFSET, fields, new byte[0]);
    }

    /** A queue of -1 means all. An offset of -1 means the time, and a time of -1 the end. */
    final Answer reset(
            String group, String topic, int queueId, long offset, long time, boolean isForced) {
        Map<String, String> fields = map("group", group, "topic", topic, "queueId", queueId);
        fields.putAll(map("offset", offset, "timestamp", time, "isForce", isForced));
        return wire.call(dialect, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, fields, new byte[0]);
    }

    final String committed(String group, String topic, int queueId) {
        return call(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        "consumerGroup",
                        group,
                        "topic",
                        topic,
                        "queueId",
                        queueId)
                .show("offset");
    }

    static String body(MessageExt message) {
        return new String(message.body(), UTF_8);
    }

    /** Notes all that an application can read from a message. */
    final void see(String step, MessageExt message) {
        seen.see(
                step,
                "%s %s@%d@%d flag=%d sysFlag=%d born=%d reconsumeTimes=%d"
                        .formatted(
                                body(message),
                                message.topic(),
                                message.queueId(),
                                message.queueOffset(),
                                message.flag(),
                                message.sysFlag(),
                                message.bornTimestamp(),
                                message.reconsumeTimes()));
        seeProperties(step, message);
    }

    final void seeProperties(String step, MessageExt message) {
        Map<String, String> properties = new TreeMap<>(message.properties().asMap());
        properties.replaceAll((name, value) -> VARYING.contains(name) ? "*" : value);
        seen.seeEach(step + ", its properties", properties);
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
