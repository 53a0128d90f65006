package io.apogeemq.broker.offset;

import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link ConsumerOffsets} in the journal and in {@code config/consumerOffset.json}. Commits take no lock. Once a second those
 * that differ from the journal are appended; a crash loses the rest, and their messages are consumed again. A slave
 * passes its own on to the master.
 *
 * <p>Threads: not for io threads; guarded by the lock of the journal.
 */
public final class OffsetTable extends StateTable {
    private static final Logger log = LoggerFactory.getLogger(OffsetTable.class);
    private static final String RESETS = "pendingResets";
    private static final String UNFORWARDED = "unforwardedCommits";
    private static final int MAX_LINES = 20;
    private static final int MAX_FORWARDED_QUEUES = 10_000; // in one request

    /** Takes commits to the master. */
    public interface Forwarder {
        void send(ConsumerOffsetTable commits) throws IOException;
    }

    private final StateJournal journal;
    private final ConsumerOffsets offsets;
    private final MessageStore store;
    private final Path configDir;
    private final Set<String> knownGroups;
    private final Clock clock;
    private final Set<String> deletedQueues = ConcurrentHashMap.newKeySet();
    private final List<OffsetCorrection> corrections = new ArrayList<>();
    private boolean isLoaded;

    /** @param knownGroups those that may have consumed here before */
    public OffsetTable(
            StateJournal journal,
            ConsumerOffsets offsets,
            MessageStore store,
            Path configDir,
            Set<String> knownGroups,
            Clock clock) {
        super(OffsetRow.TABLE, "consumerOffset.json", Trait.CAN_BE_REBUILT);
        this.journal = journal;
        this.offsets = offsets;
        this.store = store;
        this.configDir = configDir;
        this.knownGroups = knownGroups;
        this.clock = clock;
    }

    /** All offsets, with a version that changes with them. */
    public ConsumerOffsetTable current() {
        return journal.read(
                () -> {
                    noteCommits();
                    return offsets.snapshot();
                });
    }

    /** Takes over all offsets of a master without the journal, whose log this broker has. */
    public void replaceAll(ConsumerOffsetTable table) {
        journal.changeLocally(
                this,
                () -> {
                    offsets.recorded(
                            offsets.rows(
                                    QueuePosition::isUnrecorded)); // it takes no commits of slaves
                    offsets.restore(table, Map.of(), corrections);
                });
    }

    /** Passes on the commits that this slave has taken. Call on the thread that replays. */
    public void forward(Forwarder master) throws IOException {
        List<OffsetRow> rows = journal.read(this::unrecorded);
        for (int from = 0, to = 0; from < rows.size(); from = to) {
            for (int queues = 0; to < rows.size() && queues < MAX_FORWARDED_QUEUES; to++) {
                queues += rows.get(to).cells().size();
            }
            List<OffsetRow> part = rows.subList(from, to);
            master.send(new ConsumerOffsetTable(DataVersion.NONE, OffsetRow.byKey(part), Set.of()));
            journal.changeLocally(this, () -> offsets.recorded(part));
        }
    }

    /**
     * Appends committed offsets ahead of their batch, in one record with entries that depend on them; false if
     * the log takes nothing now. Call under the lock of the journal.
     */
    public boolean recordWith(List<OffsetRow> rows, StateTable other, List<StateEntry> entries) {
        boolean isRecorded =
                journal.record(
                        other,
                        Stream.concat(rows.stream().map(OffsetRow::toEntry), entries.stream())
                                .toList());
        if (isRecorded) {
            offsets.recorded(rows);
        }
        return isRecorded;
    }

    /** Whether a group had consumed more of a topic than the store has. Call when the table has just been loaded. */
    boolean isAheadOfStore(Predicate<String> isTopic) {
        return corrections.stream().anyMatch(it -> isTopic.test(it.topic()) && isInForce(it));
    }

    /** The replay may have removed the offset again, with its topic. */
    private boolean isInForce(OffsetCorrection moved) {
        return offsets.committed(moved.group(), moved.topic(), moved.queueId())
                == moved.corrected();
    }

    /** Puts an offset into the next batch, though it has not changed. */
    void recordAgain(String group, String topic, int queueId) {
        var none = new OffsetRow.Cell(queueId, ConsumerOffsets.NO_OFFSET, false);
        journal.changeLocally(
                this, () -> offsets.recorded(List.of(new OffsetRow(topic, group, List.of(none)))));
        offsets.noteChange();
    }

    /** A light queue is deleted, and would begin again at 0. Does not block. */
    void onQueueDeleted(String lightQueue) {
        if (offsets.hasTopic(lightQueue)) {
            deletedQueues.add(lightQueue);
        }
    }

