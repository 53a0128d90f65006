package io.apogeemq.store.read;

import io.apogeemq.store.light.LightEntry;
import io.apogeemq.store.light.LightQueueView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads the messages of a light queue. Threads: any. */
public record LightReader(LightQueueView queue, MessageReader reader) implements LogQueue {

    /** Each entry may cost a system call. */
    private static final int MAX_ENTRIES = 256;

    private static final int MIN_FILTERED_ENTRIES = 32;

    @Override
    public long minOffset() {
        return queue.minOffset();
    }

    @Override
    public long maxOffset() {
        return queue.maxOffset();
    }

    @Override
    public boolean ownsRecords() {
        return false;
    }

    @Override
    public long offsetByTime(long timestamp, TimeBoundary boundary) {
        if (boundary == TimeBoundary.LOWER) {
            return queue.firstSince(timestamp, reader.timeline());
        }
        long after = Math.min(timestamp, Long.MAX_VALUE - 1) + 1;
        return Math.max(minOffset(), queue.firstSince(after, reader.timeline()) - 1);
    }

    @Override
    public long storeTimestamp(long queueOffset) {
        List<LightEntry> one = queue.read(queueOffset, queueOffset + 1);
        return one.isEmpty() ? NONE : one.get(0).storeTimestamp();
    }

    @Override
    public QueueRead read(ReadRequest request, boolean mayBlock) {
        long min = queue.minOffset();
        long max = queue.maxOffset();
        long from = request.queueOffset();
        if (from == max) {
            return new ReadResult.NothingYet(min, max);
        }
        if (from < min || from > max) {
            return new ReadResult.OutOfRange(min, max);
        }
        int wanted =
                Math.max(
                        request.maxMessages(),
                        request.filter() == EntryFilter.ALL ? 1 : MIN_FILTERED_ENTRIES);
        long to = Math.min(max, from + Math.min(MAX_ENTRIES, wanted));
        // The entries are about as old as their records.
        boolean readsFiles = mayBlock || reader.isRecent(queue.earliestRecord(from));
        List<LightEntry> entries = (readsFiles ? queue : queue.inMemory()).read(from, to);
        if (!readsFiles && entries.size() < to - from) {
            return QueueRead.Later.ON_DISK;
        }
        SliceCollector slices = reader.collector(request, mayBlock);
        if (!entries.isEmpty()) {
            LightEntry last = entries.get(entries.size() - 1);
            slices.expect(entries.size(), last.physicalOffset() + last.recordBytes());
        }
        boolean done = false;
        try {
            long next = collect(entries, to, request, slices);
            done = true;
            return slices.outcome(from, next, min, max);
        } catch (InternalError e) { // thrown when a mapped page can't be read
            throw new UncheckedIOException(
                    "the log can't be read", new IOException(e.getMessage(), e));
        } finally {
            if (!done) {
                slices.discard();
            }
        }
    }

    /**
     * Returns the offset of the next read. The messages are those just before it, without a gap: their
     * records don't show the offsets in a light queue.
     */
    private long collect(
            List<LightEntry> entries, long to, ReadRequest request, SliceCollector slices) {
        long next = request.queueOffset();
        for (LightEntry entry : entries) {
            if (entry.queueOffset() != next) {
                return endAtGap(next, entry.queueOffset(), request, slices);
            }
            int before = slices.messages();
            if (before == request.maxMessages() || !slices.hasRoom(entry.recordBytes(), request)) {
                return next;
            }
            long record = entry.physicalOffset();
            if (request.filter().accepts(entry.tagsCode())
                    && !slices.add(null, SliceCollector.ANY_OFFSET, record, entry.recordBytes())) {
                long damaged = reader.hasLeftTheLog(record) ? NONE : record;
                return slices.leavesToAnotherThread() || slices.awaitsRepair(record)
                        ? next
                        : slices.endAtLoss(request, next, next + 1, damaged);
            }
            if (before > 0 && slices.messages() == before) {
                return next;
            }
            next++;
        }
        return next == to ? to : endAtGap(next, to, request, slices);
    }

    /** The dispatch may have skipped a record that is being repaired. */
    private long endAtGap(long from, long to, ReadRequest request, SliceCollector slices) {
        return slices.awaitsRepairBelow(queue.earliestRecord(maxOffset() - 1))
                ? from
                : slices.endAtLoss(request, from, to, NONE);
    }
}
