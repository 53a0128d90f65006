package io.apogeemq.common.topic;

import java.time.Duration;

/** What sets a topic apart from a plain one. It can be of several kinds, unless {@link TopicPair} forbids it. */
public enum TopicKind {
    PACKED("queue.type=BatchCQ"),
    PRIORITY("message.type=PRIORITY"),
    LITE("message.type=LITE"),
    DEDUPLICATED("dedup.window"),
    OWN_RETENTION("retention"),
    ARCHIVED("a retention longer than fileReservedTime"),
    INTERNAL("the name of a retry, dead-letter or system topic");

    private final String sign;

    TopicKind(String sign) {
        this.sign = sign;
    }

    /** What a topic of this kind has, in words. */
    public String sign() {
        return sign;
    }

    /** Whether a topic is of this kind, on a broker that keeps its log for so long. */
    public boolean includes(TopicConfig topic, Duration fileReservedTime) {
        String name = topic.topicName();
        return switch (this) {
            case PACKED -> topic.isPacked();
            case PRIORITY -> topic.type() == TopicType.PRIORITY;
            case LITE -> topic.type() == TopicType.LITE;
            case DEDUPLICATED -> TopicAttributes.DEDUP_WINDOW.in(topic.attributes()).isPresent();
            case OWN_RETENTION -> Retention.of(topic).isPresent();
            case ARCHIVED -> Retention.isLongerThan(topic, fileReservedTime);
            case INTERNAL ->
                    TopicName.isSystem(name)
                            || TopicName.isRetry(name)
                            || TopicName.isDeadLetter(name);
        };
    }
}
