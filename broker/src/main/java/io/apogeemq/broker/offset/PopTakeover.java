package io.apogeemq.broker.offset;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * At the first start on a store of RocketMQ's, moves each group back to its first {@linkplain OpenPops open pop}. A marker in the
 * store says that this is still to do, so a crash repeats it. Threads: confined to the one that opens the store.
 */
public final class PopTakeover {
    private static final Logger log = LoggerFactory.getLogger(PopTakeover.class);

    private final MessageStore store;
    private final Path configDir;
    private OpenPops pops; // null: no record of a pop so far

    private PopTakeover(MessageStore store, Path configDir) {
        this.store = store;
        this.configDir = configDir;
    }

    /** Call before the offsets are loaded. */
    public static void runIfMarked(MessageStore store, Path marker, Path configDir)
            throws IOException {
        DurableFiles files = store.smallFiles();
        if (files.exists(marker)) {
            new PopTakeover(store, configDir).run();
            files.deleteDurably(marker);
        }
    }

    /** The offsets that RocketMQ has left. With light queues it keeps them all in another file. */
    public static ConsumerOffsetTable leftOffsets(DurableFiles files, Path configDir) {
        Optional<ConsumerOffsetTable> usual = offsetsFile(files, configDir).load();
        long written = usual.map(it -> it.dataVersion().timestamp()).orElse(-1L);
        return OffsetTable.ofLightQueues(files, configDir, written)
                .or(() -> usual)
                .orElse(new ConsumerOffsetTable(DataVersion.NONE, Map.of(), Set.of()));
    }

    public static JsonTable<ConsumerOffsetTable> offsetsFile(DurableFiles files, Path configDir) {
        return new JsonTable<>(
                files, configDir.resolve("consumerOffset.json"), ConsumerOffsetTable::read);
    }

    private void run() {
        read(TopicName.TIMER_WHEEL, 0);
        for (var topic : store.queueCounts().entrySet()) {
            for (int id = 0; id < topic.getValue() && isRevive(topic.getKey()); id++) {
                read(topic.getKey(), id);
            }
        }
        if (pops == null) {
            return;
        }
        offsetsFile(store.smallFiles(), configDir).write(pops.movedBack());
        pops.distances()
                .forEach(
                        (row, count) ->
                                log.warn(
                                        "RocketMQ has left unacknowledged pops, so they and the later messages of their queues come again topicAndGroup={} messages={}",
                                        row,
                                        count));
    }

    private void read(String topic, int queueId) {
        store.readToEnd(
                topic,
                queueId,
                store.logMinOffset(topic, queueId),
                slice -> SourceRecord.allOf(slice).forEach(this::take));
    }

    private void take(SourceRecord record) {
        boolean isWaiting = record.topic().equals(TopicName.TIMER_WHEEL);
        if (isWaiting && !isRevive(record.property(PropertyKeys.REAL_TOPIC))) {
            return;
        }
        if (pops == null) {
            log.info("reading the pops that RocketMQ has left");
            pops = new OpenPops(leftOffsets(store.smallFiles(), configDir));
            pops.noteStored(store.earliestStoreTimestamp());
        }
        pops.add(record.encoded(), record.physicalOffset(), isWaiting);
    }

    private static boolean isRevive(String topic) {
        return topic.startsWith(TopicName.REVIVE_LOG_PREFIX);
    }
}
