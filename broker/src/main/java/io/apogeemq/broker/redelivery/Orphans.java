package io.apogeemq.broker.redelivery;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageAppends;
import java.util.function.UnaryOperator;

/**
 * Messages that wait in an internal topic and must not arrive any more: their topic was deleted, or they are retries that an
 * administrator has dropped. A drop is stored as the deletion of a topic that can't exist, so it is replicated, backed up and
 * forgotten like one.
 */
public final class Orphans {
    private Orphans() {}

    /** Deleting this name drops the waiting retries that a group has of one topic. */
    public static String retriesOf(String retryTopic, String origin) {
        String group = retryTopic.substring(TopicName.RETRY_PREFIX.length());
        return retryTopic + "++" + Namespaces.inThatOf(group, origin);
    }

    public static boolean contains(MessageAppends store, SourceRecord parked) {
        return contains(
                store,
                parked.property(PropertyKeys.REAL_TOPIC),
                parked::property,
                parked.physicalOffset());
    }

    /** @param properties gives an empty text for one that is absent */
    public static boolean contains(
            MessageAppends store,
            String target,
            UnaryOperator<String> properties,
            long physicalOffset) {
        return store.wasDeletedAfter(target, physicalOffset)
                || (TopicName.isRetry(target)
                        && store.wasDeletedAfter(
                                retriesOf(target, properties.apply(PropertyKeys.RETRY_TOPIC)),
                                physicalOffset));
    }
}
