package io.apogeemq.client.consumer;

/**
 * Common settings of a consumer's pulls.
 *
 * @param batchMessages maximum messages per pull
 * @param batchBytes maximum bytes per pull
 * @param grows whether pulls are larger than that while the consumer is fast
 * @param carriesSubscription whether pulls contain the subscription, instead of heartbeats
 * @param carriesProgress whether pulls to the master commit the consume offset
 */
record PullStyle(
        int batchMessages,
        int batchBytes,
        boolean grows,
        boolean carriesSubscription,
        boolean carriesProgress) {

    /** Maximum messages per pull; Apache's brokers send fewer. */
    static final int DEFAULT_BATCH_MESSAGES = 1024;

    /** Maximum bytes per pull in the official client. */
    static final int DEFAULT_BATCH_BYTES = 256 * 1024;

    private static final int GROWTH = 4;
    private static final int USUAL_COMPRESSION = 4;

    /** At this rate a grown pull is consumed in a tenth of a second. */
    private static final int FAST_MESSAGES_PER_MILLI = 40;

    /**
     * By how much the next pull exceeds the maximum. Large pulls cost both sides less for each message,
     * but a slow consumer would only hold them in memory.
     *
     * @param consumed messages since the last pull
     * @param millis since the last pull
     */
    int growth(long consumed, long millis) {
        return grows && millis >= 0 && consumed > FAST_MESSAGES_PER_MILLI * (millis + 1)
                ? GROWTH
                : 1;
    }

    /** The messages to ask for. The bytes of a grown pull hold more of them if they are compressed. */
    int messages(int growth, boolean areCompressed) {
        return growth * batchMessages * (growth > 1 && areCompressed ? USUAL_COMPRESSION : 1);
    }
}
