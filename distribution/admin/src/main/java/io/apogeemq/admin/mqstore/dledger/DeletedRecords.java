package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.TopicNames;
import io.apogeemq.store.dledger.LogConversion;
import io.apogeemq.store.dledger.SourceQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the records of deleted topics. RocketMQ deletes only their queues. Rebuilt from the log they
 * would come back, and hide the messages of a new topic with the same name.
 *
 * <p>Threads: confined to one.
 */
final class DeletedRecords implements LogConversion.Visitor {
    /** After a crash, queues may lack the messages from this long before their checkpoint. */
    private static final long CHECKPOINT_SLACK_MILLIS = 60_000;

    private final TopicNames names = new TopicNames();
    private final Map<String, Long> firstQueued = new HashMap<>(); // old physical offsets
    private final Map<String, Long> deletedBelow = new TreeMap<>(); // new physical offsets
    private final Set<String> beginningAtZero = new HashSet<>(); // "topic@queueId"
    private final long lastQueued;
    private final long flushedUntilMillis;

    DeletedRecords(StoppedMember source, List<SourceQueue> queues) throws IOException {
        for (SourceQueue queue : queues) {
            if (!queue.isEmpty()) {
                firstQueued.merge(queue.topic(), queue.firstPhysicalOffset(), Math::min);
            }
            if (queue.minOffset() == 0) {
                beginningAtZero.add(queue.topic() + '@' + queue.queueId());
            }
        }
        lastQueued = queues.stream().mapToLong(SourceQueue::lastPhysicalOffset).max().orElse(0);
        flushedUntilMillis =
                source.files().exists(source.layout().abortFile())
                        ? StoreCheckpoint.read(source.files(), source.layout().checkpointFile())
                                        .found()
                                        .queuesTimestamp()
                                - CHECKPOINT_SLACK_MILLIS
                        : Long.MAX_VALUE;
    }

    @Override
    public void visit(RecordScanner source, ByteBuffer converted) {
        String topic = names.of(source.topicArray(), source.topicBytes());
        if (isDeleted(topic, source)) {
            long at = converted.getLong(RecordLayout.PHYSICAL_OFFSET);
            deletedBelow.put(topic, at + converted.limit());
        }
    }

    boolean isDeleted(String topic, RecordScanner source) {
        Long first = firstQueued.get(topic);
        boolean isInNoQueue =
                source.physicalOffset() < (first == null ? lastQueued : first) && source.isQueued();
        return isInNoQueue
                && (source.storeTimestamp() <= flushedUntilMillis
                        || isNumberedAgain(topic, source));
    }

    /** Whether the queue has given this record's offset to a later one. */
    private boolean isNumberedAgain(String topic, RecordScanner source) {
        return beginningAtZero.contains(topic + '@' + source.queueId());
    }

    List<QueueRegistry.Deleted> topics() {
        return deletedBelow.entrySet().stream()
                .map(it -> new QueueRegistry.Deleted(it.getKey(), it.getValue()))
                .toList();
    }
}
