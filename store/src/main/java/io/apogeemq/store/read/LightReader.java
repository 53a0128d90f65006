package io.apogeemq.store.read;

import io.apogeemq.store.light.LightEntry;
import io.apogeemq.store.light.LightQueueView;
import java.util.List;

/** Reads the messages of a light queue. Threads: any. */
final class LightReader {

    /** Each entry may cost a system call. */
    private static final int MAX_ENTRIES = 256;

    private static final int MIN_FILTERED_ENTRIES = 32;

    private LightReader() {}

    static ReadResult read(
            LightQueueView queue, ReadRequest request, SliceCollector slices, RecordTrust trust) {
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
        boolean done = false;
        try {
            List<LightEntry> entries = queue.read(from, to);
            // The dispatch may have skipped a record that is being repaired.
            long gap = from;
            while (gap - from < entries.size()
                    && entries.get((int) (gap - from)).queueOffset() == gap) {
                gap++;
            }
            boolean waits = gap < to && slices.awaitsRepairBelow(queue.earliestRecord(max - 1));
            long next =
                    waits
                            ? collect(
                                    entries.subList(0, (int) (gap - from)),
                                    gap,
                                    request,
                                    slices,
                                    trust)
                            : collect(entries, to, request, slices, trust);
            done = true;
            return slices.messages() == 0
                    ? new ReadResult.NoMatchUntil(next, min, max, slices.awaitedOffset())
                    : new ReadResult.Found(
                            slices.finish(), next, min, max, slices.messages(), slices.bytes());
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
    private static long collect(
            List<LightEntry> entries,
            long to,
            ReadRequest request,
            SliceCollector slices,
            RecordTrust trust) {
        long next = to;
        for (LightEntry entry : entries) {
            int before = slices.messages();
            if ((before > 0 && entry.queueOffset() != next)
                    || before == request.maxMessages()
                    || !slices.hasRoom(entry.recordBytes(), request)) {
                break;
            }
            boolean isLost =
                    request.filter().accepts(entry.tagsCode())
                            && !slices.addOfLightQueue(entry.physicalOffset(), entry.recordBytes());
            if (slices.messages() > before) {
                next = entry.queueOffset() + 1;
            } else if (before > 0) {
                break;
            } else if (isLost && slices.awaitsRepair(entry.physicalOffset())) {
                return entry.queueOffset();
            } else if (isLost) {
                trust.reportUnlessExpired(entry.physicalOffset());
            }
        }
        return next;
    }
}
