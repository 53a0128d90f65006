package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Map;

/**
 * How far each queue of letters was carried forward; stored in {@code config/carriedLetters.json}. Every member hides
 * the letters that are replaced for as long as its own log has them. So a row stays until its topic is deleted.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
final class CarriedLetterTable extends JsonRowTable<CarriedLetterTable.Row> {
    static final long NONE = -1;

    private static final String NAME = "carried-letters";

    /**
     * @param below queue offset of the first letter that is not replaced
     * @param lastReplaced physical offset of the letter before it
     * @param copiesEnd queue offset below which all copies lie
     * @param logOffset the same as a physical offset
     * @param uncountedFrom queue offset from which there may be copies that this row does not count yet, or {@link #NONE}
     * @param passing by group: it passes over copies of what it had consumed, if they replace a record from this physical
     *     offset on
     */
    record Row(
            long below,
            long lastReplaced,
            long copiesEnd,
            long logOffset,
            long uncountedFrom,
            Map<String, Long> passing)
            implements BoundBody {
        static final Row EMPTY = new Row(0, NONE, 0, 0, NONE, Map.of());

        Row with(long uncounted, Map<String, Long> groups) {
            return new Row(below, lastReplaced, copiesEnd, logOffset, uncounted, groups);
        }
    }

    private final StateJournal journal;
    private final MessageStore store;

    CarriedLetterTable(StateJournal journal, MessageStore store) {
        super(NAME, "carriedLetters.json", "queues", Trait.CAN_BE_REBUILT);
        this.journal = journal;
        this.store = store;
    }

    Row of(LetterPlace place) {
        return rows.getOrDefault(place.key(), Row.EMPTY);
    }

    List<LetterPlace> places() {
        return rows.keySet().stream().sorted().map(LetterPlace::parse).toList();
    }

    static StateEntry entry(LetterPlace place, Row row) {
        return new StateEntry(NAME, place.key(), row.toJson());
    }

    List<StateEntry> entriesForDeleted(String topic) {
        return places().stream()
                .filter(it -> it.topic().equals(topic))
                .map(it -> StateEntry.removal(NAME, it.key()))
                .toList();
    }

    @Override
    protected Row read(JsonObject row) {
        return row.as(Row.class);
    }

    /** The file is ahead of a log that was restored to an earlier time, so the originals count. */
    @Override
    public void loaded(boolean isComplete) {
        long logEnd = store.offsets().max();
        if (rows.values().stream().anyMatch(it -> it.logOffset() > logEnd)) {
            journal.changeLocally(
                    this, () -> rows.values().removeIf(it -> it.logOffset() > logEnd));
        }
        tick();
    }

    @Override
    public void tick() {
        rows.keySet().forEach(key -> hideReplaced(LetterPlace.parse(key)));
    }

    /** A master of an earlier release deletes a topic without an entry, and its offsets may be used again. */
    void hideReplaced(LetterPlace place) {
        Row row = of(place);
        boolean isInLog =
                row.lastReplaced() >= store.offsets().min()
                        && !store.wasDeletedAfter(place.topic(), row.lastReplaced());
        store.replaceBelow(place.topic(), place.queueId(), isInLog ? row.below() : 0);
    }
}
