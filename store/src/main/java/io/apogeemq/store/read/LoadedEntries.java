package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.queue.ConsumeQueue;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Knows which parts of the queue files an io thread may read. These files are not mapped, so the kernel can't
 * be asked. The thread that takes a read over loads the entries of the next reads too, and they count as cached for
 * a few seconds.
 *
 * <p>Threads: any, no locks. A part that is forgotten only costs another hand-over.
 */
final class LoadedEntries {
    private static final int SLOTS = 1 << 13;
    private static final int SLOTS_PER_QUEUE = 16;
    private static final int READS_PER_FIRST_LOAD = 8;
    private static final int READS_PER_LOAD = 256;
    private static final int MAX_LOADED_ENTRIES = 1 << 16;

    /** A read may look this far beyond the messages that it asks for. */
    private static final int MARGIN = MessageReader.SCAN_LIMIT + EntryWindows.ENTRIES_EACH;

    /** Queue offsets. An empty part stands for a read that was handed over. */
    private record Part(ConsumeQueue queue, long from, long to, long nanos) {}

    private final AtomicReferenceArray<Part> parts = new AtomicReferenceArray<>(SLOTS);
    private final Clock clock;

    LoadedEntries(Clock clock) {
        this.clock = clock;
    }

    /** Whether a read finds its entries cached. If not, {@link #loadIfWanted} will load them. Hot. */
    boolean areCachedElseWanted(ConsumeQueue queue, ReadRequest request) {
        long from = request.queueOffset();
        long now = clock.nanoTime();
        int oldest = 0;
        long highestAge = Long.MIN_VALUE;
        for (int i = 0; i < SLOTS_PER_QUEUE; i++) {
            Part part = parts.getAcquire(slot(queue, i));
            long age = part == null ? Long.MAX_VALUE : now - part.nanos;
            if (age <= ColdRead.RECENT_NANOS
                    && part.queue == queue
                    && from >= part.from
                    && from + request.maxMessages() + MARGIN <= part.to) {
                return true;
            }
            if (age > highestAge) {
                highestAge = age;
                oldest = i;
            }
        }
        parts.setRelease(slot(queue, oldest), new Part(queue, from, from, now));
        return false;
    }

    /** Waits for the disk. The broker's own readers were not handed over, and load nothing. */
    void loadIfWanted(ConsumeQueue queue, ReadRequest request) {
        long from = request.queueOffset();
        for (int i = 0; i < SLOTS_PER_QUEUE; i++) {
            Part part = parts.getAcquire(slot(queue, i));
            if (part != null && part.queue == queue && part.from == from && part.to == from) {
                long reads = isRunningOut(queue, from) ? READS_PER_LOAD : READS_PER_FIRST_LOAD;
                parts.setRelease(
                        slot(queue, i), loadOrNull(queue, from, reads * request.maxMessages()));
                return;
            }
        }
    }

    /** Whether a reader has used up a part in time. A slower one would only load the same entries again. */
    private boolean isRunningOut(ConsumeQueue queue, long queueOffset) {
        long now = clock.nanoTime();
        for (int i = 0; i < SLOTS_PER_QUEUE; i++) {
            Part part = parts.getAcquire(slot(queue, i));
            if (part != null
                    && part.queue == queue
                    && part.from < queueOffset
                    && queueOffset <= part.to
                    && now - part.nanos <= ColdRead.RECENT_NANOS) {
                return true;
            }
        }
        return false;
    }

    private Part loadOrNull(ConsumeQueue queue, long from, long entries) {
        long max = queue.maxOffset();
        try {
            long to = queue.preload(from, (int) Math.min(entries, MAX_LOADED_ENTRIES) + MARGIN);
            // Later entries have yet to be written, which caches them.
            return new Part(queue, from, to >= max ? Long.MAX_VALUE : to, clock.nanoTime());
        } catch (IOException e) {
            return null; // the read that gets there reports it
        }
    }

    private static int slot(ConsumeQueue queue, int index) {
        int hash = (31 * queue.topic().hashCode() + queue.queueId()) * 0x9E3779B9;
        return ((hash >>> 16) + index) & (SLOTS - 1);
    }
}
