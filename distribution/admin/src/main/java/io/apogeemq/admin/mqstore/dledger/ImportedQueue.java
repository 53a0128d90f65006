package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dledger.NewOffsets;
import io.apogeemq.store.dledger.SourceQueue;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * One queue on its way into the new store. Its records are numbered in the order of the log, and each
 * is compared with the entries of the old queue and of the new one.
 *
 * <p>Usually a record keeps its offset. But RocketMQ 4.8.0 writes wrong ones into concurrent batches.
 * It serves most of these records at their place in the queue, and leaves some out.
 *
 * <p>Threads: confined to one.
 */
final class ImportedQueue {
    private static final long NONE = -1;
    private static final long ODD_FACTOR = 0x9E3779B97F4A7C15L;

    private final SourceQueue source;
    private final SourceQueue.Entries entries;

    private final NavigableSet<Long> unreached = new TreeSet<>(); // offsets of groups
    private final Map<Long, Long> resumed = new HashMap<>(); // their new offsets
    private long next = NONE;
    private long firstCompared = NONE;
    private long digest; // of the new physical offsets from firstCompared on
    private long renumbered;
    private long leftOut;
    private boolean isShifted;
    private boolean keepsOffsets;

    ImportedQueue(SourceQueue source) {
        this.source = source;
        this.entries = source.entries();
        // Op records and the progress of delays name the offsets of system topics.
        this.keepsOffsets = entries.arePacked() || TopicName.isSystem(source.topic());
    }

    /** Announces a group's offset, before the first record. */
    void addGroupAt(long committed) {
        unreached.add(committed);
    }

    /** The new queue offset of the next record. */
    long number(RecordScanner record, long newPhysicalOffset) throws IOException {
        long named = record.queueOffset();
        long place = takePlace(record.physicalOffset());
        if (next == NONE) {
            next =
                    source.isEmpty()
                            ? Math.max(named, source.maxOffset())
                            : Math.min(named, source.minOffset());
        }
        if (firstCompared == NONE) {
            next = Math.max(next, place);
        }
        keepsOffsets |= record.isInnerBatch();
        long number = keepsOffsets ? named : next;
        next = number + 1;

        if (firstCompared == NONE && place != NONE) {
            firstCompared = number;
        }
        if (firstCompared != NONE) {
            digest = fold(digest, newPhysicalOffset);
        }
        renumbered += number == named ? 0 : 1;
        leftOut += place == NONE && !entries.isAtEnd() ? 1 : 0;
        isShifted |= place != NONE && place != number;

        // Some consumers commit places in the queue, and others the offsets that records name.
        long unreadUpTo = place == NONE ? Long.MAX_VALUE : Math.max(place, named);
        while (!unreached.isEmpty() && unreached.first() <= unreadUpTo) {
            resumed.put(unreached.pollFirst(), number);
        }
        return number;
    }

    /** Where the old queue has this record, or {@link #NONE}. */
    private long takePlace(long physicalOffset) throws IOException {
        long place = NONE;
        while (!entries.isAtEnd() && entries.physicalOffset() == physicalOffset) {
            place = place == NONE ? entries.queueOffset() : place;
            entries.advance();
        }
        return place;
    }

    private static long fold(long digest, long physicalOffset) {
        return (digest + physicalOffset) * ODD_FACTOR;
    }

    /** Where a group goes on: at the first message that it may not have had. */
    long resume(long committed) {
        return renumbered > 0 || isShifted ? resumed.getOrDefault(committed, next) : committed;
    }

    /** What the operator should know, after the last record. */
    Optional<String> change() {
        return renumbered > 0 || isShifted
                ? Optional.of(
                        "%s: %s records had wrong queue offsets, and %s were not in the old queue"
                                .formatted(this, renumbered, leftOut))
                : Optional.empty();
    }

    /** The new queue may be longer: the source had not yet queued the end of its log. */
    Optional<String> difference(MessageStore store, NewOffsets offsets) throws IOException {
        if (source.maxOffset() == 0) {
            return Optional.empty(); // the source has no such queue
        }
        if (LightQueues.isLight(source.topic())) { // its records are those of other topics
            while (!entries.isAtEnd()
                    && recordAt(store, entries.queueOffset())
                            == offsets.of(entries.physicalOffset())) {
                entries.advance();
            }
        }
        if (!entries.isAtEnd()) {
            return Optional.of(
                    "%s has an entry at %s that is not its next record"
                            .formatted(this, entries.queueOffset()));
        }
        long min = store.minOffset(source.topic(), source.queueId());
        long max = store.maxOffset(source.topic(), source.queueId());
        boolean isSame =
                min <= source.minOffset()
                        && max >= source.maxOffset()
                        && !(keepsOffsets && isShifted)
                        && (firstCompared == NONE || digestOf(store, max) == digest);
        return isSame
                ? Optional.empty()
                : Optional.of(
                        "%s had the offsets %s to %s, and has other messages at %s to %s"
                                .formatted(this, source.minOffset(), source.maxOffset(), min, max));
    }

    private long digestOf(MessageStore store, long end) {
        long found = 0;
        long before = NONE;
        for (long at = firstCompared; at < end; at++) {
            long record = recordAt(store, at);
            if (record != before) { // the messages of a packed batch share one
                found = fold(found, record);
            }
            before = record;
        }
        return found;
    }

    private long recordAt(MessageStore store, long queueOffset) {
        return store.physicalOffset(source.topic(), source.queueId(), queueOffset);
    }

    @Override
    public String toString() {
        return "queue " + source.queueId() + " of '" + source.topic() + "'";
    }
}
