package io.apogeemq.remoting.protocol.growth;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.util.List;

/**
 * What a step does to the topic of its plan on one broker.
 *
 * @param config of a topic that exists, only permission and numbers of queues are taken
 * @param groups offsets to set; {@link GroupOffsets#NONE} leaves a queue alone
 */
public record TopicChange(TopicConfig config, List<GroupOffsets> groups) implements JsonBody {

    public TopicChange {
        requireNonNull(config, "config");
        groups = List.copyOf(groups);
    }

    public static TopicChange of(TopicConfig config) {
        return new TopicChange(config, List.of());
    }

    public static TopicChange read(JsonObject in) {
        return new TopicChange(
                TopicConfigJson.read(in.requireObject("config")),
                in.arrayOrEmpty("groups").toObjects(GroupOffsets.class));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("config", TopicConfigJson.body(config))
                .objects("groups", groups)
                .endObject();
    }
}
