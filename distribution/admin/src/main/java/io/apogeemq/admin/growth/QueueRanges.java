package io.apogeemq.admin.growth;

import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The offsets of a topic's queues on any kind of broker. */
public final class QueueRanges {
    private QueueRanges() {}

    /** Apache's brokers list only the queues for writing, though a topic that has shrunk has more to read. */
    public static SortedMap<MessageQueue, TopicOffset> of(
            BrokerContents broker, String brokerName, TopicConfig topic) {
        SortedMap<MessageQueue, TopicOffset> ranges =
                new TreeMap<>(broker.queues(topic.topicName()));
        for (int id = 0; id < topic.readQueueNums(); id++) {
            ranges.computeIfAbsent(
                    new MessageQueue(topic.topicName(), brokerName, id),
                    it -> new TopicOffset(0, broker.nextOffset(it.topic(), it.queueId()), 0));
        }
        return ranges;
    }

    /** The messages from a group's offsets to the ends. Without an offset, a whole queue counts. */
    public static long unread(
            Map<MessageQueue, TopicOffset> ranges, Function<MessageQueue, Long> offsetOrNull) {
        long unread = 0;
        for (var queue : ranges.entrySet()) {
            long offset = Objects.requireNonNullElse(offsetOrNull.apply(queue.getKey()), 0L);
            unread +=
                    Math.max(
                            0,
                            queue.getValue().maxOffset()
                                    - Math.max(offset, queue.getValue().minOffset()));
        }
        return unread;
    }
}
