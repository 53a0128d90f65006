package io.apogeemq.store;

import io.apogeemq.store.checkpoint.CheckpointThread;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.QueueRegistry.Queue;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Keeps the {@link QueueRegistry} up to date: at checkpoints, when a topic is deleted, and at a
 * clean stop.
 *
 * <p>Recovery replays the log from the offset in the registry, so the registry may lag: with very
 * many queues it is written less often, in proportion to the growth of the log.
 *
 * <p>Threads: checkpoint, dispatch (deletions) and whoever closes the store, one at a time.
 */
final class RegistryWriter implements CheckpointThread.QueueLengths {

    /** Registries up to this size are written at every checkpoint. */
    private static final int SMALL_BYTES = 64 * 1024;

    /** Larger ones are written when the log has grown by this many times their size, since each row costs a read. */
    private static final int LOG_PER_BYTE = 128;

    /** That growth is at most this part of a log file. */
    private static final int LEAST_WRITES_PER_LOG_FILE = 8;

    private final QueueRegistry registry;
    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final DeletedTopics deletedTopics;

    private final ReentrantLock lock = new ReentrantLock();
    private volatile long writtenBelow; // written under lock
    private int writtenBytes; // guarded by lock
    private boolean isFileCurrent = true; // guarded by lock: false after a failed write
    private List<Queue> withoutFiles; // guarded by lock: of the last version

    private record QueueKey(String topic, int queueId) {}

    /** @param found current content of the registry */
    RegistryWriter(
            QueueRegistry registry,
            QueueRegistry.Content found,
            CommitLog commitLog,
            ConsumeQueueTable queues,
            DeletedTopics deletedTopics) {
        this.registry = registry;
        this.commitLog = commitLog;
        this.queues = queues;
        this.deletedTopics = deletedTopics;
        this.writtenBelow = found.asOfPhysicalOffset();
        this.withoutFiles = found.numbers();
    }

    @Override
    public void record(long onDiskBelow) throws IOException {
        lock.lock();
        try {
            long fileBytes = commitLog.currentFile().fileBytes();
            long pause =
                    Math.min(
                            fileBytes / LEAST_WRITES_PER_LOG_FILE,
                            (long) LOG_PER_BYTE * Math.max(0, writtenBytes - SMALL_BYTES));
            boolean freesAFile = onDiskBelow / fileBytes > writtenBelow / fileBytes;
            if (onDiskBelow > writtenBelow + pause || freesAFile) {
                // Many queues take seconds. If a deletion waits, the next round does it.
                BooleanSupplier goesOn = () -> pause == 0 || !lock.hasQueuedThreads();
                List<Queue> all =
                        queues.registeredBelow(
                                onDiskBelow, withoutFiles, any -> goesOn.getAsBoolean());
                if (goesOn.getAsBoolean()) { // a thread that has begun to wait still does
                    write(onDiskBelow, "", all);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Recovery after a crash replays the log from here. */
    long recordedBelow() {
        return writtenBelow;
    }

    /**
     * Records a deleted topic before its queue files are deleted, so that its next queue offsets
     * are kept.
     */
    void recordDeletion() throws IOException {
        recordForgotten(Set.of());
    }

    /** Raises the next offsets of queues, and records them durably for queues without messages. */
    void raise(Collection<NextOffset> offsets) throws IOException {
        lock.lock();
        try {
            Map<QueueKey, Queue> numbers = new HashMap<>();
            withoutFiles.forEach(q -> numbers.put(new QueueKey(q.topic(), q.queueId()), q));
            boolean hasNew = false;
            for (NextOffset next : offsets) {
                commitLog
                        .numbering()
                        .raiseNextQueueOffset(next.topic(), next.queueId(), next.offset());
                QueueKey key = new QueueKey(next.topic(), next.queueId());
                Queue known = numbers.get(key);
                boolean isHigher = known == null || known.nextOffset() < next.offset();
                if (isHigher && queues.find(next.topic(), next.queueId()).isEmpty()) {
                    numbers.put(key, Queue.without(next.topic(), next.queueId(), next.offset()));
                    hasNew = true;
                }
            }
            if (hasNew) {
                isFileCurrent = false;
                withoutFiles = List.copyOf(numbers.values());
                write(writtenBelow, "", queues.registeredBelow(writtenBelow, withoutFiles));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes deleted topics of which the log has no records left. */
    void recordForgotten(Set<String> topics) throws IOException {
        lock.lock();
        try {
            List<Queue> numbers = new ArrayList<>();
            for (String deleted : deletedTopics.snapshot().keySet()) {
                commitLog
                        .numbering()
                        .forEachQueue(
                                deleted,
                                (topic, queueId, next) ->
                                        numbers.add(Queue.without(topic, queueId, next)));
            }
            for (Queue known : withoutFiles) {
                if (!deletedTopics.wasDeleted(known.topic()) && !topics.contains(known.topic())) {
                    numbers.add(known);
                }
            }
            withoutFiles = numbers;
            rewrite(topic -> deletedTopics.wasDeleted(topic) || topics.contains(topic));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records all queues on a clean stop: the whole log is dispatched.
     *
     * @param pageCacheId of the current page cache; empty if the queue files may be incomplete
     */
    void recordAll(long logEnd, String pageCacheId) throws IOException {
        lock.lock();
        try {
            List<Queue> numbers = new ArrayList<>();
            commitLog
                    .numbering()
                    .forEachQueue(
                            (topic, queueId, next) ->
                                    numbers.add(Queue.without(topic, queueId, next)));
            List<Queue> all = new ArrayList<>();
            for (Queue queue : numbers) {
                Optional<ConsumeQueue> found = queues.find(queue.topic(), queue.queueId());
                all.add(found.isPresent() ? found.get().registered(queue.nextOffset()) : queue);
            }
            write(logEnd, pageCacheId, all);
        } finally {
            lock.unlock();
        }
    }

    /** Keeps the rows of other topics as the file has them, so that their queues are not read. */
    private void rewrite(Predicate<String> isChanged) throws IOException {
        Optional<QueueRegistry.Content> last =
                registry.readIfIntact()
                        .filter(it -> isFileCurrent && it.asOfPhysicalOffset() == writtenBelow);
        List<Queue> all = new ArrayList<>(last.orElse(QueueRegistry.Content.EMPTY).queues());
        all.removeIf(it -> isChanged.test(it.topic()));
        all.addAll(
                queues.registeredBelow(
                        writtenBelow, withoutFiles, last.isPresent() ? isChanged : any -> true));
        write(writtenBelow, "", all);
    }

    private void write(long asOf, String pageCacheId, List<Queue> all) throws IOException {
        isFileCurrent = false;
        List<QueueRegistry.Deleted> deleted = new ArrayList<>();
        deletedTopics
                .snapshot()
                .forEach((topic, below) -> deleted.add(new QueueRegistry.Deleted(topic, below)));
        writtenBytes = registry.write(new QueueRegistry.Content(asOf, pageCacheId, all, deleted));
        isFileCurrent = true;
        writtenBelow = asOf;
        withoutFiles = all.stream().filter(queue -> !queue.hasFiles()).toList();
    }
}
