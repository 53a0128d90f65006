package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.file.MappedSlice;
import java.util.List;

/**
 * Result of a read. {@code minOffset} and {@code maxOffset} are the bounds of the queue as readers
 * see it: its first entry, and the offset of the next visible message.
 */
public sealed interface ReadResult {

    /**
     * Messages. Close it when their bytes are no longer needed: until then the files stay mapped.
     *
     * @param slices the records in order; records that lie side by side in the log share a slice
     * @param nextOffset where to read on; entries before it that are not here did not match
     * @param messages number of messages in the slices, from the requested offset on
     * @param bytes total length of the slices
     */
    record Found(
            List<MappedSlice> slices,
            long nextOffset,
            long minOffset,
            long maxOffset,
            int messages,
            int bytes)
            implements ReadResult, QueueRead, AutoCloseable {

        /** Returns the leases; idempotent. */
        @Override
        public void close() {
            for (int i = 0; i < slices.size(); i++) {
                slices.get(i).close();
            }
        }
    }

    /** The offset asked for is the end of the queue: wait for the next message. */
    record NothingYet(long minOffset, long maxOffset) implements ReadResult, QueueRead {}

    /**
     * No message was read: continue at {@code nextOffset}. A {@link QueueRead} tells the reasons apart.
     *
     * @param awaitedOffset of a damaged record at {@code nextOffset} that is being repaired; else negative
     */
    record NoMatchUntil(long nextOffset, long minOffset, long maxOffset, long awaitedOffset)
            implements ReadResult {

        public NoMatchUntil(long nextOffset, long minOffset, long maxOffset) {
            this(nextOffset, minOffset, maxOffset, DamageReports.NONE);
        }
    }

    /** The offset asked for is below minOffset or above maxOffset. */
    record OutOfRange(long minOffset, long maxOffset) implements ReadResult, QueueRead {}

    /** The queue never got a message, or was deleted. */
    record NoSuchQueue() implements ReadResult, QueueRead {}
}
