package io.apogeemq.client.offset;

import io.apogeemq.common.topic.MessageQueue;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The stored progress of one consumer group: for each queue the next queue offset to consume.
 *
 * <p>Threads: safe for any thread.
 */
public interface ConsumeOffsets {

    /** Nothing is stored for the queue. */
    long NONE = -1;

    /** The stored offset, or {@link #NONE}. Fails if the lookup fails. */
    CompletableFuture<Long> stored(MessageQueue queue);

    /**
     * Stores changed offsets. Does not wait for the brokers and does not fail; the next call
     * repeats lost updates.
     */
    void store(Map<MessageQueue, Long> offsets);

    /**
     * Call before the last {@link #store}, which nothing repeats, and wait for the result. That comes
     * within a second, and is never a failure.
     */
    default CompletableFuture<Void> prepareLastStore(Map<MessageQueue, Long> offsets) {
        return CompletableFuture.completedFuture(null);
    }

    /** Forgets the last stored offset of a released queue, which other members may change now. */
    void forget(MessageQueue queue);
}
