package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import java.util.List;
import java.util.Optional;

/**
 * A broker's acknowledgement of a message or a batch.
 *
 * <p>If a topic de-duplicates, the receipt of a repeated message is that of its first copy. The
 * messages of a batch then need not follow each other, nor be in one queue.
 *
 * @param status how safely it is stored
 * @param messageIds the client-assigned message ids; one unless it was a batch
 * @param offsetMessageId the broker's own id, made of its address and the position in its
 *     CommitLog; of a batch all of them, joined with {@code ,}
 * @param queue its queue
 * @param queueOffset its offset in the queue; for a batch, that of the first message
 * @param transactionId the id by which a transaction goes on; of other messages their own id
 * @param regionId the region of the broker; may be empty
 * @param recallHandle cancels the message with {@link Producer#recall} until it is due; only of
 *     messages with a time of delivery, from brokers that support it
 */
public record SendReceipt(
        SendStatus status,
        List<String> messageIds,
        String offsetMessageId,
        MessageQueue queue,
        long queueOffset,
        String transactionId,
        String regionId,
        Optional<String> recallHandle) {

    public SendReceipt {
        requireNonNull(status, "status");
        messageIds = List.copyOf(messageIds);
        requireNonNull(offsetMessageId, "offsetMessageId");
        requireNonNull(queue, "queue");
        requireNonNull(transactionId, "transactionId");
        requireNonNull(regionId, "regionId");
        requireNonNull(recallHandle, "recallHandle");
    }

    /**
     * The receipt of one message of a batch.
     *
     * @param places of all its messages; empty if they follow each other
     */
    SendReceipt ofOne(int index, String itsOffsetMessageId, List<Place> places) {
        String id = messageIds.get(index);
        Place place = places.isEmpty() ? null : places.get(index);
        return new SendReceipt(
                status,
                List.of(id),
                itsOffsetMessageId,
                place == null
                        ? queue
                        : new MessageQueue(queue.topic(), queue.brokerName(), place.queueId()),
                place == null ? queueOffset + index : place.queueOffset(),
                id,
                regionId,
                Optional.empty());
    }

    /** The id of the message; for a batch, that of the first message. */
    public String messageId() {
        return messageIds.get(0);
    }
}
