package io.apogeemq.client.producer;

import io.apogeemq.client.error.MessageTooLargeException;
import io.apogeemq.common.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a list of messages into batches that can be sent.
 *
 * <pre>{@code
 * for (List<Message> batch : MessageBatches.split(messages, 1024 * 1024)) {
 *     producer.send(batch);
 * }
 * }</pre>
 *
 * <p>
 */
public final class MessageBatches {
    /** Default batch size: large enough for throughput, far below the limit. */
    public static final int DEFAULT_BYTES = 1024 * 1024;

    /** Lengths, flag and checksum of one message in a batch. */
    private static final int FIXED_BYTES = 22;

    /** Properties added by the client: names and values of id and WAIT. */
    private static final int ADDED_PROPERTY_BYTES = 96;

    private MessageBatches() {}

    /**
     * Splits messages into batches of at most this size, in order.
     *
     * @throws MessageTooLargeException if a single message is larger
     */
    public static List<List<Message>> split(List<Message> messages, int maxBytes) {
        List<List<Message>> batches = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < messages.size(); i++) {
            long size = sizeInBatch(messages.get(i));
            if (size > maxBytes) {
                throw new MessageTooLargeException(
                        "message " + i + " of the list", size, maxBytes, "send it alone");
            }
            if (bytes + size > maxBytes) {
                batches.add(List.copyOf(messages.subList(start, i)));
                start = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (start < messages.size()) {
            batches.add(List.copyOf(messages.subList(start, messages.size())));
        }
        return List.copyOf(batches);
    }

    /** Maximum size of a message in a batch. */
    static long sizeInBatch(Message message) {
        return (long) FIXED_BYTES
                + message.body().length
                + message.properties().encodeToBytes().length
                + ADDED_PROPERTY_BYTES;
    }
}
