package io.apogeemq.broker.lookup;

import io.apogeemq.broker.copier.CopyMark;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.access.Rights;
import java.util.Optional;

/**
 * One record of a message, without its body and without a hold on the log.
 *
 * @param addressedTopic where it goes if it waits; otherwise {@code topic}
 * @param poppedTopic see {@link PopRetries#poppedTopic}
 */
record Stored(
        String topic,
        String addressedTopic,
        Optional<String> poppedTopic,
        int queueId,
        long queueOffset,
        long physicalOffset,
        String offsetId,
        long bornTimestamp,
        String bornAddress,
        long storeTimestamp,
        int reconsumeTimes,
        boolean isCopiedByJob,
        MessageProperties properties) {

    static Stored of(SourceRecord record) {
        return new Stored(
                record.topic(),
                record.addressedTopic(),
                PopRetries.poppedTopic(record),
                record.queueId(),
                record.queueOffset(),
                record.physicalOffset(),
                record.offsetId(),
                record.bornTimestamp(),
                record.bornAddress(),
                record.storeTimestamp(),
                record.reconsumeTimes(),
                CopyMark.isMark(record.sourceField()),
                record.properties());
    }

    /** Whether it lies in a topic for delayed messages or transactions. */
    boolean isParked() {
        return !topic.equals(addressedTopic);
    }

    /** Whether it is no message, but the order to drop one. */
    boolean isRecall() {
        return isParked() && properties.has(PropertyKeys.TIMER_DELETE_UNIQUE_KEY);
    }

    boolean isVisibleTo(Rights rights) {
        return rights.mayRead(addressedTopic) && poppedTopic.map(rights::mayRead).orElse(true);
    }

    /** Empty if it is absent. */
    String property(String name) {
        return properties.getOr(name, "");
    }
}
