package io.apogeemq.broker.retry.deadletter;

import static io.apogeemq.broker.retry.deadletter.CarriedLetterTable.NONE;
import static io.apogeemq.broker.retry.deadletter.CarriedLetterTable.entry;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.CarriedLetterTable.Row;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One step by which the start of a queue of letters moves on: the letters that it passes, and their copies.
 *
 * <p>Threads: confined to one.
 */
final class LetterCopies {
    private final LetterPlace place;
    private final MessageStore store;
    private final LetterTable letters;
    private final LetterStates originals;
    private final LetterStates.Builder ofCopies = new LetterStates.Builder();
    private long below = NONE;
    private long lastReplaced;
    private long copiesEnd;

    LetterCopies(LetterPlace place, MessageStore store, LetterTable letters) {
        this.place = place;
        this.store = store;
        this.letters = letters;
        this.originals = place.hasStates() ? letters.states(place.topic()) : LetterStates.ALL_OPEN;
    }

    /** Empty unless the record is a carried copy. A broker of an earlier release hands the mark on to other copies. */
    static Optional<CarriedFrom> markOf(SourceRecord letter) {
        return CarriedFrom.parse(letter.property(PropertyKeys.CARRIED_FROM))
                .filter(it -> letter.isCopy() && it.physicalOffset() == letter.sourceOffset());
    }

    static long firstStoreMillis(SourceRecord letter) {
        return markOf(letter).map(CarriedFrom::firstStoreMillis).orElse(letter.storeTimestamp());
    }

    boolean isOpen(long queueOffset) {
        return originals.at(queueOffset) == LetterState.OPEN;
    }

    /** No letter up to this one is needed any more. */
    void passed(long queueOffset, long physicalOffset) {
        below = queueOffset + 1;
        lastReplaced = physicalOffset;
    }

    boolean hasPassed() {
        return below != NONE;
    }

    /** The letter at one queue offset has a copy at another. */
    void copied(long from, long to) {
        ofCopies.add(to, to + 1, originals.at(from));
        copiesEnd = to + 1;
    }

    /** Records the step, and hides the letters that it has passed. */
    void record(StateJournal journal, CarriedLetterTable table) {
        journal.read(
                () -> {
                    journal.change(() -> entries(table.of(place)));
                    table.hideReplaced(place);
                    return null;
                });
    }

    private List<StateEntry> entries(Row row) {
        if (!hasPassed()) {
            return List.of(entry(place, row.with(NONE, row.passing())));
        }
        long end = copiesEnd > 0 ? copiesEnd : row.copiesEnd();
        var after = new Row(below, lastReplaced, end, store.offsets().max(), NONE, row.passing());
        List<StateEntry> entries = new ArrayList<>(List.of(entry(place, after)));
        if (place.hasStates()) {
            // A member of an earlier release hides nothing, but redrives no letter that has moved.
            LetterStates changes =
                    LetterStates.of(0, below, LetterState.MOVED).merge(ofCopies.build());
            entries.addAll(letters.entriesForCopied(place.topic(), changes, true));
        }
        return entries;
    }
}
