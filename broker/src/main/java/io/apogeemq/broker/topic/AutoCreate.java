package io.apogeemq.broker.topic;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics on first send, from the template named by the producer. Source: broker spec,
 * "Topics" section 5.
 *
 * <p>Threads: {@link #plan} on any thread; {@link #create} takes the lock of the journal, so admin threads only.
 */
public final class AutoCreate {
    private static final Logger log = LoggerFactory.getLogger(AutoCreate.class);

    /** Limit for topics created by clients; administrators can create more. */
    public static final int MAX_TOPICS = 100_000;

    private final TopicConfigs topics;
    private final LiveConfig live;
    private final int maxTopics;

    public AutoCreate(TopicConfigs topics, LiveConfig live) {
        this(topics, live, MAX_TOPICS);
    }

    AutoCreate(TopicConfigs topics, LiveConfig live, int maxTopics) {
        this.topics = topics;
        this.live = live;
        this.maxTopics = maxTopics;
    }

    /**
     * Returns the topic to create; empty if the template does not allow it.
     *
     * @throws RequestRefused if there are too many topics
     * @param template an existing topic with the inherit permission
     * @param wantedQueues number of queues requested by the producer
     */
    public Optional<TopicConfig> plan(String topic, String template, int wantedQueues) {
        requireRoom(topic);
        if (template.equals(TopicName.AUTO_CREATE_TEMPLATE) && !live.autoCreateTopics()) {
            return Optional.empty();
        }
        return topics.find(template)
                .filter(config -> QueuePermission.isInherited(config.perm()))
                .map(config -> inherit(config, topic, wantedQueues));
    }

    /** Rejects the creation if there are too many topics. */
    public void requireRoom(String topic) {
        if (topics.size() >= maxTopics) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "topic["
                            + topic
                            + "] is not created by sending to it, the broker has "
                            + maxTopics
                            + " topics already: delete some, or create it (mqadmin updateTopic)");
        }
    }

    private static TopicConfig inherit(TopicConfig template, String topic, int wantedQueues) {
        int queues = Math.max(1, Math.min(wantedQueues, template.writeQueueNums()));
        return TopicConfig.of(topic, queues, queues, template.perm() & ~QueuePermission.INHERIT)
                .withTopicFilterType(template.topicFilterType())
                .withTopicSysFlag(template.topicSysFlag());
    }

    /** Creates the planned topic unless it exists by now. */
    public void create(TopicConfig planned) {
        if (topics.createIfAbsent(planned)) {
            log.info(
                    "topic created on first send topic={} queues={}",
                    planned.topicName(),
                    planned.writeQueueNums());
        }
    }
}
