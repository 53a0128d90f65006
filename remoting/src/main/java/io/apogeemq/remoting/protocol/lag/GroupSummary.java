package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A consumer group at a glance, on one broker or on several. Immutable.
 *
 * @param topics that it consumes, sorted, without its retry topic
 * @param members number of connected clients; empty if unknown
 * @param consumeTps messages delivered a second, over the last minute
 * @param isPaused whether it is paused in any topic
 * @param symptoms the worst first
 * @param throughput empty if a broker does not measure it
 * @param shares of the topics that are not idle
 */
public record GroupSummary(
        String group,
        List<String> topics,
        Lag lag,
        OptionalLong members,
        double consumeTps,
        boolean isPaused,
        boolean isBroadcasting,
        Letters deadLetters,
        List<Symptom> symptoms,
        Optional<Throughput> throughput,
        List<TopicShare> shares)
        implements JsonBody {

    public GroupSummary {
        topics = List.copyOf(topics);
        shares = List.copyOf(shares);
        // One broker may have old offsets of a group whose members now use only others.
        boolean hasMembers = members.orElse(0) > 0;
        symptoms =
                symptoms.stream()
                        .filter(it -> it != Symptom.NO_MEMBER || !hasMembers)
                        .distinct()
                        .sorted()
                        .toList();
    }

    /**
     * The number of dead letters, the store times of the first and the last, and how many are open.
     *
     * @param hasStates false if a broker keeps no states, so that all of its letters count as open
     */
    public record Letters(
            long count, long oldestMillis, long newestMillis, long open, boolean hasStates) {
        public static final Letters NONE = new Letters(0, 0, 0);

        /** Without states. */
        public Letters(long count, long oldestMillis, long newestMillis) {
            this(count, oldestMillis, newestMillis, count, false);
        }

        /** These and those of another queue. */
        public Letters plus(Letters other) {
            if (count == 0 || other.count == 0) {
                return count == 0 ? other : this;
            }
            return new Letters(
                    count + other.count,
                    Math.min(oldestMillis, other.oldestMillis),
                    Math.max(newestMillis, other.newestMillis),
                    open + other.open,
                    hasStates && other.hasStates);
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
                deadLetters.plus(other.deadLetters),
                Stream.concat(symptoms.stream(), other.symptoms.stream()).toList(),
                Throughput.sum(Stream.of(throughput, other.throughput)),
                Stream.concat(shares.stream(), other.shares.stream()).toList());
    }

    public static GroupSummary read(JsonObject in) {
        List<String> named =
                in.arrayOrEmpty("symptoms").toStrings(); // a later release may know more
        return new GroupSummary(
                in.requireString("group"),
                in.arrayOrEmpty("topics").toStrings(),
                in.requireObject("lag").as(Lag.class),
                in.has("members")
                        ? OptionalLong.of(in.requireLong("members"))
                        : OptionalLong.empty(),
                in.doubleOr("consumeTps", 0),
                in.booleanOr("paused", false),
                in.booleanOr("broadcasting", false),
                new Letters(
                        in.longOr("deadLetters", 0),
                        in.longOr("oldestDeadLetterMillis", 0),
                        in.longOr("newestDeadLetterMillis", 0),
                        in.longOr("openDeadLetters", in.longOr("deadLetters", 0)),
                        in.has("openDeadLetters")),
                Stream.of(Symptom.values()).filter(it -> named.contains(it.name())).toList(),
                in.optional("throughput", Throughput::read),
                in.arrayOrEmpty("shares").toObjects(TopicShare.class));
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
        if (deadLetters.hasStates) {
            out.member("openDeadLetters", deadLetters.open);
        }
        if (!symptoms.isEmpty()) {
            out.strings("symptoms", symptoms.stream().map(Symptom::name).toList());
        }
        throughput.ifPresent(it -> out.member("throughput", it));
        if (!shares.isEmpty()) {
            out.objects("shares", shares);
        }
        out.endObject();
    }
}
