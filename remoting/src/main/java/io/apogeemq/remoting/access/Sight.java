package io.apogeemq.remoting.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What lists show to one sender: the topics and groups on which it has any right, or all with a right on the cluster.
 * It logs no refusal, because a row that is left out is none.
 *
 * <p>Threads: safe for any thread. It is meant for one request.
 *
 * @param isWhole whether the sender may also see the servers' own state
 */
public record Sight(boolean isWhole, Predicate<String> topics, Predicate<String> groups) {
    public static final Sight WHOLE = new Sight(true, any -> true, any -> true);

    public boolean hasTopic(String topic) {
        return topics.test(topic);
    }

    public boolean hasGroup(String group) {
        return groups.test(group);
    }

    /** An empty name stands for none. A group shows the topics that it consumes. */
    public boolean hasEither(String group, String topic) {
        return group.isEmpty() ? hasTopic(topic) : hasGroup(group);
    }

    /** The entries of a table whose keys are visible, in their order. */
    public static <V> Map<String, V> part(Map<String, V> table, Predicate<String> isVisible) {
        Map<String, V> part = new LinkedHashMap<>(table);
        part.keySet().removeIf(isVisible.negate());
        return part;
    }
}
