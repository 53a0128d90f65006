package io.apogeemq.admin.mqstore.restore;

import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.admin.operations.backup.RestorePoint;
import io.apogeemq.broker.archive.ChainTable;
import io.apogeemq.broker.delay.TimerProgress;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.SafePath;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tables for a restored log, from the backups before and after its end.
 *
 * <p>Progress comes from the backup before, so it counts nothing that the log lacks; the broker finds later deliveries by their copies in the log. Without such a backup it finds all of them that way. The backup after adds the topics and groups that were created in between.
 */
final class RestoredTables {

    private static final String TRANSACTION_GROUP = "@CID_RMQ_SYS_TRANS";

    /** Not restored: {@link #deletions} decides which count, and offsets are fitted to that. */
    private static final String DELETIONS_FILE = "topicDeletions.json";

    /** Not restored either: the original may still run, and its standby is not that of a copy. */
    private static final String STANDBY_FILE = "standby.json";

    private final Optional<ReplicaTables> before;
    private final ReplicaTables after;
    private final ReplicaTables base;
    private final Map<String, String> files;
    private final boolean hasArchive;

    RestoredTables(BackupFolder folder, RestorePoint point) throws IOException {
        BackupTables first = folder.tables(point.before().orElse(point.after()));
        this.base = first.core();
        this.files = first.files();
        this.before = point.before().map(backup -> base);
        BackupTables last =
                before.isEmpty() || point.isExact() ? first : folder.tables(point.after());
        this.after = last.core();
        this.hasArchive =
                files.containsKey(ChainTable.FILE_NAME)
                        || last.files().containsKey(ChainTable.FILE_NAME);
    }

    /** A deletion has no time: it counts if the backup before has it, or a restored record follows it. */
    List<QueueRegistry.Deleted> deletions(long logEnd) {
        Map<String, Long> deleted = new TreeMap<>(after.deletedTopics());
        deleted.values().removeIf(below -> below >= logEnd);
        before.ifPresent(tables -> tables.deletedTopics().forEach(deleted::putIfAbsent));
        return deleted.entrySet().stream()
                .map(it -> new QueueRegistry.Deleted(it.getKey(), it.getValue()))
                .toList();
    }

    /** @param store open, with the queues of the restored log */
    void write(MessageStore store, Path configDir) throws IOException {
        store.smallFiles().createDirectories(configDir);
        if (before.isPresent() || base.logStart() > 0) {
            store.raiseNextOffsets(emptyQueues(store));
        }
        Set<String> gone = goneTopics(store);
        writeSettings(configDir.resolve("topics.json"), topics(store, gone));
        writeSettings(configDir.resolve("subscriptionGroup.json"), groups());
        write(configDir.resolve("consumerOffset.json"), offsets(store, gone));
        writeOtherTables(configDir);
        if (hasArchive) {
            writeArchiveTable(configDir);
        }
        Optional<DelayOffsetTable> delays = before.flatMap(ReplicaTables::delayOffsets);
        if (delays.isPresent()) {
            write(configDir.resolve("delayOffset.json"), delays.get());
        }
        if (before.isPresent()) {
            TimerProgress.restore(store, base.timers(), base.logEnd());
        }
    }

    /** Has the broker replay the changes since the backup before. */
    private void writeSettings(Path file, JsonBody table) throws IOException {
        String json = new String(table.toJson(), StandardCharsets.UTF_8);
        String stamp =
                before.isEmpty() ? "" : '"' + StateJournal.STAMP + "\":" + base.logEnd() + ',';
        new AtomicFile(file)
                .replace(('{' + stamp + json.substring(1)).getBytes(StandardCharsets.UTF_8));
    }

