package io.apogeemq.store.queue;

import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.QueueRegistry.Queue;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the registry says about the part of each queue that a start trusts.
 *
 * <p>The registry is ahead of that part if a stop had no time to flush all queues, or the log was
 * truncated. A queue's first record behind the trusted part then tells its length.
 *
 * <p>Threads: safe for those that load the queues.
 */
final class KnownQueues {
    private record Key(String topic, int queueId) {}

    private final LastStop stop;
    private final LogReplay replay; // guarded by this
    private final boolean isCurrent;
    private final boolean isAhead;
    private final boolean areFilesAsFound;
    private final Map<Key, Queue> queues = new HashMap<>();

    /** @param areFilesAsFound false if this start has already cut them */
    KnownQueues(
            QueueRegistry.Content registry, LastStop stop, LogView log, boolean areFilesAsFound) {
        long asOf = registry.asOfPhysicalOffset();
        this.stop = stop;
        this.replay = log.replay();
        this.areFilesAsFound = areFilesAsFound;
        this.isCurrent = asOf > 0 && asOf == stop.writtenBelow();
        this.isAhead =
                stop.isOurs()
                        && asOf > stop.writtenBelow()
                        && stop.writtenBelow() > stop.logMinOffset();
        registry.queues().forEach(it -> queues.put(new Key(it.topic(), it.queueId()), it));
        if (isAhead) {
            leaveOutNewerEntries(asOf);
        }
    }

    private void leaveOutNewerEntries(long asOf) {
        Map<Key, Queue> longer = new HashMap<>(queues);
        longer.values().removeIf(it -> !it.hasFiles() || knowsLastEntry(it));
        longer.forEach((key, queue) -> queues.put(key, atLeast(queue)));
        longer.keySet().removeIf(key -> !queues.get(key).hasFiles());
        for (long at = stop.writtenBelow(); at < asOf && !longer.isEmpty(); at = replay.next()) {
            DispatchRecord record = replay.record();
            if (replay.read(at, asOf) && record.isQueued()) {
                Key key = new Key(record.topic(), record.queueId());
                Queue queue = longer.remove(key);
                if (queue != null) {
                    queues.put(key, ending(queue, record.queueOffset(), record.queueOffset()));
                }
            }
        }
    }

    /** What is sure even if the log has lost the newer records of a queue. */
    private Queue atLeast(Queue queue) {
        long first = queue.firstPhysicalOffset();
        if (first >= stop.writtenBelow() && first <= queue.lastPhysicalOffset()) {
            return Queue.without(queue.topic(), queue.queueId(), queue.minOffset());
        }
        return ending(queue, queue.minOffset() + 1, queue.nextOffset());
    }

    private static Queue ending(Queue queue, long atLeast, long atMost) {
        return new Queue(
                queue.topic(),
                queue.queueId(),
                queue.minOffset(),
                queue.firstPhysicalOffset(),
                atLeast,
                queue.lastPhysicalOffset(),
                Math.min(atMost, queue.forcedOffset()),
                queue.dirtyFrom(),
                atMost);
    }

    List<Queue> all() {
        return List.copyOf(queues.values());
    }

    /** A queue that is not registered has no files. */
    Queue of(String topic, int queueId) {
        Queue queue = queues.get(new Key(topic, queueId));
        return queue == null ? Queue.without(topic, queueId, 0) : queue;
    }

    /** Whether the registry was written for exactly the trusted part. */
    boolean isCurrent() {
        return isCurrent;
    }

    boolean knowsLengths() {
        return isCurrent || isAhead;
    }

    /** Whether the registered last entry is also the last trusted one. */
    boolean knowsLastEntry(Queue queue) {
        return knowsLengths()
                && queue.hasFiles()
                && queue.lastPhysicalOffset() < stop.writtenBelow();
    }

    /** Whether a queue may end like this, without asking the log. That can't confirm an expired entry. */
    boolean vouchesFor(Queue queue, long maxOffset, long lastPhysicalOffset) {
        if (knowsLastEntry(queue)) {
            return maxOffset == queue.maxOffset()
                    && lastPhysicalOffset == queue.lastPhysicalOffset();
        }
        return knowsLengths()
                && lastPhysicalOffset < stop.logMinOffset()
                && maxOffset >= (queue.hasFiles() ? queue.maxOffset() : queue.nextOffset())
                && maxOffset <= queue.nextOffset();
    }

    /** Whether flushed entries must follow the trusted ones. After a truncation only they show that none is lost. */
    boolean expectsEntryAt(Queue queue, long queueOffset) {
        return isAhead && areFilesAsFound && queueOffset < queue.forcedOffset();
    }

    /** From where the log must be replayed for a queue that has lost all its entries. */
    synchronized long rebuildFrom(String topic, int queueId) {
        if (!knowsLengths()) {
            return stop.logMinOffset();
        }
        Queue queue = of(topic, queueId);
        if (!queue.hasFiles() || queue.lastPhysicalOffset() < stop.logMinOffset()) {
            return stop.writtenBelow();
        }
        long first = queue.firstPhysicalOffset(); // may come from a damaged entry
        boolean isRight =
                first >= stop.logMinOffset()
                        && first < stop.writtenBelow()
                        && replay.read(first, Long.MAX_VALUE)
                        && RecordPlaces.first(replay.record(), topic, queueId) == queue.minOffset();
        return isRight ? first : stop.logMinOffset();
    }
}
