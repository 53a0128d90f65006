package io.apogeemq.console.topic;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All topics of a cluster, read with a few requests to each broker.
 *
 * @param topics by name
 * @param clusters the names of those that have a broker
 * @param problems why brokers are missing
 */
public record TopicDirectory(List<Topic> topics, List<String> clusters, List<String> problems) {
    public TopicDirectory {
        topics = List.copyOf(topics);
        clusters = List.copyOf(clusters);
        problems = List.copyOf(problems);
    }

    /** Asks the master of each broker name, or else its first slave. */
    public static TopicDirectory read(AdminClient admin) {
        List<BrokerNode> brokers = admin.cluster().brokers();
        Set<String> names = new HashSet<>();
        List<String> addresses = new ArrayList<>();
        for (BrokerNode broker : brokers) {
            if (names.add(broker.brokerName())) {
                addresses.add(broker.address());
            }
        }
        Set<String> ownTopics = ownTopics(brokers);
        SortedMap<String, Topic> all = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (Asked<List<TopicSummary>> asked :
                new Fanout()
                        .each(
                                addresses,
                                it ->
                                        Asked.of(
                                                it,
                                                () ->
                                                        admin.cluster()
                                                                .contents(it)
                                                                .topicSummaries()))) {
            if (asked.answer().isEmpty()) {
                problems.add(asked.server() + ": " + asked.problem());
            }
            for (TopicSummary row : asked.answer().orElse(List.of())) {
                all.merge(row.topic(), Topic.of(row, kind(row.topic(), ownTopics)), Topic::plus);
            }
        }
        return new TopicDirectory(
                List.copyOf(all.values()),
                brokers.stream().map(BrokerNode::cluster).distinct().toList(),
                problems);
    }

    /** The topics that brokers keep under their own names. */
    static Set<String> ownTopics(List<BrokerNode> brokers) {
        Set<String> names = new HashSet<>();
        for (BrokerNode broker : brokers) {
            names.add(broker.brokerName());
            names.add(broker.cluster());
            names.add(TopicName.replyTopic(broker.cluster()));
        }
        return names;
    }

    static Topic.Kind kind(String topic, Set<String> ownTopics) {
        if (TopicName.isRetry(topic)) {
            return Topic.Kind.RETRY;
        }
        if (TopicName.isDeadLetter(topic)) {
            return Topic.Kind.DEAD_LETTER;
        }
        // RocketMQ adds topics of this kind from release to release.
        return topic.startsWith("RMQ_SYS_")
                        || TopicName.isSystem(topic)
                        || ownTopics.contains(topic)
                ? Topic.Kind.SYSTEM
                : Topic.Kind.APPLICATION;
    }
}
