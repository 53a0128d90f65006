package io.apogeemq.broker.send.dedup;

/**
 * What the receipt of a stored message said.
 *
 * @param queueId the queue that it was sent to
 * @param queueOffset of a message that waits: in the queue where it does
 * @param offsetId names the broker that stored it, which may be an earlier master
 * @param dueMillis its time of delivery; 0 if it has none
 * @param endOffset the log must be confirmed up to here before a repeat is acknowledged
 */
public record FirstCopy(
        int queueId,
        long queueOffset,
        String offsetId,
        String uniqueKey,
        long dueMillis,
        long endOffset) {}
