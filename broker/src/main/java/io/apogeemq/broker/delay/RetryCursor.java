package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.Orphans;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.QueueCursor.Step;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Reads forwards through a queue of waiting messages, and reports the retries among them.
 *
 * <p>Threads: guarded by the lock of {@link WaitingRetries}.
 */
final class RetryCursor {
    private static final int MESSAGES_PER_READ = 256;

    private final MessageStore store;
    private final String topic;
    private final int queueId;
    private final BiConsumer<String, SourceRecord> onRetry;
    private long offset;
    private boolean hasMissed;

    /** @param onRetry gets the retry topic and the record */
    RetryCursor(
            MessageStore store,
            String topic,
            int queueId,
            BiConsumer<String, SourceRecord> onRetry) {
        this.store = store;
        this.topic = topic;
        this.queueId = queueId;
        this.onRetry = onRetry;
    }

    /** Queue offset of the next message. */
    long offset() {
        return offset;
    }

    /** Whether it has passed a damaged or deleted message since the last {@link #seek}. */
    boolean hasMissed() {
        return hasMissed;
    }

    void seek(long queueOffset) {
        offset = queueOffset;
        hasMissed = false;
    }

    /** Returns whether it got to {@code end} in time. */
    boolean readUpTo(long end, BooleanSupplier hasTime) {
        QueueCursor cursor = store.queues().cursor(topic, queueId, offset);
        while (offset < end && hasTime.getAsBoolean()) {
            Step step =
                    cursor.next(
                            Math.min(MESSAGES_PER_READ, end - offset),
                            found -> SourceRecord.allOf(found).forEach(this::report));
            hasMissed |= step != Step.FOUND;
            if (cursor.offset() <= offset) {
                return false;
            }
            offset = cursor.offset();
        }
        return offset >= end;
    }

    /** Reads one later message, and leaves out those before it. Returns false if it can't be read. */
    boolean readAt(long physicalOffset) {
        return SourceRecord.read(
                        store,
                        physicalOffset,
                        record -> {
                            report(record);
                            offset = record.queueOffset() + 1;
                            return true;
                        })
                .isPresent();
    }

    private void report(SourceRecord record) {
        String target = record.property(PropertyKeys.REAL_TOPIC);
        if (TopicName.isRetry(target) && !Orphans.contains(store, record)) {
            onRetry.accept(target, record);
        }
    }
}
