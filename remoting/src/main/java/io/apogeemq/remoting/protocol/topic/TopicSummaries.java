package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to LIST_TOPIC_SUMMARIES (30105): a page of topics, by name. The request has the
 * {@code afterTopic} of {@code GetLagRequestHeader}. Immutable.
 *
 * @param isComplete false if more topics follow
 */
public record TopicSummaries(List<TopicSummary> topics, boolean isComplete) implements JsonBody {
    public TopicSummaries {
        topics = List.copyOf(topics);
    }

    public static TopicSummaries fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new TopicSummaries(
                in.arrayOrEmpty("topics").toObjects(TopicSummary::read),
                in.booleanOr("complete", true));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("complete", isComplete).objects("topics", topics).endObject();
    }
}
