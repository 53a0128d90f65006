package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.TimedWork;
import io.apogeemq.broker.offset.FirstOffsets;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.CarriedLetterTable.Row;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.transaction.TransactionAdmin;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.SourceOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;

/**
 * Carries letters forward, out of the log files that a full disk needs back: dead letters that are open or that a group
 * has yet to consume, and transactions that were given up and not resumed.
 *
 * <p>A step takes the first letters of a queue. It notes in the {@link CarriedLetterTable} where copies may appear, appends
 * them to the same queue, and then records that the queue begins behind their originals. If a crash or a failover comes
 * in between, the next master finds the copies and completes the step.
 *
 * <p>Threads: the thread {@code timer}; {@link #oldestNeeded} from any.
 *
 * <p>Errors: a letter that can't be copied keeps its file.
 */
final class LetterCarrier implements TimedWork {
    private static final long RETRY_MILLIS = 100;

    /**
     * @param heldFrom by topic and queue id, the offset of the first letter that a copy job has yet to read
     */
    record Parts(
            LetterTable letters,
            CarriedLetterTable table,
            LetterReaders readers,
            MessageCopier copier,
            TransactionAdmin transactions,
            ToLongBiFunction<String, Integer> heldFrom) {}

    private final Core core;
    private final MessageStore store;
    private final StateJournal journal;
    private final Parts parts;
    private final CarriedLetterTable table;
    private final Runnable onCopied;
    private final AppendReceipt receipt = new AppendReceipt();
    private final Queue<LetterPlace> round = new ArrayDeque<>(); // the queues still to visit

    /** End of the log after a step that may be incomplete; 0 if there is none. */
    private long uncountedBelow;

    LetterCarrier(Core core, Parts parts, Runnable onCopied) {
        this.core = core;
        this.store = core.host().store();
        this.journal = core.state().journal();
        this.parts = parts;
        this.table = parts.table();
        this.onCopied = onCopied;
        this.uncountedBelow = store.offsets().max();
    }

    /** Physical offset of the oldest letter that must stay; 2^63-1 if there is none. */
    long oldestNeeded() {
        long oldest = Long.MAX_VALUE;
        for (LetterPlace place : placesBelow(Long.MAX_VALUE)) {
            if (physicalOffset(place, 0) < oldest) {
                oldest = Math.min(oldest, physicalOffset(place, firstNeeded(place)));
            }
        }
        return oldest;
    }

    private List<LetterPlace> placesBelow(long physicalOffset) {
        List<LetterPlace> places = new ArrayList<>();
        for (Map.Entry<String, Integer> topic : store.queueCounts().entrySet()) {
            for (int id = 0;
                    id < topic.getValue() && LetterPlace.isOfLetters(topic.getKey());
                    id++) {
                places.add(new LetterPlace(topic.getKey(), id));
            }
        }
        places.removeIf(it -> physicalOffset(it, 0) >= physicalOffset);
        return places;
    }

    private long firstNeeded(LetterPlace place) {
        String topic = place.topic();
        long first = minOffset(place);
        if (store.ageMillis(topic, place.queueId(), first) >= reservedMillis()) {
            long expiredBefore = store.now() - reservedMillis() + 1;
            first = FirstOffsets.at(store, topic, place.queueId(), expiredBefore);
        }
        long firstOpen = place.hasStates() ? parts.letters().states(topic).firstOpen(first) : first;
        long needed = firstOpen;
        if (firstOpen > first) {
            for (long position : parts.readers().positions(place).values()) {
                needed = Math.min(needed, Math.max(first, position));
            }
        }
        return needed;
    }

    @Override
    public long run() {
        if (!journal.isLeading() || !completeSteps()) {
            return RETRY_MILLIS;
        }
        long below = store.retention().holds().carryBelow();
        if (below == 0) {
            round.clear();
        } else if (round.isEmpty()) {
            round.addAll(placesBelow(below));
        }
        if (!round.isEmpty() && !step(round.element(), below)) {
            round.remove();
        }
        return round.isEmpty() ? UNTIL_WOKEN : 0; // retention wakes its holders at each check
    }

    /** Returns false if it must be repeated. */
    private boolean completeSteps() {
        for (LetterPlace place : uncountedBelow > 0 ? table.places() : List.<LetterPlace>of()) {
            long from = table.of(place).uncountedFrom();
            if (from != CarriedLetterTable.NONE
                    && (store.offsets().dispatched() < uncountedBelow
                            || !completeStep(place, from))) {
                return false;
            }
        }
        uncountedBelow = 0;
        return true;
    }

    private boolean completeStep(LetterPlace place, long from) {
        long end = store.maxOffset(place.topic(), place.queueId());
        var step = new LetterCopies(place, store, parts.letters());
        boolean isRead =
                cursor(place, from)
                        .readTo(
                                end,
                                () -> false,
                                found -> SourceRecord.allOf(found).forEach(it -> count(it, step)));
        if (isRead) {
            step.record(journal, table);
            onCopied.run();
        }
        return isRead;
    }

    private static void count(SourceRecord letter, LetterCopies step) {
        CarriedFrom mark = LetterCopies.markOf(letter).orElse(null);
        if (mark != null) {
            step.copied(mark.queueOffset(), letter.queueOffset());
            step.passed(mark.queueOffset(), mark.physicalOffset());
        }
    }

