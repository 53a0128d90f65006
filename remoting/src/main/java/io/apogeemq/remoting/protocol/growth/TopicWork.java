package io.apogeemq.remoting.protocol.growth;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A topic on one broker: what its queues hold, and who reads them.
 *
 * @param begins offset of the oldest message, by queue id
 * @param ends offset of the next message, by queue id; counts those that consumers can't see yet
 * @param groups those with offsets or a subscription, but for the broadcasting ones
 * @param broadcasting connected groups whose members keep their own offsets
 * @param paused groups that may not read the topic
 * @param owner the group for which each broker makes this topic by itself, if any
 */
public record TopicWork(
        TopicConfig config,
        List<Long> begins,
        List<Long> ends,
        List<GroupOffsets> groups,
        List<String> broadcasting,
        List<String> paused,
        Optional<String> owner)
        implements JsonBody {

    public TopicWork {
        requireNonNull(config, "config");
        begins = List.copyOf(begins);
        ends = List.copyOf(ends);
        groups = List.copyOf(groups);
        broadcasting = List.copyOf(broadcasting);
        paused = List.copyOf(paused);
    }

    public String topic() {
        return config.topicName();
    }

    /** The names of all its groups. */
    public List<String> readers() {
        return Stream.concat(groups.stream().map(GroupOffsets::group), broadcasting.stream())
                .toList();
    }

    /** Number of stored messages. */
    public long messages() {
        return unread(new GroupOffsets("", List.of()), ends);
    }

    /**
     * Number of stored messages that a group has not consumed; all of a queue without an offset.
     *
     * @param below queue offsets by queue id; later messages and other queues don't count
     */
    public long unread(GroupOffsets group, List<Long> below) {
        long sum = 0;
        for (int queueId = 0; queueId < Math.min(below.size(), begins.size()); queueId++) {
            long from = Math.max(begins.get(queueId), group.offset(queueId));
            sum += Math.max(0, below.get(queueId) - from);
        }
        return sum;
    }

    /** Without offsets if the group is not known here. */
    public GroupOffsets offsetsOf(String group) {
        return groups.stream()
                .filter(it -> it.group().equals(group))
                .findAny()
                .orElseGet(() -> new GroupOffsets(group, List.of()));
    }

    public static TopicWork read(JsonObject in) {
        return new TopicWork(
                TopicConfigJson.read(in.requireObject("config")),
                in.arrayOrEmpty("begins").toList(JsonValue::asLong),
                in.arrayOrEmpty("ends").toList(JsonValue::asLong),
                in.arrayOrEmpty("groups").toObjects(GroupOffsets.class),
                in.arrayOrEmpty("broadcasting").toStrings(),
                in.arrayOrEmpty("paused").toStrings(),
                Optional.of(in.stringOr("owner", "")).filter(it -> !it.isEmpty()));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .integers("begins", begins)
                .strings("broadcasting", broadcasting)
                .member("config", TopicConfigJson.body(config))
                .integers("ends", ends)
                .objects("groups", groups)
                .memberUnlessEmpty("owner", owner.orElse(""))
                .strings("paused", paused)
                .endObject();
    }
}
