package io.apogeemq.admin.operations.growth;

import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.group.GroupName;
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
    /** No request tells how many queues a topic once had. The search for them ends after so many empty ones. */
    private static final int EMPTY_IN_A_ROW = 32;

    private QueueRanges() {}

    /** Apache's brokers list only the queues for writing, though a topic that has shrunk has more to read. */
    public static SortedMap<MessageQueue, TopicOffset> of(
            BrokerContents broker, String brokerName, TopicConfig topic) {
        SortedMap<MessageQueue, TopicOffset> ranges =
                new TreeMap<>(broker.queues(topic.topicName()));
        for (int id = 0; id < topic.readQueueNums(); id++) {
            ranges.computeIfAbsent(
                    new MessageQueue(topic.topicName(), brokerName, id), it -> range(broker, it));
        }
        return ranges;
    }

    /**
     * The queues that have messages, also those that the topic has lost by shrinking.
     *
     * @param queues as many as it is known to have had
     * @param listed those that need not be asked for
     */
    public static SortedMap<MessageQueue, TopicOffset> stored(
            BrokerContents broker,
            String brokerName,
            String topic,
            int queues,
            Map<MessageQueue, TopicOffset> listed) {
        int beyond = GroupName.ofRetryOrDeadLetterTopic(topic).isPresent() ? 1 : EMPTY_IN_A_ROW;
        SortedMap<MessageQueue, TopicOffset> ranges = new TreeMap<>();
        for (int id = 0, end = Math.max(queues, listed.size()) + beyond; id < end; id++) {
            var queue = new MessageQueue(topic, brokerName, id);
            TopicOffset range =
                    listed.containsKey(queue) ? listed.get(queue) : range(broker, queue);
            if (range.maxOffset() > 0) {
                end = Math.max(end, id + 1 + beyond);
            }
            if (range.maxOffset() > range.minOffset()) {
                ranges.put(queue, range);
            }
        }
        return ranges;
    }

    private static TopicOffset range(BrokerContents broker, MessageQueue queue) {
        long end = broker.nextOffset(queue.topic(), queue.queueId());
        return new TopicOffset(
                end == 0 ? 0 : broker.minOffset(queue.topic(), queue.queueId()), end, 0);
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
