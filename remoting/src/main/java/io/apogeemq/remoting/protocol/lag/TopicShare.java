package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/** The part of a group's lag and consumption that one topic on one broker has. Immutable. */
@Wire.InOrder
public record TopicShare(String topic, @Wire.Default long behind, @Wire.Default double consumedTps)
        implements BoundBody {
    /** Leaves out the idle topics, which are most of a large cluster. */
    public static List<TopicShare> of(List<TopicLag> lags) {
        return lags.stream()
                .map(
                        it ->
                                new TopicShare(
                                        it.topic(),
                                        it.isBroadcasting() ? 0 : it.lag().behind(),
                                        it.throughput().orElse(Throughput.NONE).consumedTps()))
                .filter(it -> it.behind > 0 || it.consumedTps > 0)
                .toList();
    }
}
