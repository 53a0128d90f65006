package io.apogeemq.broker.offset;

import io.apogeemq.store.MessageReads;
import java.util.Optional;

/**
 * Where a group stands among the messages that a queue has now. Lag and resets both count from here.
 *
 * @param committed as recorded, perhaps outside the queue; or {@link ConsumerOffsets#NO_OFFSET}
 * @param begin of the queue
 * @param end of the queue, as consumers see it
 * @param open empty if the group has no leases
 */
public record QueueStanding(long committed, long begin, long end, Optional<OpenMessages> open) {

    /** The offset is read before the end, which only grows. */
    public static QueueStanding of(long committed, MessageReads store, String topic, int queueId) {
        long begin = store.minOffset(topic, queueId);
        long end = Math.max(begin, store.maxOffset(topic, queueId));
        return new QueueStanding(committed, begin, end, Optional.empty());
    }

    /** The committed offset, or a lease below it, which a switch from pop to pull leaves. */
    public long firstOpen() {
        return open.map(it -> Math.min(it.oldest(), committed)).orElse(committed);
    }

    /** Whether the group has consumed here, and has messages left. */
    public boolean isBehind() {
        return hasOffset() && next() < end;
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
