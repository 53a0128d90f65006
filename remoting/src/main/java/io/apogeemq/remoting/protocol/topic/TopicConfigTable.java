package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.route.TopicQueueMapping;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Topics of one broker with the version of the table: sent to name servers and slaves
 * (GET_ALL_TOPIC_CONFIG, 21), and the content of topics.json. Called "topic config serialize
 * wrapper" in RocketMQ.
 *
 * <p>Source: wire spec, requests-namesrv, section 2; requests-ha-controller, section 1. 4.x has
 * only the version and the topics.
 */
public record TopicConfigTable(
        DataVersion dataVersion,
        Map<String, TopicConfig> topics, // by name
        DataVersion mappingDataVersion,
        Map<String, TopicQueueMapping> mappings) // static topics only, by topic
        implements JsonBody {

    /** JSON member with the topics by name. */
    public static final String TOPICS = "topicConfigTable";

    public TopicConfigTable {
        Objects.requireNonNull(dataVersion, "dataVersion");
        Objects.requireNonNull(mappingDataVersion, "mappingDataVersion");
        topics = Collections.unmodifiableMap(new LinkedHashMap<>(topics));
        mappings = Collections.unmodifiableMap(new LinkedHashMap<>(mappings));
    }

    /** A table without static topics. */
    public static TopicConfigTable of(DataVersion dataVersion, Collection<TopicConfig> topics) {
        Map<String, TopicConfig> byName = new LinkedHashMap<>();
        topics.forEach(topic -> byName.put(topic.topicName(), topic));
        return new TopicConfigTable(dataVersion, byName, DataVersion.NONE, Map.of());
    }

    public static TopicConfigTable fromJson(byte[] body) {
        return read(WireJson.object(body));
    }

    public static TopicConfigTable read(JsonObject in) {
        return read(in, readTopics(in.objectOrEmpty(TOPICS)));
    }

    /** Reads everything but the topics, which the caller has read. */
    public static TopicConfigTable read(JsonObject in, Map<String, TopicConfig> topics) {
        return new TopicConfigTable(
                in.objectOrEmpty("dataVersion").as(DataVersion.class),
                topics,
                in.objectOrEmpty("mappingDataVersion").as(DataVersion.class),
                in.objectOrEmpty("topicQueueMappingInfoMap")
                        .toMap(
                                key -> key.asString(),
                                value -> value.asObject().as(TopicQueueMapping.class)));
    }

    private static Map<String, TopicConfig> readTopics(JsonObject table) {
        Map<String, TopicConfig> topics = new LinkedHashMap<>();
        for (JsonObject.Entry row : table.entries()) {
            TopicConfig topic = TopicConfigJson.read(row.value().asObject());
            topics.put(topic.topicName(), topic);
        }
        return topics;
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("dataVersion", dataVersion)
                .member("mappingDataVersion", mappingDataVersion)
                .name(TOPICS)
                .beginObject();
        for (TopicConfig topic : topics.values()) {
            out.name(topic.topicName());
            TopicConfigJson.write(out, topic);
        }
        out.endObject()
                .name("topicQueueMappingDetailMap")
                .beginObject()
                .endObject()
                .objectsByName("topicQueueMappingInfoMap", mappings)
                .endObject();
    }
}
