package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.TimedWork;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.CarriedLetterTable.Row;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Looks after carried letters while the log has them. It ends the passing of {@link LetterReaders}, and expires each
 * copy by the time of its first original. A queue can only be cut at its start, so a copy that expires behind a younger
 * letter is dismissed, and goes with that letter.
 *
 * <p>Threads: the thread {@code timer}.
 */
final class CarriedLetterUpkeep implements TimedWork {
    static final long INTERVAL_MILLIS = 1000;

    /** Letters from one queue offset to below another, with the time of the oldest copy that has not expired. */
    private record Part(long from, long end, long oldestMillis) {}

    /** The parts of a queue that have copies, as far as it was read. A million letters are a thousand parts. */
    private static final class Copies {
        final List<Part> parts = new ArrayList<>();
        long readBelow;
    }

    private final Core core;
    private final MessageStore store;
    private final StateJournal journal;
    private final LetterTable letters;
    private final CarriedLetterTable table;
    private final LetterReaders readers;
    private final Map<LetterPlace, Copies> known = new HashMap<>();
    private final Queue<LetterPlace> round = new ArrayDeque<>(); // the queues still to visit

    CarriedLetterUpkeep(Core core, LetterCarrier.Parts parts) {
        this.core = core;
        this.store = core.host().store();
        this.journal = core.state().journal();
        this.letters = parts.letters();
        this.table = parts.table();
        this.readers = parts.readers();
    }

    @Override
    public long run() {
        if (round.isEmpty()) {
            round.addAll(table.places());
            round.removeIf(it -> !hasCopies(it) && table.of(it).passing().isEmpty());
            known.keySet().retainAll(Set.copyOf(round));
            if (round.isEmpty()) {
                return UNTIL_WOKEN;
            }
        }
        LetterPlace place = round.remove();
        if (visit(place)) {
            round.add(place);
        }
        return round.isEmpty() ? INTERVAL_MILLIS : 0;
    }

    /** Returns whether there may be more to do. */
    private boolean visit(LetterPlace place) {
        if (!journal.isLeading() || table.of(place).uncountedFrom() != CarriedLetterTable.NONE) {
            return false;
        }
        endPassing(place);
        Duration reserved = core.host().live().values().duration(RetentionKeys.FILE_RESERVED_TIME);
        return hasCopies(place) && expire(place, store.retention().expiresBefore(reserved));
    }

    private boolean hasCopies(LetterPlace place) {
        Row row = table.of(place);
        return row.logOffset() > store.offsets().min()
                && row.copiesEnd() > store.minOffset(place.topic(), place.queueId());
    }

    private void endPassing(LetterPlace place) {
        if (table.of(place).passing().isEmpty()) {
            return;
        }
        journal.change(
                () -> {
                    Row row = table.of(place);
                    Map<String, Long> passing = readers.stillPassing(place);
                    return passing.equals(row.passing())
                            ? List.of()
                            : List.of(
                                    CarriedLetterTable.entry(
                                            place, row.with(row.uncountedFrom(), passing)));
                });
        readers.watch(place, table.of(place).passing());
    }

    /** Reads at most one part of a queue; returns whether there may be more to do. */
    private boolean expire(LetterPlace place, long before) {
        long begin = store.minOffset(place.topic(), place.queueId());
        var first = new LetterCopies(place, store, letters);
        if (passExpired(place, begin, 1, before, first)) {
            passExpired(place, begin, Long.MAX_VALUE, before, first);
            first.record(journal, table);
            return store.minOffset(place.topic(), place.queueId()) > begin;
        }
        if (!place.hasStates()) {
            return false;
        }
        Copies copies = known.computeIfAbsent(place, any -> new Copies());
        copies.parts.removeIf(it -> it.end() <= begin);
        long end = Math.min(table.of(place).copiesEnd(), store.maxOffset(place.topic(), 0));
        long from = Math.max(begin, Math.min(copies.readBelow, end));
        if (from < end) {
            copies.readBelow = dismissExpired(place, from, end, before, copies);
            return copies.readBelow > from;
        }
        Optional<Part> due =
                copies.parts.stream().filter(it -> it.oldestMillis() < before).findFirst();
        if (due.isEmpty()) {
            return false;
        }
        Part part = due.get();
        copies.parts.remove(part);
        long start = Math.max(begin, part.from());
        long read = dismissExpired(place, start, part.end(), before, copies);
        if (read < part.end()) {
            copies.parts.add(new Part(read, part.end(), part.oldestMillis()));
        }
        return read > start;
    }

    /** Passes the expired letters with which a queue begins; returns whether there are any. */
    private boolean passExpired(
            LetterPlace place, long begin, long most, long before, LetterCopies step) {

        QueueCursor cursor = store.queues().cursor(place.topic(), place.queueId(), begin);
        cursor.next(
                most,
                found ->
                        SourceRecord.allOf(found).stream()
                                .takeWhile(it -> LetterCopies.firstStoreMillis(it) < before)
                                .forEach(it -> step.passed(it.queueOffset(), it.physicalOffset())));
        return step.hasPassed();
    }

    /** Reads one part, and returns its end. */
    private long dismissExpired(
            LetterPlace place, long from, long end, long before, Copies copies) {
        var expired = new LetterStates.Builder();
        List<Long> times = new ArrayList<>();
        QueueCursor cursor = store.queues().cursor(place.topic(), 0, from);
        cursor.next(
                end - from,
                found -> {
                    for (SourceRecord letter : SourceRecord.allOf(found)) {
                        long since = LetterCopies.firstStoreMillis(letter);
                        if (since < before) {
                            long at = letter.queueOffset();
                            expired.add(at, at + 1, LetterState.DISMISSED);
                        } else if (since < letter.storeTimestamp()) {
                            times.add(since);
                        }
                    }
                });
        times.stream()
                .min(Long::compare)
                .ifPresent(it -> copies.parts.add(new Part(from, cursor.offset(), it)));
        journal.change(
                () -> letters.entries(place.topic(), expired.build(), false).orElse(List.of()));
        return cursor.offset();
    }
}
