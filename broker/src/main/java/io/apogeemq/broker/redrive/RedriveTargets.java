package io.apogeemq.broker.redrive;

import io.apogeemq.broker.topic.SystemTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;

/**
 * Decides which topics dead letters can be sent to.
 *
 * <p>Threads: safe for any thread.
 */
public final class RedriveTargets {
    private final TopicConfigs topics;
    private final SystemTopics systemTopics;

    public RedriveTargets(TopicConfigs topics, SystemTopics systemTopics) {
        this.topics = topics;
        this.systemTopics = systemTopics;
    }

    boolean exists(String topic) {
        return topics.find(topic).isPresent();
    }

    /** Why nothing can be sent to the topic; empty if it can. */
    String problem(String topic) {
        if (topic.isEmpty()) {
            return "the message does not say which topic it came from: name a target topic";
        }
        if (systemTopics.contains(topic) || TopicName.isDeadLetter(topic)) {
            return "topic '" + topic + "' is internal: name one that applications consume";
        }
        TopicConfig found = topics.find(topic).orElse(null);
        if (found == null) {
            return "topic '"
                    + topic
                    + "' does not exist on this broker: "
                    + (TopicName.isRetry(topic)
                            ? "start a consumer of the group, which creates it"
                            : "create it (mqadmin updateTopic) or name another one");
        }
        if (!QueuePermission.isWritable(found.perm()) || found.writeQueueNums() < 1) {
            return "topic '" + topic + "' accepts no messages: give it the permission to write";
        }
        return "";
    }

    /** A queue of the topic, the next one for the next number. */
    int queue(String topic, long number) {
        return (int) (number % Math.max(1, topics.queuesInUse(topic)));
    }
}
