package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All consumer offsets of a broker: body of the reply to GET_ALL_CONSUMER_OFFSET (43) and content
 * of consumerOffset.json.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1. RocketMQ's redundant table of topics by
 * group is neither written nor read. With light queues RocketMQ keeps all offsets in
 * lmqConsumerOffset.json, which has one more table, "topic@group" to the offset of the only queue;
 * it is read too. Only ApogeeMQ has restartedGroups; RocketMQ ignores it.
 */
public record ConsumerOffsetTable(
        DataVersion dataVersion,
        Map<String, SortedMap<Integer, Long>> offsetTable, // "topic@group" to offset by queue id
        Set<String> restartedGroups) // lost their offsets and start at the first message
        implements JsonBody {

    public ConsumerOffsetTable {
        Objects.requireNonNull(dataVersion, "dataVersion");
        offsetTable = Map.copyOf(offsetTable);
        restartedGroups = Set.copyOf(restartedGroups);
    }

    public static ConsumerOffsetTable fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static ConsumerOffsetTable read(JsonObject in) {
        Map<String, SortedMap<Integer, Long>> table =
                new TreeMap<>(
                        in.objectOrEmpty("offsetTable")
                                .toMap(
                                        JsonValue::asString,
                                        value -> readOffsets(value.asObject())));
        in.objectOrEmpty("lmqOffsetTable")
                .toMap(JsonValue::asString, JsonValue::asLong)
                .forEach((key, offset) -> table.put(key, new TreeMap<>(Map.of(0, offset))));
        return new ConsumerOffsetTable(
                in.objectOrEmpty("dataVersion").as(DataVersion.class),
                table,
                Set.copyOf(in.arrayOrEmpty("restartedGroups").toStrings()));
    }

    private static SortedMap<Integer, Long> readOffsets(JsonObject in) {
        return new TreeMap<>(in.toMap(JsonValue::asInt, JsonValue::asLong));
    }

    @Override
    public void write(JsonOut out) {
        writeMembers(out.beginObject());
        out.endObject();
    }

    /** Writes the table without its braces. */
    public void writeMembers(JsonOut out) {
        out.member("dataVersion", dataVersion).name("offsetTable").beginObject();
        for (Map.Entry<String, SortedMap<Integer, Long>> row :
                new TreeMap<>(offsetTable).entrySet()) {
            out.name(row.getKey()).beginObject();
            for (Map.Entry<Integer, Long> queue : row.getValue().entrySet()) {
                out.integerKey(queue.getKey()).value(queue.getValue());
            }
            out.endObject();
        }
        out.endObject();
        if (!restartedGroups.isEmpty()) {
            out.strings("restartedGroups", new TreeSet<>(restartedGroups));
        }
    }
}
