package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonArray;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The new offset per queue: body of the reply to INVOKE_BROKER_TO_RESET_OFFSET (222) and of
 * RESET_CONSUMER_CLIENT_OFFSET (220), which pushes the offsets to consumers.
 *
 * <p>Two forms: a map with queues as keys, and a list for C++ consumers.
 *
 * <p>Source: wire spec, requests-core, "Broker-to-consumer calls".
 */
public record ResetOffsetBody(SortedMap<MessageQueue, Long> offsetTable) implements JsonBody {

    public ResetOffsetBody {
        offsetTable = Collections.unmodifiableSortedMap(new TreeMap<>(offsetTable));
    }

    /** Reads either form. */
    public static ResetOffsetBody fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return in.isArray("offsetTable")
                ? fromList(in.arrayOrEmpty("offsetTable"))
                : new ResetOffsetBody(
                        MessageQueueJson.readTable(
                                in.objectOrEmpty("offsetTable"), JsonValue::asLong));
    }

    private static ResetOffsetBody fromList(JsonArray list) {
        SortedMap<MessageQueue, Long> offsets = new TreeMap<>();
        for (JsonObject row : list.toObjects(object -> object)) {
            offsets.put(MessageQueueJson.read(row), row.requireLong("offset"));
        }
        return new ResetOffsetBody(offsets);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().name("offsetTable");
        MessageQueueJson.writeOffsets(out, offsetTable);
        out.endObject();
    }
}