    /** Returns whether the queue begins later now. */
    private boolean step(LetterPlace place, long below) {
        long begin = minOffset(place);
        long from = firstNeeded(place);
        long physicalOffset = physicalOffset(place, from);
        if (physicalOffset >= below || from >= heldFrom(place)) {
            return false;
        }
        QueueCursor cursor = cursor(place, from);
        QueueCursor.Step met =
                cursor.next(
                        Long.MAX_VALUE, found -> carry(place, SourceRecord.allOf(found), below));
        if (met == QueueCursor.Step.LOST) {
            var step = new LetterCopies(place, store, parts.letters());
            step.passed(cursor.offset() - 1, physicalOffset);
            step.record(journal, table);
        }
        return minOffset(place) > begin;
    }

    private void carry(LetterPlace place, List<SourceRecord> read, long below) {
        List<SourceRecord> first = read.stream().filter(it -> it.physicalOffset() < below).toList();
        if (TopicName.isDeadLetter(place.topic())) {
            journal.read(() -> replace(place, first, letter -> false));
        } else {
            parts.transactions()
                    .whileNoneIsResumed(
                            first,
                            resumed ->
                                    journal.read(() -> replace(place, first, resumed::contains)));
        }
    }

    /** Under the lock of the journal, so that no redrive begins and no state changes meanwhile. */
    private Void replace(
            LetterPlace place, List<SourceRecord> first, Predicate<SourceRecord> isResumed) {
        if (first.isEmpty()
                || store.wasDeletedAfter(place.topic(), first.get(0).physicalOffset())) {
            return null;
        }
        Map<String, Long> positions = parts.readers().positions(place);
        Map<String, Long> passing = begin(place, first.get(0), positions);
        var step = new LetterCopies(place, store, parts.letters());
        long held = heldFrom(place);
        long expiredBefore = store.now() - reservedMillis();
        try {
            for (SourceRecord letter : first) {
                List<String> consumedBy = consumers(letter, positions, passing);
                boolean isNeeded =
                        (step.isOpen(letter.queueOffset()) || consumedBy.size() < positions.size())
                                && LetterCopies.firstStoreMillis(letter) > expiredBefore
                                && !isResumed.test(letter)
                                && !parts.copier().isOrphan(letter);
                if (letter.queueOffset() >= held || (isNeeded && !copy(letter, consumedBy, step))) {
                    break;
                }
                step.passed(letter.queueOffset(), letter.physicalOffset());
            }
        } finally {
            uncountedBelow = store.offsets().max();
            store.publish();
        }
        step.record(journal, table);
        uncountedBelow = 0;
        onCopied.run();
        return null;
    }

    /** Notes where copies may appear. Returns the groups that were passing over copies before. */
    private Map<String, Long> begin(
            LetterPlace place, SourceRecord first, Map<String, Long> positions) {
        Map<String, Long> before = parts.readers().stillPassing(place);
        parts.readers().watch(place, before);
        Map<String, Long> passing = new TreeMap<>(before);
        positions.forEach(
                (group, position) -> {
                    if (position > first.queueOffset()) {
                        passing.putIfAbsent(group, first.physicalOffset());
                    }
                });
        Row row = table.of(place).with(store.nextOffset(place.topic(), place.queueId()), passing);
        journal.change(() -> List.of(CarriedLetterTable.entry(place, row)));
        parts.readers().watch(place, passing);
        return before;
    }

    /** The groups that have had a letter, or the record that it replaces. */
    private static List<String> consumers(
            SourceRecord letter, Map<String, Long> positions, Map<String, Long> passing) {
        Optional<CarriedFrom> mark = LetterCopies.markOf(letter);
        Predicate<String> hadOriginal =
                group -> mark.isPresent() && LetterReaders.passes(group, passing, mark.get());
        return positions.keySet().stream()
                .filter(hadOriginal.or(group -> positions.get(group) > letter.queueOffset()))
                .toList();
    }

    private boolean copy(SourceRecord letter, List<String> consumedBy, LetterCopies step) {
        var mark =
                new CarriedFrom(
                        LetterCopies.firstStoreMillis(letter),
                        letter.physicalOffset(),
                        letter.queueOffset(),
                        consumedBy);
        Copy plain = Copy.of(letter, letter.topic(), letter.queueId());
        Copy marked = plain.with(PropertyKeys.CARRIED_FROM, mark.text()).trimmed();
        parts.copier()
                .stageMarked(
                        marked.fits() ? marked : plain,
                        SourceOffset.encode(letter.physicalOffset()),
                        receipt);
        if (receipt.isStored()) {
            step.copied(letter.queueOffset(), receipt.queueOffset());
            store.retention().holds().carried(receipt.recordBytes());
        }
        return receipt.isStored();
    }

    private QueueCursor cursor(LetterPlace place, long queueOffset) {
        return store.queues().cursor(place.topic(), place.queueId(), queueOffset);
    }

    private long minOffset(LetterPlace place) {
        return store.minOffset(place.topic(), place.queueId());
    }

    /** Of the first letter from this offset on. A start that moves meanwhile must not make the queue look empty. */
    private long physicalOffset(LetterPlace place, long queueOffset) {
        while (true) {
            long from = Math.max(queueOffset, minOffset(place));
            long found = store.physicalOffset(place.topic(), place.queueId(), from);
            if (from >= minOffset(place)) {
                return found;
            }
        }
    }

    private long heldFrom(LetterPlace place) {
        return parts.heldFrom().applyAsLong(place.topic(), place.queueId());
    }

    private long reservedMillis() {
        return core.host().live().values().duration(RetentionKeys.FILE_RESERVED_TIME).toMillis();
    }
}
