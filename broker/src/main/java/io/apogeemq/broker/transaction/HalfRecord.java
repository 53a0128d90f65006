package io.apogeemq.broker.transaction;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.Optional;

/**
 * The stored record of a half message, and the copies that end it.
 *
 * <p>Threads: as the record.
 */
record HalfRecord(SourceRecord record) {
    boolean isInHalfTopic() {
        return record.topic().equals(TopicName.TRANSACTION_HALF) && record.queueId() == 0;
    }

    String producerGroup() {
        return record.property(PropertyKeys.PRODUCER_GROUP);
    }

    String uniqueKey() {
        return record.property(PropertyKeys.UNIQUE_KEY);
    }

    /**
     * What a half message shares with its repeats and moved copies. The unique key alone is not
     * enough: producers choose it, and it stays the same when a message is forwarded or changed.
     */
    record Identity(String topic, String producerGroup, String uniqueKey, int bodyCrc) {}

    Identity identity() {
        return new Identity(
                record.addressedTopic(), producerGroup(), uniqueKey(), record.bodyCrc());
    }

    /** How often RocketMQ has asked the producer, or this broker before the message was moved. */
    int checks() {
        return (int) numberOr(PropertyKeys.TRANSACTION_CHECK_TIMES, 0);
    }

    /** Whether it is a later copy of a half message. Its store time is not that of the message. */
    boolean isMoved() {
        return record.isCopy() || !record.property(PropertyKeys.TRANSACTION_CHECK_TIMES).isEmpty();
    }

    long ageMillis(MessageStore store) {
        long since =
                isMoved()
                        ? Math.min(record.bornTimestamp(), record.storeTimestamp())
                        : record.storeTimestamp();
        return record.ageMillis(store) + record.storeTimestamp() - since;
    }

    /** How long the producer is not asked. */
    long immunityMillis(Duration usual) {
        long seconds =
                numberOr(
                        PropertyKeys.CHECK_IMMUNITY_TIME_IN_SECONDS,
                        numberOr(PropertyKeys.CHECK_IMMUNITY_OF_CLOUDS, -1));
        return seconds < 0 ? usual.toMillis() : Duration.ofSeconds(seconds).toMillis();
    }

    private long numberOr(String property, long otherwise) {
        try {
            return Integer.parseInt(record.property(property));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /**
     * The message as consumers get it; empty if the record names no topic. It keeps TRAN_MSG, without
     * which Apache's consumers show no transaction id.
     */
    Optional<Copy> committed() {
        return Copy.toRealTopic(record)
                .map(
                        copy ->
                                copy.without(PropertyKeys.REAL_TOPIC, PropertyKeys.REAL_QUEUE_ID)
                                        .withSysFlag(
                                                SysFlag.withTransactionType(
                                                        copy.sysFlag(), TransactionType.COMMIT)));
    }

    Copy givenUp() {
        return Copy.of(record, TopicName.TRANSACTION_CHECK_EXHAUSTED, 0);
    }

    /** The half message at the end of its topic, with this number of checks. */
    Copy moved(int checks) {
        return Copy.of(record, TopicName.TRANSACTION_HALF, 0)
                .with(PropertyKeys.TRANSACTION_CHECK_TIMES, Integer.toString(checks))
                .trimmed();
    }
}
