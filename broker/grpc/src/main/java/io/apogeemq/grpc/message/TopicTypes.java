package io.apogeemq.grpc.message;

import apache.rocketmq.v2.MessageType;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of messages that a topic takes, by its attribute {@code message.type}. */
public final class TopicTypes {

    private static final Map<TopicType, List<MessageType>> ACCEPTED =
            Stream.of(TopicType.values())
                    .collect(Collectors.toMap(it -> it, TopicTypes::translated));

    private TopicTypes() {}

    /** All of them unless the attribute names one. */
    public static List<MessageType> acceptedBy(TopicConfig topic) {
        return ACCEPTED.get(topic.type());
    }

    private static List<MessageType> translated(TopicType type) {
        return type.accepted().stream().map(it -> MessageType.valueOf(it.name())).toList();
    }
}
