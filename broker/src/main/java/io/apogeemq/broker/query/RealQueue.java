package io.apogeemq.broker.query;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageReads;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;

/**
 * Shows a message that waits for its time or its commit as it will be in its own queue. Apache's tools and listeners would
 * otherwise take the broker's internal topic for the message's. Our tools read the properties that name the real one.
 */
public final class RealQueue {
    private RealQueue() {}

    /**
     * @param asked the topic that a tool has named. If that is the internal one, the record stays as it is
     * @param delivered finds the copy that a parked record has in its queue by now
     */
    public static byte[] of(
            byte[] stored,
            String asked,
            MessageReads store,
            Function<SourceRecord, Optional<byte[]>> delivered) {
        SourceRecord record = SourceRecord.at(ByteBuffer.wrap(stored), 0);
        String topic = record.topic();
        boolean waits =
                TopicName.PARKING.contains(topic)
                        && !topic.equals(TopicName.TRANSACTION_CHECK_EXHAUSTED);
        return waits && !topic.equals(asked)
                ? delivered
                        .apply(record)
                        .or(() -> Copy.toRealTopic(record).map(it -> atEnd(it, store)))
                        .orElse(stored)
                : stored;
    }

    /** Apache's tools call a message consumed if its queue offset is below that of the group. */
    public static byte[] atEnd(Copy target, MessageReads store) {
        SourceRecord parked = target.source();
        byte[] record =
                parked.encodedAsIn(target.topic(), target.queueId(), parked.encodedProperties());
        ByteBuffer.wrap(record)
                .putLong(
                        RecordLayout.QUEUE_OFFSET,
                        Math.max(0, store.maxOffset(target.topic(), target.queueId())));
        return record;
    }
}
