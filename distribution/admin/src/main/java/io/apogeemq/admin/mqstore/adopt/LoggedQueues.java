package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.replica.NextOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The queues as the log shows them. RocketMQ notes no deletion there, so a rebuild alone would bring
 * back the messages of a deleted topic, at the offsets of a new one with that name.
 *
 * <p>Threads: confined to one.
 */
final class LoggedQueues {
    private final Map<String, Map<Integer, Queue>> topics = new TreeMap<>();
    private final Map<String, Long> deletedBelow = new TreeMap<>();
    private long queuedBelow; // end of the last record that the exported queues had

    private static final class Queue {
        long lastRecordEnd; // physical offset
    }

    /** Takes the records in the order of the log. */
    void add(RecordScanner record, Optional<QueueEnds> ends) {
        if (!record.isQueued()
                || TopicName.isSystem(record.topic())
                || record.hasTopic(TopicName.ROCKSDB_TRANSACTION_HALF)
                || record.hasTopic(TopicName.ROCKSDB_TRANSACTION_OP)) {
            return;
        }
        Queue queue =
                topics.computeIfAbsent(record.topic(), it -> new HashMap<>())
                        .computeIfAbsent(record.queueId(), it -> new Queue());
        if (record.queueOffset() == 0 && queue.lastRecordEnd > 0) { // it was created again
            deletedBelow.merge(record.topic(), queue.lastRecordEnd, Math::max);
        }
        queue.lastRecordEnd = record.physicalOffset() + record.recordBytes();
        if (ends.isPresent()
                && queue.lastRecordEnd <= ends.get().logEnd()
                && ends.get().next(record.topic(), record.queueId()).orElse(0)
                        > record.queueOffset()) {
            queuedBelow = queue.lastRecordEnd;
        }
    }

    /** Also those that the export shows: a topic that it lacks, or a queue that it has as new. */
    List<QueueRegistry.Deleted> deletions(StoreTables tables) {
        Map<String, Long> all = new TreeMap<>(deletedBelow);
        topics.forEach(
                (topic, queues) -> {
                    boolean isListed = tables.topics().topics().containsKey(topic);
                    queues.forEach(
                            (id, queue) -> {
                                boolean isEmpty =
                                        tables.ends()
                                                .filter(it -> it.next(topic, id).orElse(-1) == 0)
                                                .isPresent();
                                if (isListed
                                        ? isEmpty && isBefore(queue, tables)
                                        : isGone(topic, tables)) {
                                    all.merge(topic, queue.lastRecordEnd, Math::max);
                                }
                            });
                });
        return all.entrySet().stream()
                .map(it -> new QueueRegistry.Deleted(it.getKey(), it.getValue()))
                .toList();
    }

    /** RocketMQ's slave has the messages of a new topic up to a minute before the topic. */
    private boolean isGone(String topic, StoreTables tables) {
        return tables.ends().filter(it -> !it.isSlave()).isPresent()
                && topics.get(topic).values().stream().allMatch(it -> isBefore(it, tables));
    }

    /**
     * The time of a file may be that of a copy, so it does not prove that a topic was deleted. A slave
     * is exported under traffic, so its queues may lag behind the end of its log.
     */
    private boolean isBefore(Queue queue, StoreTables tables) {
        return tables.ends()
                .filter(it -> queue.lastRecordEnd <= (it.isSlave() ? queuedBelow : it.logEnd()))
                .isPresent();
    }

    /** The topics with messages that the export lacks and does not show as deleted, with their number of queues. */
    Map<String, Integer> unlisted(StoreTables tables) {
        Map<String, Integer> found = new TreeMap<>();
        topics.forEach(
                (topic, queues) -> {
                    if (!tables.topics().topics().containsKey(topic) && !isGone(topic, tables)) {
                        queues.keySet().forEach(id -> found.merge(topic, id + 1, Math::max));
                    }
                });
        return found;
    }

    /** The next offsets of all queues, as far as the export knows. Without ends, no group may be beyond its queue. */
    static List<NextOffset> exportedEnds(StoreTables tables) {
        List<NextOffset> all = new ArrayList<>();
        if (tables.ends().isPresent()) {
            tables.ends()
                    .get()
                    .nextOffsets()
                    .forEach(
                            (topic, queues) -> {
                                for (int id = 0; id < queues.size(); id++) {
                                    all.add(new NextOffset(topic, id, queues.get(id)));
                                }
                            });
        } else {
            tables.offsets()
                    .offsetTable()
                    .forEach(
                            (key, queues) ->
                                    queues.forEach(
                                            (id, next) ->
                                                    all.add(
                                                            new NextOffset(
                                                                    OffsetRow.topicIn(key),
                                                                    id,
                                                                    next))));
        }
        all.removeIf(it -> it.offset() <= 0);
        return all;
    }
}
