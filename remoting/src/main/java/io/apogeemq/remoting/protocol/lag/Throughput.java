package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The messages a second that come for a group and that it finishes, over the last minute. Immutable.
 *
 * @param inTps stored in the group's topics, without retries
 * @param consumedTps committed or acknowledged, without those that failed.
 */
public record Throughput(double inTps, double consumedTps) implements JsonBody {
    public static final Throughput NONE = new Throughput(0, 0);

    /** The sum of these topics; unknown without any. */
    public static Optional<Throughput> of(List<TopicLag> lags) {
        return lags.isEmpty() ? Optional.empty() : sum(lags.stream().map(TopicLag::throughput));
    }

    /** Unknown if a part is. */
    public static Optional<Throughput> sum(Stream<Optional<Throughput>> parts) {
        return parts.reduce(
                Optional.of(NONE), (one, other) -> one.flatMap(it -> other.map(it::plus)));
    }

    private Throughput plus(Throughput other) {
        return new Throughput(inTps + other.inTps, consumedTps + other.consumedTps);
    }

    public static Throughput read(JsonObject in) {
        return new Throughput(in.doubleOr("inTps", 0), in.doubleOr("consumedTps", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject();
        if (!equals(NONE)) {
            out.member("inTps", inTps).member("consumedTps", consumedTps);
        }
        out.endObject();
    }
}
