package io.apogeemq.console.topic;

import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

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
    public static TopicDirectory read(AdminClient admin, Roster roster) {
        List<BrokerNode> brokers = roster.registered();
        var ownTopics = new SystemTopics(brokers);
        Answers<List<TopicSummary>> answers =
                roster.all().ask(it -> admin.cluster().contents(it.address()).topicSummaries());
        SortedMap<String, Topic> all = new TreeMap<>();
        for (List<TopicSummary> rows : answers.values()) {
            for (TopicSummary row : rows) {
                all.merge(row.topic(), Topic.of(row, kind(row.topic(), ownTopics)), Topic::plus);
            }
        }
        return new TopicDirectory(
                List.copyOf(all.values()),
                brokers.stream().map(BrokerNode::cluster).distinct().toList(),
                answers.problems());
    }

    /** With a topic that has just been created. */
    TopicDirectory with(Topic created) {
        return new TopicDirectory(
                Stream.concat(without(created.name()).topics.stream(), Stream.of(created))
                        .sorted(Comparator.comparing(Topic::name))
                        .toList(),
                clusters,
                problems);
    }

    /** Without a topic that has just been deleted. */
    TopicDirectory without(String name) {
        return new TopicDirectory(
                topics.stream().filter(it -> !it.name().equals(name)).toList(), clusters, problems);
    }

    static Topic.Kind kind(String topic, SystemTopics ownTopics) {
        if (TopicName.isRetry(topic)) {
            return Topic.Kind.RETRY;
        }
        if (TopicName.isDeadLetter(topic)) {
            return Topic.Kind.DEAD_LETTER;
        }
        return ownTopics.contains(topic) ? Topic.Kind.SYSTEM : Topic.Kind.APPLICATION;
    }
}