    private void forgetDeletedQueues() {
        Set<String> some =
                deletedQueues.stream().limit(MAX_FORWARDED_QUEUES).collect(Collectors.toSet());
        if (some.isEmpty()) {
            return;
        }
        offsets.removeTopics(some);
        if (!journal.isLeading()
                || journal.record(this, some.stream().map(OffsetRow::removalOfTopic).toList())) {
            deletedQueues.removeAll(some);
        }
    }

    private List<OffsetRow> unrecorded() {
        noteCommits();
        return offsets.unrecorded();
    }

    private void noteCommits() {
        if (offsets.takeChanged(clock.millis())) {
            journal.changeLocally(this, () -> {});
        }
    }

    // ---- the journal's side

    @Override
    public void tick() {
        corrections.clear(); // a new slave gets offsets before it knows the ends of empty queues
        forgetDeletedQueues();
        List<OffsetRow> rows = unrecorded();
        if (!rows.isEmpty()
                && journal.record(this, rows.stream().map(OffsetRow::toEntry).toList())) {
            offsets.recorded(rows);
        }
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        Set<String> removed = new HashSet<>(); // a parent topic takes many light queues along
        for (StateEntry entry : entries) {
            OffsetRow row = OffsetRow.of(entry);
            if (row.topic().isEmpty()) {
                offsets.removeGroup(row.group());
            } else if (row.group().isEmpty()) {
                removed.add(row.topic());
            } else {
                if (removed.remove(row.topic())) {
                    offsets.removeTopics(Set.of(row.topic()));
                }
                offsets.adopt(row, corrections);
            }
        }
        if (!removed.isEmpty()) {
            offsets.removeTopics(removed);
        }
        offsets.nextVersion(clock.millis()); // no commit has come, so no search for one is due
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        ConsumerOffsetTable table = offsets.snapshot();
        List<OffsetRow> resets = offsets.rows(QueuePosition::isResetPending);
        List<OffsetRow> unforwarded =
                journal.hasLed()
                        ? List.of()
                        : offsets.rows(it -> it.isUnrecorded() && !it.isResetPending());
        return out -> {
            table.writeMembers(out);
            writeQueueIds(out, RESETS, resets);
            if (!unforwarded.isEmpty()) {
                writeQueueIds(out, UNFORWARDED, unforwarded);
            }
        };
    }

    private static void writeQueueIds(JsonOut out, String name, List<OffsetRow> rows) {
        out.name(name).beginObject();
        for (OffsetRow row : rows) {
            out.integers(row.key(), row.cells().stream().map(OffsetRow.Cell::queueId).toList());
        }
        out.endObject();
    }

    private static Map<String, List<Integer>> queueIds(JsonObject snapshot, String name) {
        return snapshot.objectOrEmpty(name)
                .toMap(JsonValue::asString, it -> it.asArray().toList(JsonValue::asInt));
    }

    @Override
    public void restore(JsonObject snapshot) {
        offsets.restore(
                ConsumerOffsetTable.read(snapshot), queueIds(snapshot, RESETS), corrections);
        if (!isLoaded) { // from this broker's own file
            queueIds(snapshot, UNFORWARDED)
                    .forEach(
                            (key, ids) ->
                                    offsets.recorded(List.of(OffsetRow.withoutOffsets(key, ids))));
        }
    }

    @Override
    public void loaded(boolean isComplete) {
        isLoaded = true;
        loadLightQueues();
        int rows = offsets.rows(any -> true).size();
        if (rows == 0 && !isComplete && store.offsets().max() > 0) {
            log.warn(
                    "there are messages but no consumer offsets: every known group gets all stored"
                            + " messages again, to skip none; if groups have consumed here"
                            + " before, stop the broker and restore the file or its .bak file={}",
                    configDir.resolve(fileName()));
            offsets.restart(knownGroups);
        }
        for (OffsetCorrection moved :
                corrections.subList(0, Math.min(corrections.size(), MAX_LINES))) {
            log.warn(
                    "consumer offset was beyond the end of its queue and is moved there group={}"
                            + " topic={} queueId={} stored={} now={}",
                    moved.group(),
                    moved.topic(),
                    moved.queueId(),
                    moved.stored(),
                    moved.corrected());
        }
        log.info("consumer offsets loaded rows={} moved={}", rows, corrections.size());
        noteCommits();
    }

    private void loadLightQueues() {
        ofLightQueues(store.smallFiles(), configDir, offsets.snapshot().dataVersion().timestamp())
                .ifPresent(this::replaceAll);
    }

    /** With light queues enabled RocketMQ stores all offsets in another file, which counts if it is newer than the usual one. */
    static Optional<ConsumerOffsetTable> ofLightQueues(
            DurableFiles files, Path configDir, long usualMillis) {
        Path file = configDir.resolve("lmqConsumerOffset.json");
        return new JsonTable<>(files, file, ConsumerOffsetTable::read)
                .loadIfReadable()
                .filter(it -> it.dataVersion().timestamp() > usualMillis);
    }
}
