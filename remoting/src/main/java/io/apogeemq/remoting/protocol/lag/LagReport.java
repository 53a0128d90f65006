package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.stream.Stream;

/**
 * The lag in some topics; also the body of the reply to GET_LAG (30050). Immutable.
 *
 * @param consumeTps messages of these topics that were delivered a second, over the last minute
 * @param isComplete false if more follows behind the last of the topics
 */
public record LagReport(List<TopicLag> topics, double consumeTps, boolean isComplete)
        implements JsonBody {

    public LagReport {
        topics = List.copyOf(topics);
    }

    /** The lag in all these topics. */
    public Lag total() {
        return Lag.sum(topics.stream().map(TopicLag::lag));
    }

    /** The counts in all these topics as RocketMQ's tools have them: see {@link TopicLag#byOffsets}. */
    public Lag totalByOffsets() {
        return Lag.sum(
                topics.stream()
                        .flatMap(
                                it ->
                                        it.isFiltered()
                                                ? it.queues().stream().map(it::byOffsets)
                                                : Stream.of(it.lag())));
    }

    public static LagReport fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new LagReport(
                in.arrayOrEmpty("topics").toObjects(TopicLag::read),
                in.doubleOr("consumeTps", 0),
                in.booleanOr("complete", true));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .objects("topics", topics)
                .member("consumeTps", consumeTps)
                .member("complete", isComplete)
                .endObject();
    }
}
