package io.apogeemq.store.read;

import static java.util.Objects.requireNonNull;

/**
 * A request for messages of one queue.
 *
 * @param queueOffset first wanted entry of the ConsumeQueue
 * @param maxMessages at least 1
 * @param maxBytes total size of the records; the first message is returned even if it is larger
 * @param takesBatches whether the reader unpacks batches itself. It then gets them whole, with messages
 *     before the offset, beyond {@code maxMessages} and of any tag, unless the filter reads properties
 */
public record ReadRequest(
        String topic,
        int queueId,
        long queueOffset,
        int maxMessages,
        int maxBytes,
        EntryFilter filter,
        boolean takesBatches) {

    /** A request for single messages. */
    public ReadRequest(
            String topic,
            int queueId,
            long queueOffset,
            int maxMessages,
            int maxBytes,
            EntryFilter filter) {
        this(topic, queueId, queueOffset, maxMessages, maxBytes, filter, false);
    }

    public ReadRequest {
        requireNonNull(topic, "topic");
        requireNonNull(filter, "filter");
        if (maxMessages < 1) {
            throw new IllegalArgumentException(
                    "maxMessages '" + maxMessages + "' must be at least 1");
        }
    }

    /** A request for the message at an offset. */
    public static ReadRequest one(String topic, int queueId, long queueOffset) {
        return new ReadRequest(topic, queueId, queueOffset, 1, 1, EntryFilter.ALL);
    }

    /** The same request from another offset on. */
    public ReadRequest from(long offset) {
        return new ReadRequest(topic, queueId, offset, maxMessages, maxBytes, filter, takesBatches);
    }
}
