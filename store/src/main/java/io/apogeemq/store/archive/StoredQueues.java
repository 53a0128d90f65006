package io.apogeemq.store.archive;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryBuffer;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.time.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The queues of the local log as the archive's writer needs them: whole records, and nothing from the archive.
 * They include the messages that a topic's retention hides, because that retention or the clock may be wrong.
 *
 * <p>Threads: safe for any thread; may block on the disk.
 */
public final class StoredQueues {

    private static final int MESSAGES_PER_READ = 1000;
    private static final int BYTES_PER_READ = 1 << 20;
    private static final long LOG_END = -1;

    /** @param storeTimestamp 0 if the record is damaged */
    public record Place(
            long queueOffset, long physicalOffset, int recordBytes, long storeTimestamp) {}

    /**
     * Which records are copied to an object.
     *
     * @param logEnd those that begin below this physical offset; the log must be dispatched up to it
     * @param maxBytes the copying stops when the object's records are larger
     * @param skipsDamage whether a damaged record is left out once no repair is under way; otherwise it is an error
     */
    public record Limits(long logEnd, long maxBytes, boolean skipsDamage) {}

    /** A record is damaged, or is being repaired. */
    public static final class Unreadable extends IOException {
        private static final long serialVersionUID = 1;

        Unreadable(int queueId, long queueOffset) {
            super(
                    "its message at offset "
                            + queueOffset
                            + " of queue "
                            + queueId
                            + " is damaged in the log");
        }
    }

    private final ConsumeQueueTable queues;
    private final MessageReader reader;
    private final LogRepairs repairs;

    public StoredQueues(ConsumeQueueTable queues, MessageReader reader, LogRepairs repairs) {
        this.queues = queues;
        this.reader = reader;
        this.repairs = repairs;
    }

    /** 0 if there is no such queue. */
    public long minOffset(String topic, int queueId) {
        return queues.find(topic, queueId).map(ConsumeQueue::minOffset).orElse(0L);
    }

    /** 0 if there is no such queue. */
    public long maxOffset(String topic, int queueId) {
        return queues.find(topic, queueId).map(ConsumeQueue::maxOffset).orElse(0L);
    }

    /**
     * Where a queue ended when the log ended at a physical offset; its start if it can't be read.
     *
     * @return {@link Long#MAX_VALUE} if the log has nothing of that queue
     */
    public long endAt(String topic, int queueId, long physicalOffset) {
        ConsumeQueue queue = queues.find(topic, queueId).orElse(null);
        if (queue == null) {
            return Long.MAX_VALUE;
        }
        try {
            return queue.lastPhysicalOffset() < physicalOffset
                    ? queue.maxOffset()
                    : queue.firstKept(physicalOffset, queue.minOffset(), queue.maxOffset());
        } catch (IOException e) {
            return queue.minOffset();
        }
    }

    /** The first record from a queue offset on, by its queue entry: it may be damaged. */
    public Optional<Place> first(String topic, int queueId, long queueOffset) {
        return first(topic, queueId, queueOffset, Long.MAX_VALUE);
    }

    /** The same below an end, which saves the walk through the rest of a gap. */
    public Optional<Place> first(String topic, int queueId, long queueOffset, long end) {
        ConsumeQueue queue = queues.find(topic, queueId).orElse(null);
        if (queue == null) {
            return Optional.empty();
        }
        var entry = new EntryBuffer(1);
        long below = Math.min(end, queue.maxOffset());
        for (long at = Math.max(queueOffset, queue.minOffset()); at < below; at++) {
            try {
                queue.readOne(at, entry);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "queue '" + queueId + "' of topic '" + topic + "' can't be read", e);
            }
            if (entry.count() > 0 && entry.hasMessage(0)) {
                long physicalOffset = entry.physicalOffset(0);
                return Optional.of(
                        new Place(
                                at,
                                physicalOffset,
                                entry.recordBytes(0),
                                reader.storeTimestampAt(physicalOffset, 0)));
            }
        }
        return Optional.empty();
    }

    /** Adds a queue's records from an offset on to an object, and returns the offset behind them. */
    public long copy(String topic, int queueId, long from, Limits limits, ObjectBuilder object)
            throws Unreadable {
        long at = from;
        while (object.plainBytes() <= limits.maxBytes()) {
            at = Math.max(at, minOffset(topic, queueId));
            Optional<Place> first = first(topic, queueId, at);
            if (first.isEmpty()) {
                break;
            }
            boolean skips =
                    limits.skipsDamage() && repairs.reports().firstPending() == DamageReports.NONE;
            at = skips ? first.get().queueOffset() : at;
            var request =
                    new ReadRequest(
                            topic,
                            queueId,
                            at,
                            MESSAGES_PER_READ,
                            BYTES_PER_READ,
                            EntryFilter.ALL,
                            true);
            QueueRead result = reader.readWithExpired(request);
            long next = at;
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    next = add(found, at, limits, object);
                }
            }
            if (next == LOG_END) {
                break;
            }
            if (next == at && at >= minOffset(topic, queueId)) {
                // A read of a queue trusts recent records, so nobody else may have noticed.
                long damaged = first.get().physicalOffset();
                if (repairs.isRepairing(damaged, damaged) || !skips) {
                    throw new Unreadable(queueId, at);
                }
                next++;
            }
            at = next;
        }
        return at;
    }

    /**
     * Stops at the limit, at a damaged record, and at one that the reader has skipped. Only a record that the reader
     * has compared with its queue entry proves that the limit is reached: the entry may be damaged.
     */
    private long add(ReadResult.Found found, long from, Limits limits, ObjectBuilder object) {
        Timeline times = reader.timeline();
        long next = from;
        for (MappedSlice slice : found.slices()) {
            ByteBuffer records = slice.buffer().duplicate();
            while (records.hasRemaining()) {
                int at = records.position();
                if (records.remaining() < RecordLayout.MIN_RECORD_BYTES
                        || records.getLong(at + RecordLayout.QUEUE_OFFSET) != next) {
                    return next;
                }
                if (slice.physicalOffset() + at >= limits.logEnd()) {
                    return next == from ? LOG_END : next;
                }
                if (!object.add(records, times)) {
                    return next;
                }
                next = object.endOffset();
            }
        }
        return next;
    }
}
