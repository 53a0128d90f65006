package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the reply to COPY_TABLES (30006): the tables that have changed.
 *
 * @param logEnd the tables describe the log up to this physical offset: a replica applies them when
 *     it has the log up to there
 * @param logStart start of the master's log: a replica deletes what lies below
 * @param deletedTopics by name, the offset below which the records of the topic belong to no queue
 * @param nextOffsets next offsets of queues without messages, by topic and queue id; only in the
 *     first reply to a replica
 */
public record ReplicaTables(
        long logEnd,
        long logStart,
        Map<String, Long> deletedTopics,
        Map<String, SortedMap<Integer, Long>> nextOffsets,
        Optional<TopicConfigTable> topics,
        Optional<SubscriptionGroupTable> groups,
        Optional<ConsumerOffsetTable> consumerOffsets,
        Optional<DelayOffsetTable> delayOffsets,
        Timers timers)
        implements JsonBody {

    /**
     * Timers below a physical offset that were due before a second are delivered. The copies of all others
     * lie from another physical offset on.
     */
    public record Timers(long recordsBelow, long second, long copiesFrom) implements JsonBody {
        public static final Timers NONE = new Timers(0, 0, 0);

        public static Timers read(JsonObject in) {
            return new Timers(
                    in.longOr("recordsBelow", 0),
                    in.longOr("second", 0),
                    in.longOr("copiesFrom", 0));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("recordsBelow", recordsBelow)
                    .member("second", second)
                    .member("copiesFrom", copiesFrom)
                    .endObject();
        }
    }

    public ReplicaTables {

        deletedTopics = Map.copyOf(deletedTopics);
        nextOffsets = Map.copyOf(nextOffsets);
        Objects.requireNonNull(topics, "topics");
        Objects.requireNonNull(groups, "groups");
        Objects.requireNonNull(consumerOffsets, "consumerOffsets");
        Objects.requireNonNull(delayOffsets, "delayOffsets");
    }

    public static ReplicaTables fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static ReplicaTables read(JsonObject in) {
        return new ReplicaTables(
                in.requireLong("logEnd"),
                in.requireLong("logStart"),
                in.objectOrEmpty("deletedTopics").toMap(JsonValue::asString, JsonValue::asLong),
                in.objectOrEmpty("nextOffsets")
                        .toMap(JsonValue::asString, ReplicaTables::readOffsets),
                in.optional("topics", TopicConfigTable::read),
                in.optional("groups", SubscriptionGroupTable::read),
                in.optional("consumerOffsets", ConsumerOffsetTable::read),
                in.optional("delayOffsets", DelayOffsetTable::read),
                Timers.read(in.objectOrEmpty("timers")));
    }

    private static SortedMap<Integer, Long> readOffsets(JsonValue in) {
        return new TreeMap<>(in.asObject().toMap(JsonValue::asInt, JsonValue::asLong));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("logEnd", logEnd).member("logStart", logStart);
        out.name("deletedTopics").beginObject();
        new TreeMap<>(deletedTopics).forEach(out::member);
        out.endObject().name("nextOffsets").beginObject();
        new TreeMap<>(nextOffsets).forEach((topic, queues) -> write(out, topic, queues));
        out.endObject();
        topics.ifPresent(table -> out.member("topics", table));
        groups.ifPresent(table -> out.member("groups", table));
        consumerOffsets.ifPresent(table -> out.member("consumerOffsets", table));
        delayOffsets.ifPresent(table -> out.member("delayOffsets", table));
        out.member("timers", timers).endObject();
    }

    private static void write(JsonOut out, String topic, SortedMap<Integer, Long> queues) {
        out.name(topic).beginObject();
        queues.forEach((queueId, next) -> out.integerKey(queueId).value(next));
        out.endObject();
    }
}
