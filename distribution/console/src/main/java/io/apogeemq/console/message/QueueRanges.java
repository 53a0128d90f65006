package io.apogeemq.console.message;

import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The offsets of the readable queues of a topic, from the brokers that respond.
 *
 * @param problems why queues are missing
 */
record QueueRanges(SortedMap<MessageQueue, TopicOffset> byQueue, List<String> problems) {
    static QueueRanges of(Lineup brokers, String topic, TopicReader reader) {
        SortedMap<MessageQueue, TopicOffset> ranges = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        if (reader.queues().isEmpty()) {
            problems.add(
                    "topic '"
                            + topic
                            + "' has no readable queue; give it the permission 6 with 'mqadmin"
                            + " updateTopic'");
        }
        Set<String> readable =
                reader.queues().stream().map(MessageQueue::brokerName).collect(Collectors.toSet());
        Answers<Map<MessageQueue, TopicOffset>> answers =
                brokers.ask(
                        it ->
                                readable.contains(it.brokerName())
                                        ? reader.ranges(it.brokerName())
                                        : Map.of());
        answers.requireAllowed().values().forEach(ranges::putAll);
        problems.addAll(answers.problems());
        return new QueueRanges(ranges, problems);
    }
}
