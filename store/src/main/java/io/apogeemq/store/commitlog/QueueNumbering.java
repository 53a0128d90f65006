package io.apogeemq.store.commitlog;

import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.file.MappedFileQueue;

/**
 * The next queue offsets, for all but appenders.
 *
 * <p>Threads: any; takes the append lock.
 */
public final class QueueNumbering {
    private final LogEnd end;
    private final MappedFileQueue files;
    private final QueueOffsets queueOffsets;
    private final StoreTime time;

    QueueNumbering(LogEnd end, MappedFileQueue files, QueueOffsets queueOffsets, StoreTime time) {
        this.end = end;
        this.files = files;
        this.queueOffsets = queueOffsets;
        this.time = time;
    }

    /** Queue offset of the next message of a queue. */
    public long nextQueueOffset(String topic, int queueId) {
        end.lock();
        try {
            return queueOffsets.next(topic, queueId);
        } finally {
            end.unlock();
        }
    }

    /** Where a queue that has no entries goes on, not counting what was appended since. No lock. */
    public long raisedTo(String topic, int queueId) {
        return queueOffsets.raisedTo(topic, queueId);
    }

    /** Raises the next queue offset of a queue. */
    public void raiseNextQueueOffset(String topic, int queueId, long next) {
        end.lock();
        try {
            queueOffsets.raise(topic, queueId, next);
        } finally {
            end.unlock();
        }
    }

    /**
     * Reserves the end of a light queue for a repaired record, until {@link #release}.
     *
     * @return false if a newer record has come first
     */
    public boolean reserve(LightQueues.Place place, String topic, long storeTimestamp) {
        end.lock();
        try {
            return queueOffsets.light().reserve(place, topic, storeTimestamp);
        } finally {
            end.unlock();
        }
    }

    public void release(LightQueues.Place place) {
        end.lock();
        try {
            queueOffsets.light().release(place.queue());
        } finally {
            end.unlock();
        }
    }

    /** Physical offset of the last record appended to a topic since the store was opened, or -1. */
    public long lastRecord(String topic) {
        end.lock();
        try {
            return queueOffsets.lastRecord(topic);
        } finally {
            end.unlock();
        }
    }

    /**
     * Forgets the next queue offsets of a topic without queues, unless the log still has a record
     * that may not be dispatched yet.
     *
     * @return whether they are forgotten
     */
    public boolean forgetNumbering(String topic) {
        end.lock();
        try {
            return queueOffsets.forget(topic, files.minOffset());
        } finally {
            end.unlock();
        }
    }

    /** Visits every queue of a topic that has a next offset, under the append lock. */
    public void forEachQueue(String topic, QueueOffsets.Visitor visitor) {
        end.lock();
        try {
            queueOffsets.forEach(topic, visitor);
        } finally {
            end.unlock();
        }
    }

    /** Visits every queue that has a next offset, under the append lock; used on close. */
    public void forEachQueue(QueueOffsets.Visitor visitor) {
        end.lock();
        try {
            queueOffsets.forEach(visitor);
        } finally {
            end.unlock();
        }
    }

    /** Takes over what a master's record does to light queues; append lock held. */
    void receivedInLightQueues(RecordScanner record, String topic) {
        queueOffsets.light().received(record, topic);
    }

    /** Takes over queue offset and store time of a master's record; append lock held. Hot. */
    void received(RecordScanner record, String topic) {
        time.received(record.storeTimestamp());
        int queueId = record.queueId();
        if (record.isQueued() && queueId >= 0 && queueId <= AppendRequest.MAX_QUEUE_ID) {
            queueOffsets
                    .topic(topic)
                    .numbered(
                            queueId,
                            record.queueOffset() + record.messages(),
                            record.physicalOffset());
        }
    }
}
