package io.apogeemq.store;

import static io.apogeemq.store.MessageStore.NONE;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.light.LightEntry;
import io.apogeemq.store.light.LightQueueTable;
import io.apogeemq.store.light.LightQueueView;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.read.TimeBoundary;
import io.apogeemq.store.time.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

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
    private final LightQueueTable lightQueues;
    private final DeletedTopics deletedTopics;
    private final MessageReader reader;
    private final Runnable pause;

    /** @param pause waits a moment for a repair */
    QueueReads(
            CommitLog commitLog,
            ConsumeQueueTable queues,
            LightQueueTable lightQueues,
            DeletedTopics deletedTopics,
            MessageReader reader,
            Runnable pause) {
        this.pause = pause;
        this.commitLog = commitLog;
        this.queues = queues;
        this.lightQueues = lightQueues;
        this.deletedTopics = deletedTopics;
        this.reader = reader;
    }

    /** Hot. */
    ReadResult read(ReadRequest request) {
        return read(request, MessageReader.NOWHERE_ELSE);
    }

    ReadResult read(ReadRequest request, LongPredicate hasCopy) {
        LightQueueView light = lightOrNull(request.topic(), request.queueId());
        if (light != null) {
            return reader.read(light, request);
        }
        ReadResult result = reader.read(request, hasCopy);
        boolean hasNoEntries =
                result instanceof ReadResult.NoSuchQueue
                        || (result instanceof ReadResult.OutOfRange range
                                && range.maxOffset() == 0);
        long end = hasNoEntries ? endWithoutEntries(request.topic(), request.queueId()) : 0;
        if (end == 0) {
            return result;
        }
        return request.queueOffset() == end
                ? new ReadResult.NothingYet(end, end)
                : new ReadResult.OutOfRange(end, end);
    }

    private LightQueueView lightOrNull(String topic, int queueId) {
        return queueId == 0 && LightQueueName.isLight(topic) ? lightQueues.viewOrNull(topic) : null;
    }

    boolean hasQueue(String topic, int queueId) {
        return queues.find(topic, queueId).isPresent() || lightOrNull(topic, queueId) != null;
    }

    boolean mayBeCold(ReadRequest request) {
        LightQueueView light = lightOrNull(request.topic(), request.queueId());
        return light == null ? reader.mayBeCold(request) : reader.mayBeCold(light, request);
    }

    /** All messages of a light queue count, since each of its entries costs a read. */
    TagMatches count(String topic, int queueId, long from, long to, EntryFilter filter) {
        LightQueueView light = lightOrNull(topic, queueId);
        if (light == null) {
            return reader.count(topic, queueId, from, to, filter);
        }
        long first = Math.min(to, Math.max(from, light.minOffset()));
        return new TagMatches(Math.max(0, Math.min(to, light.maxOffset()) - first), first);
    }

    private Optional<ConsumeQueue> withEntries(String topic, int queueId) {
        return queues.find(topic, queueId).filter(queue -> queue.maxOffset() > 0);
    }

    /** Above 0 if the messages expired before this store had them. A deleted topic looks new. */
    private long endWithoutEntries(String topic, int queueId) {
        return deletedTopics.wasDeleted(topic) ? 0 : commitLog.numbering().raisedTo(topic, queueId);
    }

    long minOffset(String topic, int queueId) {
        LightQueueView light = lightOrNull(topic, queueId);
        if (light != null) {
            return light.minOffset();
        }
        Optional<ConsumeQueue> queue = withEntries(topic, queueId);
        return queue.isPresent() ? queue.get().firstReadable() : endWithoutEntries(topic, queueId);
    }

    long firstOffset(String topic, int queueId) {
        boolean isNothingExpired =
                deletedTopics.isDeleted(topic, commitLog.minOffset())
                        || deletedTopics.wasDeleted(topic)
                                && queues.find(topic, queueId)
                                        .filter(ConsumeQueue::beginsBehindBlanks)
                                        .isPresent();
        return isNothingExpired ? minOffset(topic, queueId) : 0;
    }

    long maxOffset(String topic, int queueId) {
        LightQueueView light = lightOrNull(topic, queueId);
        if (light != null) {
            return light.maxOffset();
        }
        Optional<ConsumeQueue> queue = withEntries(topic, queueId);
        return queue.isPresent() ? queue.get().maxOffset() : endWithoutEntries(topic, queueId);
    }

    SortedMap<String, Integer> queueCounts() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        queues.forEach(queue -> counts.merge(queue.topic(), queue.queueId() + 1, Math::max));
        return counts;
    }

    long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        Timeline times = reader.timeline();
        LightQueueView light = lightOrNull(topic, queueId);
        if (light != null) {
            return boundary == TimeBoundary.LOWER
                    ? light.firstSince(timestamp, times)
                    : Math.max(
                            light.minOffset(),
                            light.firstSince(Math.min(timestamp, Long.MAX_VALUE - 1) + 1, times)
                                    - 1);
        }
        Optional<ConsumeQueue> queue = withEntries(topic, queueId);
        if (queue.isPresent()) {
            return reader.offsetByTime(queue.get(), timestamp, boundary, times);
        }
        long end = endWithoutEntries(topic, queueId);
        return end > 0 ? end : NONE;
    }

    long storeTimestamp(String topic, int queueId, long queueOffset) {
        LightQueueView light = lightOrNull(topic, queueId);
        if (light != null) {
            List<LightEntry> one = light.read(queueOffset, queueOffset + 1);
            return one.isEmpty() ? NONE : one.get(0).storeTimestamp();
        }
        Optional<ConsumeQueue> queue = withEntries(topic, queueId);
        return queue.isEmpty() ? NONE : reader.storeTimestamp(queue.get(), queueOffset, NONE);
    }

    long physicalOffset(String topic, int queueId, long queueOffset) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result = read(new ReadRequest(topic, queueId, next, 1, 1, EntryFilter.ALL));
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    return found.slices().get(0).physicalOffset();
                }
            }
            if (result instanceof ReadResult.NoMatchUntil damaged && damaged.awaitsRepair()) {
                return damaged.awaitedOffset();
            }
            next = result instanceof ReadResult.NoMatchUntil gap ? gap.nextOffset() : NONE;
        }
        return Long.MAX_VALUE;
    }

    void readToEnd(String topic, int queueId, long queueOffset, Consumer<MappedSlice> use) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result =
                    read(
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
                if (result.awaitsRepair()) {
                    pause.run();
                }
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
