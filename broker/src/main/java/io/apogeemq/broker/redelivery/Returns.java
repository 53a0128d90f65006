package io.apogeemq.broker.redelivery;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;

/** Copies of messages that a group could not process, and the topics for them. */
public final class Returns {
    private Returns() {}

    public static TopicConfig retryTopic(SubscriptionGroupConfig group) {
        int queues = Math.max(1, group.retryQueueNums());
        return TopicConfig.of(
                GroupName.retryTopic(group.groupName()),
                queues,
                queues,
                QueuePermission.READ_WRITE);
    }

    public static TopicConfig deadLetterTopic(SubscriptionGroupConfig group) {
        return TopicConfig.of(
                GroupName.deadLetterTopic(group.groupName()), 1, 1, QueuePermission.READ_WRITE);
    }

    /** @param origin the topic that the message was sent to */
    public static Copy deadLetter(SourceRecord message, String origin, String topic) {
        return copy(message, origin, topic, 0)
                .with(PropertyKeys.DLQ_ORIGIN_TOPIC, origin)
                .with(PropertyKeys.DLQ_ORIGIN_MESSAGE_ID, originId(message))
                .trimmedFully();
    }

    /** A copy without the properties of an earlier delay, and with the first topic and id. */
    public static Copy copy(SourceRecord message, String origin, String topic, int queueId) {
        return Copy.of(message, topic, queueId)
                .without(
                        PropertyKeys.DELAY,
                        PropertyKeys.REAL_TOPIC,
                        PropertyKeys.REAL_QUEUE_ID,
                        PropertyKeys.DLQ_MEMBERS_DIFFER,
                        PropertyKeys.DLQ_REASON)
                .with(PropertyKeys.RETRY_TOPIC, origin)
                .with(PropertyKeys.ORIGIN_MESSAGE_ID, originId(message))
                .withReconsumeTimes(message.reconsumeTimes() + 1);
    }

    /** The topic that the message was sent to, as far as it tells. */
    public static String originTopic(SourceRecord message) {
        String first = message.property(PropertyKeys.RETRY_TOPIC);
        return first.isEmpty() || failsFirst(message) ? message.topic() : first;
    }

    private static String originId(SourceRecord message) {
        String first = message.property(PropertyKeys.ORIGIN_MESSAGE_ID);
        return first.isEmpty() || failsFirst(message) ? message.offsetId() : first;
    }

    /** A message that was sent on may still name the origin of its earlier retries. */
    private static boolean failsFirst(SourceRecord message) {
        return !TopicName.isRetry(message.topic()) && !TopicName.isDeadLetter(message.topic());
    }
}
