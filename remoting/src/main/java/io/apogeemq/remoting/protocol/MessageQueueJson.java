package io.apogeemq.remoting.protocol;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The JSON form of a {@link MessageQueue}, {@code {"brokerName":"b","queueId":1,"topic":"T"}}, used
 * as a value and as an unquoted object key.
 *
 * <p>Source: wire spec, "requests-core", section 0.
 */
public final class MessageQueueJson {

    private MessageQueueJson() {}

    /** Returns a body that writes the queue. */
    public static JsonBody body(MessageQueue queue) {
        return out -> write(out, queue);
    }

    /** Writes the queue as an object. */
    public static void write(JsonOut out, MessageQueue queue) {
        out.beginObject()
                .member("brokerName", queue.brokerName())
                .member("queueId", queue.queueId())
                .member("topic", queue.topic())
                .endObject();
    }

    /** Reads one queue. */
    public static MessageQueue read(JsonObject in) {
        return new MessageQueue(
                in.requireString("topic"),
                in.requireString("brokerName"),
                in.requireInt("queueId"));
    }

    /** Writes a map from queue to offset. */
    public static void writeOffsets(JsonOut out, Map<MessageQueue, Long> offsets) {
        out.beginObject();
        for (Map.Entry<MessageQueue, Long> row : new TreeMap<>(offsets).entrySet()) {
            out.objectKey(body(row.getKey())).value(row.getValue());
        }
        out.endObject();
    }

    /** Reads a map with queues as keys. */
    public static <V> SortedMap<MessageQueue, V> readTable(
            JsonObject table, Function<JsonValue, V> value) {
        SortedMap<MessageQueue, V> rows = new TreeMap<>();
        for (JsonObject.Entry row : table.entries()) {
            rows.put(read(row.key().asObject()), value.apply(row.value()));
        }
        return rows;
    }
}
