package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Reads forwards through a queue of waiting messages, and reports the retries among them.
 *
 * <p>Threads: guarded by the lock of {@link WaitingRetries}.
 */
final class RetryCursor {
    private static final int MESSAGES_PER_READ = 256;
    private static final int BYTES_PER_READ = 1 << 20;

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
        while (offset < end && hasTime.getAsBoolean()) {
            long next = read((int) Math.min(MESSAGES_PER_READ, end - offset));
            if (next <= offset) {
                return false; // damaged entries are being restored
            }
            offset = next;
        }
        return offset >= end;
    }

    /** Returns where to read on. */
    private long read(int messages) {
        ReadResult result =
                store.read(
                        new ReadRequest(
                                topic, queueId, offset, messages, BYTES_PER_READ, EntryFilter.ALL));
        if (result instanceof ReadResult.Found found) {
            try (found) {
                SourceRecord.allOf(found).forEach(this::report);
            }
            hasMissed |= found.nextOffset() - offset > found.messages();
            return found.nextOffset();
        }
        hasMissed = true;
        return result instanceof ReadResult.NoMatchUntil damaged
                ? damaged.nextOffset()
                : store.minOffset(topic, queueId);
    }

    private void report(SourceRecord record) {
        String target = record.property(PropertyKeys.REAL_TOPIC);
        if (TopicName.isRetry(target) && !store.wasDeletedAfter(target, record.physicalOffset())) {
            onRetry.accept(target, record);
        }
    }
}
