package io.apogeemq.store;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.DispatchThread;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the messages of topics, and forgets a deletion when the log has passed it.
 *
 * <p>Threads: any thread asks, the dispatch thread does it.
 */
final class TopicDeletions {
    private static final Logger log = LoggerFactory.getLogger(TopicDeletions.class);

    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final List<DerivedStore> others;
    private final DeletedTopics deletedTopics;
    private final RegistryWriter registryWriter;
    private final DispatchThread dispatchThread;
    private volatile Predicate<String> keepsNumbering = topic -> false;

    TopicDeletions(
            CommitLog commitLog,
            ConsumeQueueTable queues,
            List<DerivedStore> others,
            DeletedTopics deletedTopics,
            RegistryWriter registryWriter,
            DispatchThread dispatchThread) {
        this.commitLog = commitLog;
        this.queues = queues;
        this.others = others;
        this.deletedTopics = deletedTopics;
        this.registryWriter = registryWriter;
        this.dispatchThread = dispatchThread;
    }

    void keepNumbering(Predicate<String> isKept) {
        keepsNumbering = isKept;
    }

    CompletableFuture<Void> deleteTopic(String topic) {
        long written = commitLog.writtenOffset();
        return dispatchThread.run(
                () -> {
                    if (!hasMessages(topic)) {
                        return;
                    }
                    delete(topic, Math.max(written, dispatchThread.shownBelow()));
                });
    }

    CompletableFuture<Void> deleteTopicBelow(String topic, long physicalOffset) {
        return dispatchThread.run(
                () -> {
                    if (physicalOffset <= commitLog.minOffset()
                            || deletedTopics.isDeleted(topic, physicalOffset - 1)) {
                        return;
                    }
                    delete(topic, physicalOffset);
                });
    }

    /** Whether a topic has queues, or records that are not dispatched yet. */
    private boolean hasMessages(String topic) {
        long last = commitLog.numbering().lastRecord(topic);
        return queues.hasTopic(topic) || (last >= 0 && !deletedTopics.isDeleted(topic, last));
    }

    private void delete(String topic, long below) {
        deletedTopics.delete(topic, below);
        try {
            registryWriter.recordDeletion();
            queues.deleteTopicBelow(topic, below);
            for (DerivedStore other : others) {
                other.deleteTopicBelow(topic, below);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("topic '" + topic + "' can't be deleted", e);
        }
        log.info("topic deleted topic={} belowPhysicalOffset={}", topic, below);
    }

    /** Forgets deleted topics whose last record has expired, and the first ones of their successors. */
    void forgetDeletedTopics() {
        long logMin = commitLog.minOffset();
        Map<String, Long> deleted = new TreeMap<>(deletedTopics.snapshot());
        deleted.values().removeIf(below -> below > logMin);
        queues.forEach(
                queue -> {
                    if (deleted.containsKey(queue.topic()) && queue.beginsBehindBlanks()) {
                        deleted.remove(
                                queue.topic()); // groups must still start at its first message
                    }
                });
        if (deleted.isEmpty()) {
            return;
        }
        dispatchThread.run(
                () -> {
                    Set<String> forgotten = new HashSet<>();
                    deleted.forEach(
                            (topic, below) -> {
                                boolean isOver =
                                        queues.hasTopic(topic)
                                                || keepsNumbering.test(topic)
                                                || commitLog.numbering().forgetNumbering(topic);
                                if (isOver) {
                                    deletedTopics.forget(topic, below);
                                    forgotten.add(topic);
                                }
                            });
                    try {
                        registryWriter.recordForgotten(forgotten);
                    } catch (IOException e) {
                        log.warn("deleted topics stay in the list of queues for now", e);
                    }
                });
    }
}
