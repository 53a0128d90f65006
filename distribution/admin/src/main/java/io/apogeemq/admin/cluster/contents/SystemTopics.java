package io.apogeemq.admin.cluster.contents;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.TopicName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells the topics that brokers keep for themselves. Immutable. */
public final class SystemTopics {
    private final Set<String> namedAfterBrokers = new HashSet<>();

    public SystemTopics(List<BrokerNode> brokers) {
        for (BrokerNode broker : brokers) {
            namedAfterBrokers.add(broker.brokerName());
            namedAfterBrokers.add(broker.cluster());
            namedAfterBrokers.add(TopicName.replyTopic(broker.cluster()));
        }
    }

    /** Retry and dead-letter topics belong to their groups, so they don't count. */
    public boolean contains(String topic) {
        // RocketMQ adds topics with this prefix from release to release.
        return topic.startsWith("RMQ_SYS_")
                || TopicName.isSystem(topic)
                || namedAfterBrokers.contains(topic);
    }

    /** Whether one of those is an ordinary topic apart from its name, so that an application may keep messages there. */
    public boolean mayBeUsedByApplications(String topic) {
        return topic.equals(TopicName.BENCHMARK)
                || (namedAfterBrokers.contains(topic) && !topic.endsWith(TopicName.REPLY_SUFFIX));
    }
}
