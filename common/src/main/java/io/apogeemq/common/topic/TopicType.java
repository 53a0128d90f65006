package io.apogeemq.common.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The attribute {@code message.type}: what a topic takes, and what its queues mean. */
public enum TopicType {
    UNSPECIFIED,
    NORMAL,
    FIFO,
    DELAY,
    TRANSACTION,
    MIXED,
    /** Its messages are also entered in channels. */
    LITE,
    /** Its queues are levels of priority. */
    PRIORITY;

    private static final Map<String, TopicType> BY_NAME =
            Stream.of(values()).collect(Collectors.toMap(TopicType::name, it -> it));

    /** Hot: no allocation. */
    static TopicType in(Map<String, String> attributes) {
        return BY_NAME.getOrDefault(
                attributes.get(TopicConfig.ATTRIBUTE_MESSAGE_TYPE), UNSPECIFIED);
    }

    /** The types of message that gRPC clients may send. Older SDKs fail on a route that names a newer type. */
    public List<TopicType> accepted() {
        return this == UNSPECIFIED || this == MIXED
                ? List.of(NORMAL, FIFO, DELAY, TRANSACTION)
                : List.of(this);
    }

    /**
     * The queue for a copy of a message.
     *
     * @param level where it ranked before; negative if it did not
     * @param any the queue to take if all are alike
     */
    public int queueOfCopy(int level, int queues, int any) {
        return this == PRIORITY && level >= 0 ? Math.min(level, Math.max(1, queues) - 1) : any;
    }

    /** Why such a topic can't be moved to another broker; empty if it can. */
    public Optional<String> whyImmovable() {
        return this == LITE
                ? Optional.of("has lite topics, whose offsets can't be moved")
                : Optional.empty();
    }

    /** Why a key of such a topic can't change its broker in order; empty if it can. */
    public Optional<String> whyOrderEndsAtBroker() {
        return this == LITE
                ? Optional.of("each broker orders only its own part of a lite topic")
                : Optional.empty();
    }

    /** What its messages lose in a topic of another type; empty if nothing. */
    public Optional<String> lostElsewhere() {
        return switch (this) {
            case PRIORITY -> Optional.of("their priority");
            case LITE -> Optional.of("their lite groups");
            default -> Optional.empty();
        };
    }

    /**
     * A topic on one broker.
     *
     * @param setting asks that broker for the value of a setting; null if it has none
     */
    public record Placement(String broker, int queues, UnaryOperator<String> setting) {}

    /** What consumers notice when the messages of such a topic go to other queues. */
    public List<String> effects(String topic, Placement from, Placement to) {
        if (this != PRIORITY) {
            return List.of();
        }
        List<String> effects = new ArrayList<>();
        if (from.queues != to.queues) {
            effects.add(
                    "topic '%s' has %d priority levels on '%s' and gets %d on '%s', so priorities of %d and above are ranked differently, and new messages may overtake more urgent ones that wait"
                            .formatted(
                                    topic,
                                    from.queues,
                                    from.broker,
                                    to.queues,
                                    to.broker,
                                    Math.min(from.queues, to.queues)));
        }
        if (isDescending(from) != isDescending(to)) {
            effects.add(
                    "priorityOrderAsc differs between '%s' and '%s', so the priorities of topic '%s' are reversed there"
                            .formatted(from.broker, to.broker, topic));
        }
        return effects;
    }

    private static boolean isDescending(Placement at) {
        return "false".equalsIgnoreCase(at.setting.apply("priorityOrderAsc"));
    }
}
