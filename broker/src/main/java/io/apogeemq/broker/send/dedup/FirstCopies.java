package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.AppendedRecords;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides from the record itself whether a message repeats it. In any doubt it does not: a duplicate
 * is better than a loss.
 *
 * <p>Threads: the thread {@code dedup}.
 */
final class FirstCopies {
    private final MessageStore store;
    private final AppendedRecords records;
    private final Predicate<SourceRecord> isRecalled;
    private final Predicate<SourceRecord> halfCounts;

    FirstCopies(
            MessageStore store,
            Predicate<SourceRecord> isRecalled,
            Predicate<SourceRecord> halfCounts) {
        this.store = store;
        this.records = store.appendedRecords();
        this.isRecalled = isRecalled;
        this.halfCounts = halfCounts;
    }

    /** The topic that the producer named. A recall is no message of that topic. */
    static String sentTo(SourceRecord record) {
        return waits(record) && record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).isEmpty()
                ? record.property(PropertyKeys.REAL_TOPIC)
                : record.topic();
    }

    /** See {@link TopicRule#scope}. */
    static String scopeOf(SourceRecord record) {
        return record.property(PropertyKeys.INNER_MULTI_DISPATCH);
    }

    private static boolean waits(SourceRecord record) {
        return Content.Kind.of(record.topic()) != Content.Kind.AT_ONCE;
    }

    /**
     * The record at this offset, if the message repeats it, and it was or will be delivered.
     *
     * @throws RequestRefused if it is too early to tell whether the record is safe
     */
    Optional<FirstCopy> repeatedBy(Content message, TopicRule rule, long physicalOffset) {
        return matching(record -> rule.isRepeat(Content.of(record), message), rule, physicalOffset);
    }

    /** The same with another comparison of the contents. */
    Optional<FirstCopy> matching(
            Predicate<SourceRecord> isRepeated, TopicRule rule, long physicalOffset) {
        try (MappedSlice slice = records.at(physicalOffset).orElse(null)) {
            if (slice == null) {
                return Optional.empty();
            }
            SourceRecord record = SourceRecord.of(slice);
            boolean isRepeat =
                    sentTo(record).equals(rule.topic())
                            && !store.wasDeletedAfter(rule.topic(), physicalOffset)
                            && (waits(record) || rule.hasQueue(record.queueId()))
                            && record.ageMillis(store) <= rule.windowMillis()
                            && scopeOf(record).equals(rule.scope())
                            && isRepeated.test(record)
                            && !mayNeverArrive(record);
            if (!isRepeat) {
                return Optional.empty();
            }
            requireConfirmedLog();
            return Optional.of(receiptOf(record));
        }
    }

    /**
     * An open half message rarely counts: its producer may be asked about it any time now, and would
     * roll back what it has only just begun. The check of transactions ends the earlier of two.
     */
    private boolean mayNeverArrive(SourceRecord record) {
        return switch (record.topic()) {
            case TopicName.TRANSACTION_HALF -> !halfCounts.test(record);
            case TopicName.TIMER_WHEEL -> isRecalled.test(record);
            default -> false;
        };
    }

    /** After a takeover the confirmed offset covers records that the next master may lack. */
    private void requireConfirmedLog() {
        if (store.hasUnconfirmedTail()) {
            throw RequestRefused.unavailable(
                    "the message was sent before, but the other replicas have not confirmed this"
                            + " broker's log yet, try again");
        }
    }

    private static FirstCopy receiptOf(SourceRecord record) {
        boolean isTimed = record.topic().equals(TopicName.TIMER_WHEEL);
        return new FirstCopy(
                waits(record) ? (int) number(record, PropertyKeys.REAL_QUEUE_ID) : record.queueId(),
                record.queueOffset(),
                record.offsetId(),
                record.property(PropertyKeys.UNIQUE_KEY),
                isTimed ? number(record, PropertyKeys.TIMER_OUT_MS) : 0,
                record.physicalOffset() + record.recordBytes());
    }

    private static long number(SourceRecord record, String property) {
        return Long.parseLong(record.property(property));
    }
}
