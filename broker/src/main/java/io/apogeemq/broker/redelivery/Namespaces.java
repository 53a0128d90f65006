package io.apogeemq.broker.redelivery;

import io.apogeemq.common.topic.TopicName;

/**
 * RocketMQ 4's namespaces: a client puts {@code namespace%} before its topics and groups. Source: wire spec,
 * client-behaviour, "namespace".
 */
public final class Namespaces {
    private Namespaces() {}

    /** The full name of a topic that a consumer of this group has named without its namespace. */
    public static String inThatOf(String group, String topic) {
        String namespace = group.substring(0, group.indexOf('%') + 1);
        int start =
                TopicName.isRetry(topic)
                        ? TopicName.RETRY_PREFIX.length()
                        : TopicName.isDeadLetter(topic) ? TopicName.DEAD_LETTER_PREFIX.length() : 0;
        return namespace.length() <= 1 || topic.startsWith(namespace, start)
                ? topic
                : topic.substring(0, start) + namespace + topic.substring(start);
    }
}
