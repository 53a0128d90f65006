package io.apogeemq.common.message;

import io.apogeemq.common.group.GroupAttributes;
import java.util.OptionalInt;

/**
 * The priority of a message, which is the number of its queue. A topic has as many levels as
 * writable queues, and higher priorities share the last one.
 */
public final class Priority {
    public static final int NONE = -1;

    /** Attribute of a group: the percentage of its pops that take urgent messages first. */
    public static final String FACTOR = "priority.factor";

    private Priority() {}

    /** The value of {@link PropertyKeys#PRIORITY}. As in RocketMQ, a negative or unreadable one is {@link #NONE}. */
    public static int parse(String value) {
        try {
            return value.isEmpty() ? NONE : Math.max(NONE, Integer.parseInt(value));
        } catch (NumberFormatException e) {
            return NONE;
        }
    }

    public static OptionalInt of(MessageProperties properties) {
        int priority = parse(properties.getOr(PropertyKeys.PRIORITY, ""));
        return priority == NONE ? OptionalInt.empty() : OptionalInt.of(priority);
    }

    /** The queue for a priority, in a topic with so many. */
    public static int queue(int priority, int queues) {
        return Math.min(priority, Math.max(1, queues) - 1);
    }

    /** The value of {@link #FACTOR}; empty unless it is a number from 0 to 100. */
    public static OptionalInt factor(String value) {
        return GroupAttributes.URGENT_SHARE.parse(value).stream()
                .mapToInt(Long::intValue)
                .findAny();
    }
}
