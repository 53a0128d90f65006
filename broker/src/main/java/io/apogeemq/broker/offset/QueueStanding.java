package io.apogeemq.broker.offset;

import io.apogeemq.store.MessageReads;

/**
 * Where a group stands among the messages that a queue has now. Lag and resets both count from here.
 *
 * @param committed as recorded, perhaps outside the queue; or {@link ConsumerOffsets#NO_OFFSET}
 * @param begin of the queue
 * @param end of the queue, as consumers see it
 */
public record QueueStanding(long committed, long begin, long end) {

    /** Reads the offset before the end, which only grows. */
    public static QueueStanding of(
            ConsumerOffsets offsets, MessageReads store, String group, String topic, int queueId) {
        long committed = offsets.committed(group, topic, queueId);
        long begin = store.minOffset(topic, queueId);
        return new QueueStanding(
                committed, begin, Math.max(begin, store.maxOffset(topic, queueId)));
    }

    public boolean hasOffset() {
        return committed != ConsumerOffsets.NO_OFFSET;
    }

    /** Offset of the first stored message that is not consumed. Without an offset, none is. */
    public long next() {
        return within(committed);
    }

    /** The nearest offset from {@code begin} to {@code end}. */
    public long within(long offset) {
        return Math.min(Math.max(offset, begin), end);
    }
}
