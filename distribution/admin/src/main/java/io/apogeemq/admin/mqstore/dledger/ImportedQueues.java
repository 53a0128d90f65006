package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.TopicNames;
import io.apogeemq.store.dledger.LogConversion;
import io.apogeemq.store.dledger.NewOffsets;
import io.apogeemq.store.dledger.SourceQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Takes each record and each group's offset to its {@link ImportedQueue}. Threads: confined to one. */
final class ImportedQueues implements LogConversion.Numbering {
    private record Key(String topic, int queueId) {
        /** @param row "topic@group" */
        static Key ofRow(String row, int queueId) {
            return new Key(row.split("@", 2)[0], queueId);
        }
    }

    private final TopicNames names = new TopicNames();
    private final Map<Key, ImportedQueue> queues = new LinkedHashMap<>();
    private final DeletedRecords deleted;
    private final ConsumerOffsetTable committed;

    /** @param committed as RocketMQ left them */
    ImportedQueues(
            List<SourceQueue> sources, DeletedRecords deleted, ConsumerOffsetTable committed) {
        this.deleted = deleted;
        this.committed = committed;
        sources.forEach(it -> queues.put(new Key(it.topic(), it.queueId()), new ImportedQueue(it)));
        for (var row : committed.offsetTable().entrySet()) {
            row.getValue()
                    .forEach((id, offset) -> queue(Key.ofRow(row.getKey(), id)).addGroupAt(offset));
        }
    }

    /** A crash may have taken the files of a queue. */
    private ImportedQueue queue(Key key) {
        return queues.computeIfAbsent(
                key, it -> new ImportedQueue(SourceQueue.absent(it.topic, it.queueId)));
    }

    @Override
    public long queueOffset(RecordScanner record, long physicalOffset) throws IOException {
        String topic = names.of(record.topicArray(), record.topicBytes());
        if (!record.isQueued() || deleted.isDeleted(topic, record)) {
            return record.queueOffset();
        }
        return queue(new Key(topic, record.queueId())).number(record, physicalOffset);
    }

    /** Moves the groups of renumbered queues back as far as needed, and reports what has changed. */
    ConsumerOffsetTable movedBack(ConsumerOffsetTable offsets, Consumer<String> report) {
        queues.values().forEach(queue -> queue.change().ifPresent(report));
        Map<String, SortedMap<Integer, Long>> rows = new TreeMap<>();
        offsets.offsetTable().forEach((key, row) -> rows.put(key, new TreeMap<>(row)));
        for (var row : committed.offsetTable().entrySet()) {
            for (int id : row.getValue().keySet()) {
                long before = row.getValue().get(id);
                long after = queue(Key.ofRow(row.getKey(), id)).resume(before);
                if (after < before) {
                    rows.get(row.getKey()).merge(id, after, Math::min);
                    report.accept(
                            "%s goes back from %s to %s in queue %s"
                                    .formatted(row.getKey(), before, after, id));
                }
            }
        }
        return new ConsumerOffsetTable(offsets.dataVersion(), rows, offsets.restartedGroups());
    }

    List<String> differences(MessageStore store, NewOffsets offsets) throws IOException {
        List<String> found = new ArrayList<>();
        for (ImportedQueue queue : queues.values()) {
            queue.difference(store, offsets).ifPresent(found::add);
        }
        return found;
    }
}
