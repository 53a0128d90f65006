package io.apogeemq.broker.topic;

import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores topics from the queues in the store if {@code topics.json} is lost or outdated. Messages
 * stay available; permissions and attributes but the queue type get their defaults.
 */
final class LostTopics {
    private static final Logger log = LoggerFactory.getLogger(LostTopics.class);

    private static final int MAX_LINES = 20;

    private LostTopics() {}

    /** The topics that have queues, but are neither configured nor deleted. */
    static List<TopicConfig> of(
            MessageReads store, TopicConfigs configured, Predicate<String> isDeleted) {
        List<TopicConfig> topics = new ArrayList<>();
        store.queueCounts()
                .forEach(
                        (topic, queues) -> {
                            if (isOrdinary(topic)
                                    && configured.find(topic).isEmpty()
                                    && !isDeleted.test(topic)) {
                                topics.add(restored(topic, queues, store.layoutOf(topic)));
                            }
                        });
        for (TopicConfig topic : topics.subList(0, Math.min(MAX_LINES, topics.size()))) {
            log.warn(
                    "topics.json is lost or outdated: this topic is created again,"
                            + " with its existing queues and default settings topic={} queues={}",
                    topic.topicName(),
                    topic.readQueueNums());
        }
        return topics;
    }

    private static TopicConfig restored(String topic, int queues, QueueLayout layout) {
        return TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE)
                .withAttributes(layout.attributes());
    }

    /** Whether queues of this name belong to a topic that users create. */
    static boolean isOrdinary(String topic) {
        return !TopicName.isSystem(topic)
                && !LightQueueName.isLight(topic)
                && TopicName.problem(topic).isEmpty();
    }
}
