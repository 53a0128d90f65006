package io.apogeemq.client.consumer;

/**
 * Common settings of a consumer's pulls.
 *
 * @param batchMessages maximum messages per pull
 * @param batchBytes maximum bytes per pull
 * @param carriesSubscription whether pulls contain the subscription, instead of heartbeats
 * @param carriesProgress whether pulls to the master commit the consume offset
 */
record PullStyle(
        int batchMessages, int batchBytes, boolean carriesSubscription, boolean carriesProgress) {

    /** Maximum messages per pull; Apache's brokers send fewer. */
    static final int DEFAULT_BATCH_MESSAGES = 1024;

    /** Maximum bytes per pull in the official client. */
    static final int DEFAULT_BATCH_BYTES = 256 * 1024;
}
