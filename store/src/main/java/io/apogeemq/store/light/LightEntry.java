package io.apogeemq.store.light;

import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.time.Timeline;
import java.util.Arrays;

/**
 * One message in one light queue, with links to earlier entries of that queue. The link of level 0 leads
 * to the entry before. That of level k leads to the latest earlier entry whose number in the queue is a
 * multiple of 16^k, so any entry is at most 16 steps per level away.
 *
 * <p>Threads: immutable.
 */
public final class LightEntry {

    /** In place of a position. */
    static final long NONE = -1;

    static final int BITS_PER_LEVEL = 4;
    static final long[] NO_SKIPS = {};

    final long position; // in the entry log
    final long physicalOffset;
    final int recordBytes; // 0: the queue is deleted
    final long tagsCode;
    final long storeTimestamp;
    final long queueOffset;
    final long firstOffset; // of the queue
    final long createdAt; // physical offset of the queue's first record
    final long previous;
    final long[] skips; // links from level 1 on; shared by neighbours

    LightEntry(
            long position,
            long physicalOffset,
            int recordBytes,
            long tagsCode,
            long storeTimestamp,
            long queueOffset,
            long firstOffset,
            long createdAt,
            long previous,
            long[] skips) {
        this.position = position;
        this.physicalOffset = physicalOffset;
        this.recordBytes = recordBytes;
        this.tagsCode = tagsCode;
        this.storeTimestamp = storeTimestamp;
        this.queueOffset = queueOffset;
        this.firstOffset = firstOffset;
        this.createdAt = createdAt;
        this.previous = previous;
        this.skips = skips;
    }

    static LightEntry first(long position, DispatchRecord record, long queueOffset) {
        return of(
                position,
                record,
                queueOffset,
                queueOffset,
                record.physicalOffset(),
                NONE,
                NO_SKIPS);
    }

    static LightEntry deletion(long position, long physicalOffset) {
        return new LightEntry(position, physicalOffset, 0, 0, 0, 0, 0, 0, NONE, NO_SKIPS);
    }

    /** The entry that follows this one. */
    LightEntry next(long itsPosition, DispatchRecord record, long itsOffset) {
        return of(itsPosition, record, itsOffset, firstOffset, createdAt, position, skipsOfNext());
    }

    private long[] skipsOfNext() {
        long number = queueOffset - firstOffset;
        int levels = number == 0 ? 0 : Long.numberOfTrailingZeros(number) / BITS_PER_LEVEL;
        if (levels == 0) {
            return skips;
        }
        long[] next = Arrays.copyOf(skips, Math.max(skips.length, levels));
        Arrays.fill(next, 0, levels, position);
        return next;
    }

    private static LightEntry of(
            long position,
            DispatchRecord record,
            long queueOffset,
            long firstOffset,
            long createdAt,
            long previous,
            long[] skips) {
        return new LightEntry(
                position,
                record.physicalOffset(),
                record.recordBytes(),
                record.tagsCode(),
                record.storeTimestamp(),
                queueOffset,
                firstOffset,
                createdAt,
                previous,
                skips);
    }

    /** A copy that belongs to no entry log: it only keeps the queue's next offset and last send. */
    LightEntry detached() {
        return new LightEntry(
                NONE,
                physicalOffset,
                recordBytes,
                tagsCode,
                storeTimestamp,
                queueOffset,
                firstOffset,
                createdAt,
                NONE,
                NO_SKIPS);
    }

    long link(int level) {
        if (level == 0) {
            return previous;
        }
        return level <= skips.length ? skips[level - 1] : NONE;
    }

    public boolean isDeletion() {
        return recordBytes == 0;
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    public int recordBytes() {
        return recordBytes;
    }

    public long tagsCode() {
        return tagsCode;
    }

    public long storeTimestamp() {
        return storeTimestamp;
    }

    long timeIn(Timeline times) {
        return times.orderedTime(physicalOffset, storeTimestamp);
    }

    public long queueOffset() {
        return queueOffset;
    }
}
