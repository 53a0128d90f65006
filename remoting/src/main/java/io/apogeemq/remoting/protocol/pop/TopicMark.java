package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;

/** Where a popped message is stored: in the topic itself, or in one of the group's two retry topics for it. */
public enum TopicMark {
    ORIGINAL,
    RETRY_V1,
    RETRY_V2;

    /** Its number in receipts and headers. */
    public int code() {
        return switch (this) {
            case ORIGINAL -> 0;
            case RETRY_V1 -> 1;
            case RETRY_V2 -> 2;
        };
    }

    /** @throws MqException (caller) if no mark has this number */
    public static TopicMark of(long code) {
        if (code < 0 || code > 2) {
            throw new MqException(
                    ErrorCategory.CALLER, "topic mark '" + code + "' is none of 0, 1 and 2");
        }
        return code == 0 ? ORIGINAL : code == 1 ? RETRY_V1 : RETRY_V2;
    }

    /** The topic that stores such messages of a popped topic. */
    public String storedTopic(String group, String topic) {
        return switch (this) {
            case ORIGINAL -> topic;
            case RETRY_V1 -> GroupName.popRetryTopic(group, topic);
            case RETRY_V2 -> GroupName.popRetryTopicV2(group, topic);
        };
    }

    /** The popped topic that a request means: clients name either that or one of the group's retry topics for it. */
    public static String poppedTopic(String group, String named) {
        return isPopRetryTopic(group, named) ? named.substring(separator(group) + 1) : named;
    }

    /** Whether a topic has the name of one of the group's POP retry topics. */
    public static boolean isPopRetryTopic(String group, String topic) {
        int separator = separator(group);
        return TopicName.isRetry(topic)
                && topic.length() > separator + 1
                && topic.startsWith(group, TopicName.RETRY_PREFIX.length())
                && (topic.charAt(separator) == '_' || topic.charAt(separator) == '+');
    }

    private static int separator(String group) {
        return TopicName.RETRY_PREFIX.length() + group.length();
    }
}