    /** Each has its stamp, so the broker replays the changes up to the end of the log. */
    private void writeOtherTables(Path configDir) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            if (!file.getKey().equals(DELETIONS_FILE)
                    && !file.getKey().equals(STANDBY_FILE)
                    && !file.getKey().equals(ChainTable.FILE_NAME)) {
                new AtomicFile(SafePath.child(configDir, file.getKey()))
                        .replace(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /** The original may still run, so the copy must neither continue its objects nor delete them. */
    private void writeArchiveTable(Path configDir) throws IOException {
        String json =
                files.getOrDefault(
                        ChainTable.FILE_NAME,
                        "{\"" + StateJournal.STAMP + "\":" + base.logEnd() + '}');
        if (!WireJson.object(json).has(ChainTable.RESTORED)) {
            json = "{\"" + ChainTable.RESTORED + "\":true," + json.substring(1);
        }
        new AtomicFile(configDir.resolve(ChainTable.FILE_NAME))
                .replace(json.getBytes(StandardCharsets.UTF_8));
    }

    private static void write(Path file, JsonBody table) throws IOException {
        new AtomicFile(file).replace(table.toJson());
    }

    private List<NextOffset> emptyQueues(MessageStore store) {
        List<NextOffset> empty = new ArrayList<>();
        base.nextOffsets()
                .forEach(
                        (topic, queues) ->
                                queues.forEach(
                                        (id, next) -> empty.add(new NextOffset(topic, id, next))));
        empty.removeIf(queue -> store.hasQueue(queue.topic(), queue.queueId()));
        return empty;
    }

    /** Those that were deleted between the backup before and the end of the log. */
    private Set<String> goneTopics(MessageStore store) {
        Map<String, Long> deleted = new HashMap<>(store.deletedTopics());
        deleted.entrySet().removeAll(base.deletedTopics().entrySet());
        return deleted.keySet();
    }

    private TopicConfigTable topics(MessageStore store, Set<String> gone) {
        TopicConfigTable table = base.topics().orElseThrow();
        Map<String, Integer> queueCounts = store.queueCounts();
        Map<String, TopicConfig> topics = new TreeMap<>(table.topics());
        topics.keySet().removeAll(gone);
        for (TopicConfig later : after.topics().orElseThrow().topics().values()) {
            TopicConfig earlier = topics.get(later.topicName());
            int needed =
                    Math.min(later.readQueueNums(), queueCounts.getOrDefault(later.topicName(), 0));
            if (earlier == null || earlier.readQueueNums() < needed) {
                topics.put(later.topicName(), later);
            }
        }
        return new TopicConfigTable(
                table.dataVersion(), topics, table.mappingDataVersion(), table.mappings());
    }

    private SubscriptionGroupTable groups() {
        SubscriptionGroupTable table = base.groups().orElseThrow();
        Map<String, SubscriptionGroupConfig> groups = new TreeMap<>(table.groups());
        after.groups().orElseThrow().groups().forEach(groups::putIfAbsent);
        return new SubscriptionGroupTable(table.dataVersion(), groups, table.forbiddenTable());
    }

    private ConsumerOffsetTable offsets(MessageStore store, Set<String> gone) {
        ConsumerOffsetTable table = base.consumerOffsets().orElseThrow();
        Map<String, SortedMap<Integer, Long>> rows = new HashMap<>();
        // A group that has begun in between must not begin again at the end.
        after.consumerOffsets()
                .orElseThrow()
                .offsetTable()
                .forEach(
                        (key, later) -> {
                            SortedMap<Integer, Long> row =
                                    rows.computeIfAbsent(key, k -> new TreeMap<>());
                            later.keySet()
                                    .forEach(
                                            id ->
                                                    row.put(
                                                            id,
                                                            store.minOffset(
                                                                    OffsetRow.topicIn(key), id)));
                        });
        table.offsetTable()
                .forEach(
                        (key, saved) -> {
                            String topic = OffsetRow.topicIn(key);
                            boolean countsLaterEnds =
                                    before.isEmpty() && key.endsWith(TRANSACTION_GROUP);
                            if (!gone.contains(topic) && !countsLaterEnds) {
                                SortedMap<Integer, Long> row =
                                        rows.computeIfAbsent(key, k -> new TreeMap<>());
                                saved.forEach(
                                        (id, at) ->
                                                row.put(
                                                        id,
                                                        Math.min(at, store.nextOffset(topic, id))));
                            }
                        });
        return new ConsumerOffsetTable(table.dataVersion(), rows, table.restartedGroups());
    }
}
