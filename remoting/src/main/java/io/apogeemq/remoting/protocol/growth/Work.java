package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.List;

/**
 * Something unfinished that a broker holds, and what to do about it before its topic, or the broker,
 * can go. GET_UNFINISHED_WORK (30075) is answered with a list of them.
 *
 * @param count of messages or the like; 0 only if there are none, else it may be too high
 * @param words for the operator
 * @param topic where the messages to carry are stored
 * @param group whose they are
 * @param ranges of that topic
 * @param needs topics that must be on the same broker for the group to get them
 */
public record Work(
        Fate fate,
        long count,
        @Wire.Default String words,
        @Wire.Default String topic,
        @Wire.Default String group,
        List<CopyRange> ranges,
        List<String> needs)
        implements BoundBody {
    /** A fate of a later release is read as AWAITED. */
    public enum Fate {
        /** It must end where it is. */
        AWAITED,
        /** Its messages are copied to the other broker. */
        CARRIED,
        /** A consumer may be at work on it. The topic is not read elsewhere until that ends. */
        IN_HAND,
        /** It stays behind, and the operator is told. */
        LEFT,
        /** It can neither follow its topic nor stay without it, so a move needs the operator's consent. */
        LOST;

        static Fate named(String name) {
            return WireEnum.constantOr(name, AWAITED);
        }
    }

    public static Work of(Fate fate, long count, String words) {
        return new Work(fate, count, words, "", "", List.of(), List.of());
    }

    /** Messages that a group must consume here, unless the operator ignores the group or their topic. */
    public static Work unconsumed(String group, String topic, long count, String what) {
        String words = "group '%s' %s of '%s'".formatted(group, what, topic);
        return new Work(Fate.AWAITED, count, words, topic, group, List.of(), List.of());
    }

    public static Work inHand(String group, String words) {
        return new Work(Fate.IN_HAND, 1, words, "", group, List.of(), List.of());
    }

    public static Work carried(
            String topic, String group, List<CopyRange> ranges, List<String> needs) {
        long count = ranges.stream().mapToLong(it -> it.endOffset() - it.fromOffset()).sum();
        return new Work(Fate.CARRIED, count, "", topic, group, ranges, needs);
    }

    /** Messages that are to be kept for longer than the log, and that only this broker serves. */
    public static Work history(String topic, long count, String retention) {
        String words =
                "%d messages of topic '%s', whose retention is %s"
                        .formatted(count, topic, retention);
        return new Work(Fate.LEFT, count, words, topic, "", List.of(), List.of());
    }

    public boolean isHistory() {
        return fate == Fate.LEFT && !topic.isEmpty();
    }

    public static List<Work> listOf(byte[] body) {
        return WireJson.object(body).arrayOrEmpty("work").toObjects(Work.class);
    }
}
