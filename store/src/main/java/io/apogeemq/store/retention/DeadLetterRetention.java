package io.apogeemq.store.retention;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.read.MessageReader;

/**
 * Expires dead letters by their own age: on a quiet broker their log file stays for ever.
 *
 * <p>Nothing is stored: the start of each queue follows from the time.
 *
 * <p>Threads: {@code retention}.
 */
public final class DeadLetterRetention {
    private final ConsumeQueueTable queues;
    private final MessageReader reader;
    private long expiredBeforeMillis;

    public DeadLetterRetention(ConsumeQueueTable queues, MessageReader reader) {
        this.queues = queues;
        this.reader = reader;
    }

    /** Hides the dead letters that are older than some time, and shows all others. */
    void expire(long nowMillis, long beforeMillis) {
        queues.forEach(queue -> expire(queue, nowMillis, beforeMillis));
        expiredBeforeMillis = beforeMillis;
    }

    private void expire(ConsumeQueue queue, long nowMillis, long beforeMillis) {
        if (!TopicName.isDeadLetter(queue.topic())) {
            return;
        }
        if (beforeMillis < expiredBeforeMillis) {
            queue.expireBelow(0); // the retention time was raised, or the clock set back
        }
        long end = reader.endOfOlder(queue, beforeMillis, nowMillis);
        if (end > queue.firstReadable()) {
            queue.expireBelow(end);
        }
    }
}
