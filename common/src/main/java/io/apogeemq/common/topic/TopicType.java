package io.apogeemq.common.topic;

import java.util.List;
import java.util.Map;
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
}
