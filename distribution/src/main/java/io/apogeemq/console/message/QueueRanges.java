package io.apogeemq.console.message;

import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The offsets of the readable queues of a topic, from the brokers that respond.
 *
 * @param problems why queues are missing
 */
record QueueRanges(SortedMap<MessageQueue, TopicOffset> byQueue, List<String> problems) {
    static QueueRanges of(String topic, TopicReader reader) {
        SortedMap<MessageQueue, TopicOffset> ranges = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        if (reader.queues().isEmpty()) {
            problems.add(
                    "topic '"
                            + topic
                            + "' has no readable queue; give it the permission 6 with 'mqadmin"
                            + " updateTopic'");
        }
        for (String broker :
                reader.queues().stream().map(MessageQueue::brokerName).distinct().toList()) {
            try {
                ranges.putAll(reader.ranges(broker));
            } catch (MqException e) {
                problems.add(e.getMessage());
            }
        }
        return new QueueRanges(ranges, problems);
    }
}
