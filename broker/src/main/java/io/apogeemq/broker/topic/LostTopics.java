package io.apogeemq.broker.topic;

import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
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

    /**
     * The topics that have queues, but are neither configured nor deleted.
     *
     * @param isDeleted gets a topic and the number of its queues
     */
    static List<TopicConfig> of(
            MessageReads store, TopicConfigs configured, BiPredicate<String, Integer> isDeleted) {
        List<TopicConfig> topics = new ArrayList<>();
        store.queueCounts()
                .forEach(
                        (topic, queues) -> {
                            if (isOrdinary(topic)
                                    && configured.find(topic).isEmpty()
                                    && !isDeleted.test(topic, queues)) {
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

    /** A member that has missed a part of the log may have the empty queues of a topic that was deleted in it. */
    static boolean isEmpty(MessageReads store, String topic, int queues) {
        return IntStream.range(0, queues)
                .allMatch(id -> store.minOffset(topic, id) >= store.maxOffset(topic, id));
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
