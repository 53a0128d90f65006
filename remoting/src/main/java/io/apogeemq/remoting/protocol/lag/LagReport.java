package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.stream.Stream;

/**
 * The lag in some topics; also the body of the reply to GET_LAG (30050). Immutable.
 *
 * @param consumeTps messages of these topics that were delivered a second, over the last minute
 * @param isComplete false if more follows behind the last of the topics
 */
@Wire.InOrder
public record LagReport(
        List<TopicLag> topics,
        @Wire.Default double consumeTps,
        @Wire.Name("complete") @Wire.Default(flag = true) boolean isComplete)
        implements BoundBody {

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
}
