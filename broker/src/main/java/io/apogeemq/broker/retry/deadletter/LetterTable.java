package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dead letters that are no longer open; stored in {@code config/deadLetters.json}. An entry of the journal has the topic
 * of the letters and new states, which are merged into the present ones.
 *
 * <p>When in doubt, a letter is open: that can only repeat a message.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
public final class LetterTable extends StateTable {
    private static final Logger log = LoggerFactory.getLogger(LetterTable.class);

    /** Ranges of one group, and of all. */
    static final int MAX_RANGES = 20_000;

    private static final int MAX_RANGES_OF_BROKER = 200_000;

    /** Only changes of all open letters may use these last ranges, so that a group can still be cleared. */
    private static final int RESERVED_RANGES = 1_000;

    public static final String FULL =
            "the broker can't keep more separate states of dead letters: a redrive without --open sends all that it selects, and leaves them open; or redrive or dismiss all open ones at once";

    private static final String NAME = "dead-letters";
    private static final String LAST_REDRIVE = "/redrive"; // a key that is no topic

    /** @param logOffset the row was created, and all copies of its redriven letters were stored, below this offset */
    private record Row(LetterStates states, long logOffset) implements BoundBody {}

    private final StateJournal journal;
    private final MessageStore store;
    private final TopicConfigs topics;
    private final LogThrottle overflows;
    private volatile Map<String, Row> rows = new ConcurrentHashMap<>(); // by topic
    private volatile int ranges;
    private volatile long lastRedrive;

    public LetterTable(StateJournal journal, MessageStore store, TopicConfigs topics, Clock clock) {
        super(NAME, "deadLetters.json", Trait.CAN_BE_REBUILT);
        this.overflows = new LogThrottle(Duration.ofMinutes(1), clock);
        this.journal = journal;
        this.store = store;
        this.topics = topics;
    }

    /** The states in the first queue of a topic. */
    public LetterStates states(String topic) {
        Row row = rows.get(topic);
        return row == null ? LetterStates.ALL_OPEN : row.states();
    }

    /** The dead letters that a group has on this broker. */
    public LetterQueue of(String group) {
        String topic = GroupName.deadLetterTopic(group);
        LetterStates states = states(topic); // first: those of expired letters are dropped
        return topics.find(topic).isEmpty()
                ? LetterQueue.EMPTY
                : new LetterQueue(store.minOffset(topic, 0), store.maxOffset(topic, 0), states);
    }

    /** Redrives with a higher id have recorded no state: they have sent nothing yet, or an earlier release has run them. */
    public long lastRedrive() {
        return lastRedrive;
    }

    /** @param isOfAll whether the change is for all open letters */
    public boolean hasRoom(String topic, int moreRanges, boolean isOfAll) {
        int needed = moreRanges + (isOfAll ? 0 : RESERVED_RANGES);
        return moreRanges <= 0
                || (states(topic).size() + needed <= MAX_RANGES
                        && ranges + needed <= MAX_RANGES_OF_BROKER);
    }

    /** The entries that give letters new states; empty if the table has no room. Call under the lock of the journal. */
    public Optional<List<StateEntry>> entries(String topic, LetterStates changes, boolean isOfAll) {
        LetterStates stored = changes.within(store.minOffset(topic, 0), store.nextOffset(topic, 0));
        LetterStates present = states(topic);
        LetterStates merged = present.merge(stored);
        if (merged.equals(present)
                || !TopicName.isDeadLetter(topic)
                || topics.find(topic).isEmpty()) {
            return Optional.of(List.of());
        }
        return hasRoom(topic, merged.size() - present.size(), isOfAll)
                ? Optional.of(List.of(entry(topic, stored.toString())))
                : Optional.empty();
    }

    /** The same for a change that can't be refused, because the copies are stored. Without room, the letters stay open. */
    public List<StateEntry> entriesForCopied(String topic, LetterStates changes, boolean isOfAll) {
        Optional<List<StateEntry>> entries = entries(topic, changes, isOfAll);
        if (entries.isEmpty() && overflows.pass() != LogThrottle.SUPPRESSED) {
            log.warn("copied dead letters stay open, {} topic={}", FULL, topic);
        }
        return entries.orElse(List.of());
    }

