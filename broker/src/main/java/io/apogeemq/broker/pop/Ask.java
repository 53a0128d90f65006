package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.EntryFilter;

/**
 * What a pop or a notification looks for.
 *
 * @param queueId negative: any queue of the topic. The retry topics are read in any case
 * @param startsAtFirst whether a group without an offset begins at the first message
 */
record Ask(
        String group,
        String topic,
        int queueId,
        EntryFilter filter,
        boolean isOrderly,
        String attemptId,
        boolean startsAtFirst) {

    /** For any message. */
    static Ask of(String group, String topic, int queueId) {
        return new Ask(group, topic, queueId, EntryFilter.ALL, false, "", true);
    }

    boolean reads(String storedTopic, int storedQueueId) {
        return queueId < 0 || queueId == storedQueueId || !storedTopic.equals(topic);
    }

    /** Whether a pop would find something, or pass messages that it does not want. Takes nothing. */
    boolean hasWork(PopTopic popped, int queueCount, MessageReads store) {
        for (int id = Math.max(0, queueId); id < (queueId < 0 ? queueCount : queueId + 1); id++) {
            if (hasWork(popped.queue(TopicMark.ORIGINAL, id), store)) {
                return true;
            }
        }
        for (PopQueue queue : popped.retryQueues()) {
            if (hasWork(queue, store)) {
                return true;
            }
        }
        return false;
    }

    boolean hasWork(PopQueue queue, MessageReads store) {
        long next = queue.next(isOrderly);
        if (next == ConsumerOffsets.NO_OFFSET) {
            next = store.minOffset(queue.topic(), queue.queueId());
        }
        return (next != PopQueue.BLOCKED && next < store.maxOffset(queue.topic(), queue.queueId()))
                || queue.hasReturned(isOrderly, attemptId);
    }

    /** For the log, so without what the client has chosen freely. */
    @Override
    public String toString() {
        return topic + '@' + group;
    }
}
