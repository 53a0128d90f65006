package io.apogeemq.store.queue;

import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DispatchRecord;

/** The queue offsets of a record. */
public final class RecordPlaces {

    static final long NONE = -1;

    private RecordPlaces() {}

    /**
     * Offset of the record's first message in a queue, {@link #NONE} if it is not in that queue.
     */
    static long first(DispatchRecord record, String topic, int queueId) {
        if (!record.isQueued()) {
            return NONE;
        }
        if (record.queueId() == queueId && record.topic().equals(topic)) {
            return record.queueOffset();
        }
        if (LightQueues.isLight(topic)) {
            for (LightQueues.Place place : LightQueues.of(record.scanner())) {
                if (place.queue().equals(topic)) {
                    return place.queueOffset();
                }
            }
        }
        return NONE;
    }

    /** Whether an entry of this topic may point to a record that shows another place. */
    public static boolean mayHaveOthers(RecordScanner record, String topic) {
        return record.isInnerBatch() || borrowsRecords(topic);
    }

    /** Whether the queues of this name may hold the records of other topics. */
    public static boolean borrowsRecords(String topic) {
        return LightQueues.isLight(topic);
    }

    /** What its entries have as the tag hash. */
    static long tagsCode(DispatchRecord record) {
        return record.isInnerBatch() ? ConsumeQueueEntry.TAGS_IN_RECORD : record.tagsCode();
    }
}
