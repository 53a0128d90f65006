package io.apogeemq.broker.transaction;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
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
    Step read(long queueOffset, Consumer<HalfRecord> use) {
        return at(queueOffset).next(1, found -> use.accept(halfIn(found)));
    }

    /** The same, but waits for a repair. */
    void readWaiting(long queueOffset, Consumer<HalfRecord> use) {
        at(queueOffset).readTo(queueOffset + 1, () -> true, found -> use.accept(halfIn(found)));
    }

    private QueueCursor at(long queueOffset) {
        return store.queues().cursor(TopicName.TRANSACTION_HALF, 0, queueOffset);
    }

    private static HalfRecord halfIn(ReadResult.Found found) {
        return new HalfRecord(SourceRecord.of(found.slices().get(0)));
    }
}
