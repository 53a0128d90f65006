package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Side;
import java.util.Optional;

/**
 * Senders that wait for each answer, and groups that read along. The topics take turns.
 *
 * @param rate messages a second, or {@link #UNLIMITED}
 */
public record Traffic(Contents contents, int bodyBytes, int senders, int rate) implements Load {
    public static final int UNLIMITED = 0;

    private static final double KEPT_SHARE = 0.97;

    /** The fault of a side that has not kept its rate. */
    static Optional<String> shortfall(double reached, int rate) {
        if (reached >= KEPT_SHARE * rate) {
            return Optional.empty();
        }
        return Optional.of(
                "it reached only " + Math.round(reached) + " of " + rate + " messages a second");
    }

    @Override
    public String description() {
        long special =
                contents.topics().stream()
                        .filter(topic -> topic.kind() != Topic.Kind.NORMAL)
                        .count();
        return "%d synchronous senders, %d B, %s; topics: %d, of them delayed or transactional: %d; queues in each: %d; groups on each: %d"
                .formatted(
                        senders,
                        bodyBytes,
                        rate == UNLIMITED ? "as fast as they can" : rate + " a second",
                        contents.topics().size(),
                        special,
                        contents.queues(),
                        contents.groups().size());
    }

    @Override
    public Side open(Target target) throws Exception {
        return new TrafficSide(this, target.connect(contents), target);
    }
}
