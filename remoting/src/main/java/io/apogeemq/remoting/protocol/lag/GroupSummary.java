package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A consumer group at a glance, on one broker or on several. Immutable.
 *
 * @param topics that it consumes, sorted, without its retry topic
 * @param members number of connected clients; empty if unknown
 * @param consumeTps messages delivered a second, over the last minute
 * @param isPaused whether it is paused in any topic
 */
public record GroupSummary(
        String group,
        List<String> topics,
        Lag lag,
        OptionalLong members,
        double consumeTps,
        boolean isPaused,
        boolean isBroadcasting,
        Letters deadLetters)
        implements JsonBody {

    public GroupSummary {
        topics = List.copyOf(topics);
    }

    /** The number of dead letters, and the store times of the first and the last. */
    public record Letters(long count, long oldestMillis, long newestMillis) {
        public static final Letters NONE = new Letters(0, 0, 0);

        /** These and those of another queue. */
        public Letters plus(Letters other) {
            if (count == 0 || other.count == 0) {
                return count == 0 ? other : this;
            }
            return new Letters(
                    count + other.count,
                    Math.min(oldestMillis, other.oldestMillis),
                    Math.max(newestMillis, other.newestMillis));
        }
    }

    /** The same group on both brokers. A member connects to each, so members don't add up. */
    public GroupSummary plus(GroupSummary other) {
        return new GroupSummary(
                group,
                Stream.concat(topics.stream(), other.topics.stream()).distinct().sorted().toList(),
                Lag.sum(Stream.of(lag, other.lag)),
                Stream.of(members, other.members).flatMapToLong(OptionalLong::stream).max(),
                consumeTps + other.consumeTps,
                isPaused || other.isPaused,
                isBroadcasting || other.isBroadcasting,
                deadLetters.plus(other.deadLetters));
    }

    public static GroupSummary read(JsonObject in) {
        return new GroupSummary(
                in.requireString("group"),
                in.arrayOrEmpty("topics").toStrings(),
                Lag.read(in.requireObject("lag")),
                Lag.optional(in, "members"),
                in.doubleOr("consumeTps", 0),
                in.booleanOr("paused", false),
                in.booleanOr("broadcasting", false),
                new Letters(
                        in.longOr("deadLetters", 0),
                        in.longOr("oldestDeadLetterMillis", 0),
                        in.longOr("newestDeadLetterMillis", 0)));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("group", group).strings("topics", topics).member("lag", lag);
        members.ifPresent(it -> out.member("members", it));
        out.member("consumeTps", consumeTps)
                .member("paused", isPaused)
                .member("broadcasting", isBroadcasting)
                .member("deadLetters", deadLetters.count);
        if (!deadLetters.equals(Letters.NONE)) {
            out.member("oldestDeadLetterMillis", deadLetters.oldestMillis)
                    .member("newestDeadLetterMillis", deadLetters.newestMillis);
        }
        out.endObject();
    }
}
