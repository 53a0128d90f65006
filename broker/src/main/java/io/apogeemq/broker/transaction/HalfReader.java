package io.apogeemq.broker.transaction;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads half messages by their queue offset.
 *
 * <p>Threads: safe for any thread that may wait for the disk.
 */
final class HalfReader {
    enum Result {
        FOUND,
        /** Stored, but not yet visible, or its queue is being repaired. */
        NOT_YET,
        /** Damaged, or its log file is gone. */
        LOST
    }

    private static final int MOST_WITH_ONE_KEY = 1000;

    private final MessageStore store;

    HalfReader(MessageStore store) {
        this.store = store;
    }

    /**
     * Whether the topic has a later record with the unique key of this one that fits. Always false if the
     * store has no index of keys.
     */
    private boolean anyLater(SourceRecord record, String topic, Predicate<SourceRecord> fits) {
        Optional<QueryResult> found =
                store.query(
                        new KeyQuery(
                                topic,
                                record.property(PropertyKeys.UNIQUE_KEY),
                                true,
                                MOST_WITH_ONE_KEY,
                                Integer.MAX_VALUE,
                                record.storeTimestamp(),
                                Long.MAX_VALUE));
        if (found.isEmpty()) {
            return false;
        }
        try (QueryResult records = found.get()) {
            return records.records().stream()
                    .map(SourceRecord::of)
                    .filter(other -> other.physicalOffset() > record.physicalOffset())
                    .anyMatch(fits);
        }
    }

    /** Whether the half message is stored again, by its producer or because it was moved. */
    boolean isStoredAgain(HalfRecord half) {
        HalfRecord.Identity identity = half.identity();
        return anyLater(
                half.record(),
                TopicName.TRANSACTION_HALF,
                later -> new HalfRecord(later).identity().equals(identity));
    }

    /**
     * How an ended half message that the table has forgotten ended, as its copy shows. ENDED if
     * nobody can tell, because the index of keys is missing or incomplete.
     */
    HalfState howEnded(HalfRecord half) {
        IndexStats index = store.stats().index();
        if (!index.isEnabled() || index.lagBytes() > 0 || half.uniqueKey().isEmpty()) {
            return HalfState.ENDED;
        }
        if (hasCopyIn(half.record().property(PropertyKeys.REAL_TOPIC), half.record())) {
            return HalfState.COMMITTED;
        }
        if (hasCopyIn(TopicName.TRANSACTION_CHECK_EXHAUSTED, half.record())) {
            return HalfState.GIVEN_UP;
        }
        return isStoredAgain(half) ? HalfState.MOVED : HalfState.ROLLED_BACK;
    }

    /** Whether the topic has a copy of the record. Always false if the store has no index of keys. */
    boolean hasCopyIn(String topic, SourceRecord record) {
        return anyLater(
                record,
                topic,
                copy -> copy.isCopy() && copy.sourceOffset() == record.physicalOffset());
    }

    /** Passes the half message to {@code use} if it is found; it is valid until that returns. */
    Result read(long queueOffset, Consumer<HalfRecord> use) {
        ReadResult result =
                store.read(
                        new ReadRequest(
                                TopicName.TRANSACTION_HALF,
                                0,
                                queueOffset,
                                1,
                                Integer.MAX_VALUE,
                                EntryFilter.ALL));
        if (result instanceof ReadResult.Found found) {
            try (found) {
                MappedSlice slice = found.slices().get(0);
                HalfRecord half = new HalfRecord(SourceRecord.of(slice));
                if (half.record().queueOffset() != queueOffset) {
                    return Result.LOST; // the reader goes over what is damaged
                }
                use.accept(half);
                return Result.FOUND;
            }
        }
        boolean isLost =
                (result instanceof ReadResult.NoMatchUntil damaged
                                && damaged.nextOffset() > queueOffset)
                        || (result instanceof ReadResult.OutOfRange range
                                && queueOffset < range.minOffset());
        return isLost ? Result.LOST : Result.NOT_YET;
    }
}
