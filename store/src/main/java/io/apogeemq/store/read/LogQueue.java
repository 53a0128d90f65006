package io.apogeemq.store.read;

import io.apogeemq.store.queue.ConsumeQueue;

/** What the log has of one queue, whatever its kind. It is looked up for each use. Threads: any. */
public interface LogQueue {
    /** In place of an offset or a time. */
    long NONE = -1;

    long minOffset();

    long maxOffset();

    /** @param mayBlock if not, a read that needs the disk ends with {@link QueueRead.Later#ON_DISK} */
    QueueRead read(ReadRequest request, boolean mayBlock);

    long offsetByTime(long timestamp, TimeBoundary boundary);

    default long storeTimestamp(long queueOffset) {
        return NONE;
    }

    /** Unless the tags are at hand, all messages count. */
    default TagMatches count(long from, long to, EntryFilter filter) {
        long first = Math.max(from, minOffset());
        long messages = Math.min(to, maxOffset()) - first;
        return messages > 0 ? new TagMatches(messages, first) : new TagMatches(0, to);
    }

    /** Whether its records show their offsets in it. If not, those of one read have no gap. */
    default boolean ownsRecords() {
        return true;
    }

    default boolean exists() {
        return true;
    }

    /** @param maxOffset above 0 if the messages expired before this store had them */
    record Empty(long maxOffset, boolean exists) implements LogQueue {
        @Override
        public long minOffset() {
            return maxOffset;
        }

        @Override
        public QueueRead read(ReadRequest request, boolean mayBlock) {
            if (!exists && maxOffset == 0) {
                return new ReadResult.NoSuchQueue();
            }
            return request.queueOffset() == maxOffset
                    ? new ReadResult.NothingYet(maxOffset, maxOffset)
                    : new ReadResult.OutOfRange(maxOffset, maxOffset);
        }

        @Override
        public long offsetByTime(long timestamp, TimeBoundary boundary) {
            return maxOffset > 0 ? maxOffset : NONE;
        }
    }

    /** A queue of a plain or a packed topic. */
    record OfTopic(ConsumeQueue queue, MessageReader reader) implements LogQueue {
        @Override
        public long minOffset() {
            return queue.firstReadable();
        }

        @Override
        public long maxOffset() {
            return queue.maxOffset();
        }

        @Override
        public QueueRead read(ReadRequest request, boolean mayBlock) {
            return reader.read(queue, minOffset(), request, mayBlock);
        }

        @Override
        public long offsetByTime(long timestamp, TimeBoundary boundary) {
            return reader.offsetByTime(queue, timestamp, boundary, reader.timeline());
        }

        @Override
        public long storeTimestamp(long queueOffset) {
            return reader.storeTimestamp(queue, queueOffset, NONE);
        }

        @Override
        public TagMatches count(long from, long to, EntryFilter filter) {
            return reader.count(queue, from, to, filter);
        }
    }
}
