package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LIST_TOPIC_SUMMARIES (30105): a page of topics, by name. The request has the
 * {@code afterTopic} of {@code GetLagRequestHeader}. Immutable.
 *
 * @param isComplete false if more topics follow
 */
public record TopicSummaries(
        List<TopicSummary> topics,
        @Wire.Name("complete") @Wire.Default(flag = true) boolean isComplete)
        implements BoundBody {
    public TopicSummaries {
        topics = List.copyOf(topics);
    }
}