    /** The same for letters that another broker has copied. */
    public List<StateEntry> entriesForReported(String topic, ClosedLetters closed) {
        if (closed.states().isAllOpen()) {
            return List.of();
        }
        long end = store.offsetByTime(topic, 0, closed.newestMillis() + 1, TimeBoundary.LOWER);
        return entriesForCopied(topic, closed.states().within(0, end), true);
    }

    /** The entries that raise {@link #lastRedrive}. */
    public List<StateEntry> entriesForRedrive(long id) {
        return id > lastRedrive ? List.of(entry(LAST_REDRIVE, Long.toString(id))) : List.of();
    }

    List<StateEntry> entriesForDeleted(String topic) {
        return rows.containsKey(topic) ? List.of(StateEntry.removal(NAME, topic)) : List.of();
    }

    private static StateEntry entry(String key, String value) {
        return new StateEntry(NAME, key, value.getBytes(StandardCharsets.US_ASCII));
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return rows.isEmpty() && lastRedrive == 0;
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            String value = new String(entry.value(), StandardCharsets.US_ASCII);
            if (entry.isRemoval()) {
                put(entry.key(), LetterStates.ALL_OPEN, 0);
            } else if (entry.key().equals(LAST_REDRIVE)) {
                lastRedrive = Math.max(lastRedrive, Long.parseLong(value));
            } else {
                merge(entry.key(), LetterStates.parse(value), endOffset);
            }
        }
    }

    private void merge(String topic, LetterStates changes, long endOffset) {
        Row old = rows.get(topic);
        boolean needsCopies = changes.count(0, changes.end(), LetterState.REDRIVEN) > 0;
        put(
                topic,
                states(topic).merge(changes),
                old == null || needsCopies ? endOffset : old.logOffset());
    }

    private void put(String topic, LetterStates states, long logOffset) {
        Row old =
                states.isAllOpen()
                        ? rows.remove(topic)
                        : rows.put(topic, new Row(states, logOffset));
        ranges = ranges + states.size() - (old == null ? 0 : old.states().size());
    }

    /**
     * The file is ahead of a log that was restored to an earlier time. Offsets behind the end of a queue will go to new letters,
     * and the copies of redriven ones may be missing.
     */
    @Override
    public void loaded(boolean isComplete) {
        long logEnd = store.offsets().max();
        rows.forEach(
                (topic, row) -> {
                    LetterStates kept = row.states().within(0, store.nextOffset(topic, 0));
                    replace(
                            topic,
                            row.logOffset() > logEnd
                                    ? new Row(kept.without(LetterState.REDRIVEN), logEnd)
                                    : new Row(kept, row.logOffset()));
                });
        tick();
    }

    /** Each member drops the states of letters that it no longer has. A master of an earlier release deletes a topic without an entry. */
    @Override
    public void tick() {
        rows.forEach(
                (topic, row) -> {
                    long first =
                            store.wasDeletedAfter(topic, row.logOffset())
                                    ? Long.MAX_VALUE
                                    : store.minOffset(topic, 0);
                    if (row.states().begin() < first) {
                        replace(
                                topic,
                                new Row(
                                        row.states().within(first, Long.MAX_VALUE),
                                        row.logOffset()));
                    }
                });
    }

    private void replace(String topic, Row row) {
        if (!row.equals(rows.get(topic))) {
            journal.changeLocally(this, () -> put(topic, row.states(), row.logOffset()));
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, Row> all = new TreeMap<>(rows);
        long last = lastRedrive;
        return out -> out.member("lastRedrive", last).objectsByName("topics", all);
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, Row> restored =
                new ConcurrentHashMap<>(
                        snapshot.objectOrEmpty("topics")
                                .toMap(JsonValue::asString, it -> it.asObject().as(Row.class)));
        lastRedrive = snapshot.longOr("lastRedrive", 0);
        rows = restored;
        ranges = restored.values().stream().mapToInt(row -> row.states().size()).sum();
    }
}
