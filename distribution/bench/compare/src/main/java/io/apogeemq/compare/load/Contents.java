package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Topic;
import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What the servers must have before a load begins.
 *
 * @param queues of each topic, in the whole cluster
 */
public record Contents(List<Topic> topics, int queues, List<String> groups)
        implements Serializable {
    public static final Contents NONE = new Contents(List.of(), 0, List.of());

    public static Contents oneTopic(Topic.Kind kind, int queues, int groups) {
        return new Contents(List.of(new Topic("topic", kind)), queues, groupNames(groups));
    }

    public static Contents plainTopics(int topics, int queues, int groups) {
        return new Contents(
                IntStream.range(0, topics)
                        .mapToObj(it -> new Topic("topic" + it, Topic.Kind.NORMAL))
                        .toList(),
                queues,
                groupNames(groups));
    }

    /** One topic in twenty has delayed messages, and one has transactions. */
    public static Contents mixedTopics(int topics, int queues, int groups) {
        return new Contents(
                IntStream.range(0, topics).mapToObj(Contents::mixedTopic).toList(),
                queues,
                groupNames(groups));
    }

    private static Topic mixedTopic(int number) {
        Topic.Kind kind =
                switch (number % 20) {
                    case 9 -> Topic.Kind.DELAY;
                    case 19 -> Topic.Kind.TRANSACTION;
                    default -> Topic.Kind.NORMAL;
                };
        return new Topic("topic" + number, kind);
    }

    private static List<String> groupNames(int count) {
        return IntStream.range(0, count).mapToObj(number -> "group" + number).toList();
    }
}
