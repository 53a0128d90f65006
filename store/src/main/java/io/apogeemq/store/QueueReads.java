package io.apogeemq.store;

import static io.apogeemq.store.MessageStore.NONE;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TimeBoundary;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Looks queues up by name, for {@link MessageReads}.
 *
 * <p>Threads: any, no locks.
 */
final class QueueReads {
    private static final int MESSAGES_PER_READ = 1000;
    private static final int BYTES_PER_READ = 1 << 20;

    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final DeletedTopics deletedTopics;
    private final MessageReader reader;

    QueueReads(
            CommitLog commitLog,
            ConsumeQueueTable queues,
            DeletedTopics deletedTopics,
            MessageReader reader) {
        this.commitLog = commitLog;
        this.queues = queues;
        this.deletedTopics = deletedTopics;
        this.reader = reader;
    }

    long minOffset(String topic, int queueId) {
        return queues.find(topic, queueId).map(ConsumeQueue::firstReadable).orElse(0L);
    }

    long firstOffset(String topic, int queueId) {
        return deletedTopics.isDeleted(topic, commitLog.minOffset())
                ? minOffset(topic, queueId)
                : 0;
    }

    long maxOffset(String topic, int queueId) {
        return queues.find(topic, queueId).map(ConsumeQueue::maxOffset).orElse(0L);
    }

    SortedMap<String, Integer> queueCounts() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        queues.forEach(queue -> counts.merge(queue.topic(), queue.queueId() + 1, Math::max));
        return counts;
    }

    long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        Optional<ConsumeQueue> queue = queues.find(topic, queueId);
        return queue.isEmpty() ? NONE : reader.offsetByTime(queue.get(), timestamp, boundary);
    }

    long storeTimestamp(String topic, int queueId, long queueOffset) {
        Optional<ConsumeQueue> queue = queues.find(topic, queueId);
        return queue.isEmpty() ? NONE : reader.storeTimestamp(queue.get(), queueOffset, NONE);
    }

    long physicalOffset(String topic, int queueId, long queueOffset) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result =
                    reader.read(new ReadRequest(topic, queueId, next, 1, 1, EntryFilter.ALL));
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    return found.slices().get(0).physicalOffset();
                }
            }
            next = result instanceof ReadResult.NoMatchUntil gap ? gap.nextOffset() : NONE;
        }
        return Long.MAX_VALUE;
    }

    void readToEnd(String topic, int queueId, long queueOffset, Consumer<MappedSlice> use) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result =
                    reader.read(
                            new ReadRequest(
                                    topic,
                                    queueId,
                                    next,
                                    MESSAGES_PER_READ,
                                    BYTES_PER_READ,
                                    EntryFilter.ALL));
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    found.slices().forEach(use);
                }
                next = found.nextOffset();
            } else {
                next = result instanceof ReadResult.NoMatchUntil gap ? gap.nextOffset() : NONE;
            }
        }
    }

    long queueOffsetAt(long physicalOffset) {
        try (MappedSlice record = reader.record(physicalOffset).orElse(null)) {
            return record == null ? NONE : record.buffer().getLong(RecordLayout.QUEUE_OFFSET);
        }
    }
}
