package io.apogeemq.store;

import static io.apogeemq.store.MessageStore.NONE;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.light.LightQueueTable;
import io.apogeemq.store.light.LightQueueView;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import io.apogeemq.store.queue.EntryBuffer;
import io.apogeemq.store.read.LightReader;
import io.apogeemq.store.read.LogQueue;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Looks the queues of the log up by name. No other reader tells their kinds apart.
 *
 * <p>Threads: any, no locks.
 */
final class QueueReads {
    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final LightQueueTable lightQueues;
    private final DeletedTopics deletedTopics;
    private final MessageReader reader;

    QueueReads(
            CommitLog commitLog,
            ConsumeQueueTable queues,
            LightQueueTable lightQueues,
            DeletedTopics deletedTopics,
            MessageReader reader) {
        this.commitLog = commitLog;
        this.queues = queues;
        this.lightQueues = lightQueues;
        this.deletedTopics = deletedTopics;
        this.reader = reader;
    }

    /** Hot. */
    LogQueue find(String topic, int queueId) {
        LightQueueView light =
                queueId == 0 && LightQueueName.isLight(topic)
                        ? lightQueues.viewOrNull(topic)
                        : null;
        if (light != null) {
            return new LightReader(light, reader);
        }
        ConsumeQueue queue = queues.find(topic, queueId).orElse(null);
        if (queue != null && queue.maxOffset() > 0) {
            return new LogQueue.OfTopic(queue, reader);
        }
        // A deleted topic looks new.
        long end =
                deletedTopics.wasDeleted(topic)
                        ? 0
                        : commitLog.numbering().raisedTo(topic, queueId);
        return new LogQueue.Empty(end, queue != null);
    }

    long firstOffset(String topic, int queueId) {
        boolean isNothingExpired =
                deletedTopics.isDeleted(topic, commitLog.minOffset())
                        || deletedTopics.wasDeleted(topic)
                                && queues.find(topic, queueId)
                                        .filter(ConsumeQueue::beginsBehindBlanks)
                                        .isPresent();
        return isNothingExpired ? find(topic, queueId).minOffset() : 0;
    }

    SortedMap<String, Integer> queueCounts() {
        Map<String, Integer> counts = new HashMap<>();
        queues.forEach(queue -> counts.merge(queue.topic(), queue.queueId() + 1, Math::max));
        return new TreeMap<>(counts);
    }

    long physicalOffset(String topic, int queueId, long queueOffset) {
        long next = queueOffset;
        while (true) {
            var request = ReadRequest.one(topic, queueId, next);
            QueueRead read = find(topic, queueId).read(request, true);
            reader.reportIfLost(request, read);
            if (read instanceof ReadResult.Found found) {
                try (found) {
                    return found.slices().get(0).physicalOffset();
                }
            } else if (read instanceof QueueRead.Passed gap) {
                next = gap.nextOffset();
            } else if (!(read instanceof Later later)) {
                return Long.MAX_VALUE;
            } else if (later.cause() == Later.Cause.REPAIR) {
                return later.physicalOffset();
            }
        }
    }

    void recordSizes(String topic, int queueId, long from, int count, IntConsumer use)
            throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId).orElse(null);
        if (queue != null && !queue.isPacked() && from >= queue.minOffset()) {
            var entries = new EntryBuffer(count);
            queue.read(from, count, entries);
            IntStream.range(0, entries.count())
                    .filter(entries::hasMessage)
                    .map(entries::recordBytes)
                    .forEach(use);
        }
    }

    long queueOffsetAt(long physicalOffset) {
        try (MappedSlice record = reader.record(physicalOffset).orElse(null)) {
            return record == null ? NONE : record.buffer().getLong(RecordLayout.QUEUE_OFFSET);
        }
    }
}
