package io.apogeemq.store;

import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.ArchiveNotReady;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TimeBoundary;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** The part of the store that finds messages and the bounds of queues. Safe for any thread. */
public interface MessageReads {

    /**
     * Messages of a queue from an offset on. Hot.
     *
     * @throws ArchiveNotReady below {@link #logMinOffset}, until the messages are in memory
     */
    ReadResult read(ReadRequest request);

    /**
     * As {@link #read}, but waits up to two seconds for the archive.
     *
     * @throws MqException (busy) if that is not enough, or the archive can't be read
     */
    default ReadResult readWaiting(ReadRequest request) {
        try {
            return read(request);
        } catch (ArchiveNotReady e) {
            ArchiveNotReady.resultOf(
                    e.fetched().copy().completeOnTimeout(null, 2, TimeUnit.SECONDS));
            return read(request);
        }
    }

    /**
     * Passes all messages of a queue from an offset on to {@code use}, in order. What is damaged and
     * can't be repaired is left out; this waits for a repair. Each slice is valid until that returns.
     * Nothing is passed if the log does not have that offset.
     */
    void readToEnd(String topic, int queueId, long queueOffset, Consumer<MappedSlice> use);

    /**
     * The record at an offset, verified; empty if there is none, or it is damaged or not stable.
     */
    Optional<MappedSlice> record(long physicalOffset);

    /**
     * As {@link #record}, but of a packed batch it is one message: message i has the offset of the
     * record plus i.
     */
    default Optional<MappedSlice> singleRecord(long physicalOffset) {
        return record(physicalOffset);
    }

    /**
     * As {@link #singleRecord}, for an offset that a client names: only a message that is in its queue, or
     * on its way there. A producer can send a body that looks like a record, checksum included.
     */
    Optional<MappedSlice> message(long physicalOffset);

    /** Whether the message in a slice is older than the retention of its topic, so that no search may show it. */
    default boolean hasExpired(MappedSlice record) {
        return false;
    }

    /** Finds messages by key; empty if this store has no index. */
    Optional<QueryResult> query(KeyQuery wanted);

    /** Start offset of the queue; 0 if there is no such queue. */
    long minOffset(String topic, int queueId);

    /** Where the queue begins in the log. From {@link #minOffset} up to there, it is in the archive. */
    default long logMinOffset(String topic, int queueId) {
        return minOffset(topic, queueId);
    }

    /**
     * Queue offset of the topic's first message in this queue. It is 0, except in a topic that was deleted
     * and created again, as long as the log has that message.
     */
    long firstOffset(String topic, int queueId);

    /**
     * Like {@link #minOffset}, for counting up to {@link #nextOffset}. An empty queue of a topic that was
     * deleted and created again begins there, although consumers see it at 0.
     */
    default long countFrom(String topic, int queueId) {
        return minOffset(topic, queueId);
    }

    /** End offset of the queue as consumers see it; 0 if there is no such queue. */
    long maxOffset(String topic, int queueId);

    /** Queue offset of the next appended message; may be ahead of {@link #maxOffset}. */
    long nextOffset(String topic, int queueId);

    /** Number of queues of each topic: its largest queue id plus one. O(number of queues). */
    SortedMap<String, Integer> queueCounts();

    /** Whether a topic has queues, and they are those of a packed topic. */
    default boolean isPacked(String topic) {
        return false;
    }

    /** The layout of the queues that a topic has; plain if it has none. */
    default QueueLayout layoutOf(String topic) {
        return isPacked(topic) ? QueueLayout.PACKED : QueueLayout.PLAIN;
    }

    /** Whether the queue has, or had, visible messages. */
    boolean hasQueue(String topic, int queueId);

    /**
     * Finds an offset by store time, within [minOffset, maxOffset]; {@link MessageStore#NONE} if there is no
     * such queue.
     */
    long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary);

    /** Tells the bytes of up to so many records without reading them. A packed queue tells none. */
    void recordSizes(String topic, int queueId, long from, int count, IntConsumer use)
            throws IOException;

    /** Store time of one message, {@link MessageStore#NONE} if there is none. */
    long storeTimestamp(String topic, int queueId, long queueOffset);

    /**
     * Physical offset of the first message of a queue from an offset on; 2^63-1 if there is none, or
     * if the log has the queue only from a later offset on.
     */
    long physicalOffset(String topic, int queueId, long queueOffset);

    /** Whether an offset is further from the end of the log than the page cache is likely to hold. */
    boolean isCold(long physicalOffset);

    /** Whether reading the record at this offset may wait for the disk. This call does not. */
    default boolean mayWaitForDisk(long physicalOffset) {
        return isCold(physicalOffset);
    }

    /** The same for a read of a queue. It costs as much as reading from memory. */
    boolean mayBeCold(ReadRequest request);

    /** Whether queues may have messages that the next master lacks: until a limit covers them. */
    boolean hasUnconfirmedTail();
}
