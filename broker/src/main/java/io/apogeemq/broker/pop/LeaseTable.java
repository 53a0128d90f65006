package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recorded leases, in the journal and in {@code config/popLeases.json}. A row has the key
 * {@code topic@group@mark@queueId} and the bytes of a {@link PopQueue}, in the file as Base64. A queue without leases
 * has no row. One that is ordered by key, or has many leases or a {@link Shelf}, also has {@link LeasePages}, whose keys end with {@code #page}. Only a master looks into rows, when its term begins.
 *
 * <p>Threads: guarded by the lock of the journal.
 */
final class LeaseTable extends StateTable {
    private static final Logger log = LoggerFactory.getLogger(LeaseTable.class);
    private static final String NAME = "pop-leases";
    private static final String ROWS = "queues";
    private static final Pattern PAGE = Pattern.compile("(.*)#(0|[1-9][0-9]{0,16})");

    private final StateJournal journal;
    private final OffsetTable offsets;
    private final MessageStore store;
    private final Map<String, byte[]> rows = new TreeMap<>();

    /** The changed pages of shelves whose record is not flushed yet, each with the end of that record. */
    private final SortedMap<String, Long> unflushed = new TreeMap<>();

    LeaseTable(StateJournal journal, OffsetTable offsets, MessageStore store) {
        super(NAME, "popLeases.json", Trait.CAN_BE_REBUILT);
        this.store = store;
        this.journal = journal;
        this.offsets = offsets;
    }

    /** Builds the queues of a master from the rows. */
    void restoreInto(PopTopics popped) {
        Map<String, byte[]> queues = new TreeMap<>();
        Map<String, SortedMap<Long, byte[]>> pages = new TreeMap<>();
        for (var row : journal.read(() -> new TreeMap<>(rows)).entrySet()) {
            Matcher page = PAGE.matcher(row.getKey());
            if (page.matches()) {
                queues.putIfAbsent(page.group(1), new byte[0]);
                pages.computeIfAbsent(page.group(1), any -> new TreeMap<>())
                        .put(Long.parseLong(page.group(2)), row.getValue());
            } else {
                queues.put(row.getKey(), row.getValue());
            }
        }
        for (var row : queues.entrySet()) {
            String key = row.getKey();
            SortedMap<Long, byte[]> own = pages.getOrDefault(key, Collections.emptySortedMap());
            PopQueue queue = queue(key, popped).orElse(null);
            if (queue == null) {
                journal.changeLocally(this, () -> rows.remove(key));
                own.keySet()
                        .forEach(
                                page ->
                                        journal.changeLocally(
                                                this, () -> rows.remove(key + '#' + page)));
            }
            if (queue == null
                    || !queue.ledger()
                            .restore(
                                    row.getValue(),
                                    own,
                                    store.nextOffset(queue.topic(), queue.queueId()))) {
                log.warn(
                        "the leases of a queue can't be read: its messages come again from the group's offset queue={}",
                        key);
            }
        }
    }

    private static Optional<PopQueue> queue(String key, PopTopics popped) {
        String[] parts = key.split("@(?=([^@]*@){0,2}[^@]*$)", -1); // a light queue may have more
        if (parts.length != 4
                || !parts[2].matches("[012]")
                || !parts[3].matches("0|[1-9][0-9]{0,4}")) {
            return Optional.empty();
        }
        return Optional.of(
                popped.findOrAdd(parts[1], parts[0])
                        .queue(TopicMark.of(Long.parseLong(parts[2])), Integer.parseInt(parts[3])));
    }

    static String key(PopQueue queue) {
        return queue.owner().topic()
                + '@'
                + queue.owner().group()
                + '@'
                + queue.mark().code()
                + '@'
                + queue.queueId();
    }

    /**
     * Appends one record with what has changed in these queues, and their committed offsets.
     *
     * @return false if the log takes nothing now; the changes still reach the file
     */
    boolean record(Collection<PopQueue> queues) {
        return journal.read(() -> write(queues, true));
    }

    boolean isResigning() {
        return journal.isResigning();
    }

    boolean isOfMaster() {
        return journal.isLeading();
    }

    /** Hands queues over to pulls; no offset gets into the log without the leases below it. */
    boolean handOver(Collection<PopQueue> queues) {
        return journal.read(
                () -> {
                    queues.forEach(it -> it.endings().handOver());
                    return write(queues, true);
                });
    }

    /** Takes the last changes of a term, like the last commits: usually for the file only. */
    void keep(Collection<PopQueue> queues) {
        journal.read(() -> write(queues, journal.isHandingOver()));
    }

    private boolean write(Collection<PopQueue> queues, boolean mayAppend) {
        long flushed = store.offsets().flushed();
        unflushed.values().removeIf(end -> end <= flushed);
        List<StateEntry> entries = new ArrayList<>();
        List<OffsetRow> committed = new ArrayList<>();
        Map<PopQueue, LeaseRow> changed = new LinkedHashMap<>();
        for (PopQueue queue : queues) {
            Optional<LeaseRow> row = queue.ledger().takeChange();
            if (row.isEmpty()) {
                continue;
            }
            var entry = new StateEntry(NAME, key(queue), row.get().bytes());
            if (entry.isRemoval()
                    && !rows.containsKey(entry.key())
                    && row.get().pages().isEmpty()) {
                continue; // popped and acknowledged between two records
            }
            if (row.get().committed().offset() != ConsumerOffsets.NO_OFFSET) {
                committed.add(
                        new OffsetRow(
                                queue.topic(),
                                queue.owner().group(),
                                List.of(row.get().committed())));
            }
            entries.addAll(pageEntries(entry.key(), row.get()));
            entries.add(entry);
            changed.put(queue, row.get());
        }
        if (entries.isEmpty()) {
            return true;
        }
        boolean isRecorded = mayAppend && offsets.recordWith(committed, this, entries);
        journal.changeLocally(this, () -> apply(entries, 0));
        if (mayAppend && !isRecorded) {
            changed.forEach((queue, row) -> queue.ledger().keepChange(row));
        }
        long end = store.offsets().max();
        unflushed.replaceAll((key, known) -> Math.min(known, end));
        return isRecorded;
    }

    /** A power cut may lose a record and keep the next one. So that repeats the shelf's changes until they are flushed. */
    private List<StateEntry> pageEntries(String queueKey, LeaseRow row) {
        String prefix = queueKey + '#';
        Map<String, byte[]> pages = new TreeMap<>();
        for (String key : unflushed.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
            pages.put(key, rows.getOrDefault(key, new byte[0]));
        }
        row.pages().forEach((page, bytes) -> pages.put(prefix + page, bytes));
        for (long page : row.pages().tailMap(Shelf.FIRST_PAGE).keySet()) {
            unflushed.put(prefix + page, Long.MAX_VALUE);
        }
        return pages.entrySet().stream()
                .map(it -> new StateEntry(NAME, it.getKey(), it.getValue()))
                .toList();
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return rows.isEmpty();
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            entry.applyTo(rows, value -> value);
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, byte[]> copy = new TreeMap<>(rows);
        return out -> {
            out.name(ROWS).beginObject();
            copy.forEach((key, row) -> out.member(key, Base64.getEncoder().encodeToString(row)));
            out.endObject();
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, byte[]> read =
                snapshot.objectOrEmpty(ROWS)
                        .toMap(
                                JsonValue::asString,
                                it -> Base64.getDecoder().decode(it.asString()));
        rows.clear();
        rows.putAll(read);
    }
}
