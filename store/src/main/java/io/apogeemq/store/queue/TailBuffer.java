package io.apogeemq.store.queue;

/**
 * The newest entries of a queue in memory: an append-only array and the queue offset of its first
 * entry. Replaced as a whole when it is full or cold.
 *
 * <p>Threads: written by the holder of the queue's lock; readers use only entries below the
 * published end of the queue.
 */
final class TailBuffer {

    static final int MIN_ENTRIES = 8;

    /** Only busy queues get there. Small writes cost the kernel more for each byte. */
    static final int MAX_ENTRIES = 8192;

    /** Approximate memory of the objects around the entries. */
    private static final int OVERHEAD_BYTES = 40;

    private static final byte[] NOTHING = {};

    private final long firstOffset;
    private final byte[] entries;

    private TailBuffer(long firstOffset, byte[] entries) {
        this.firstOffset = firstOffset;
        this.entries = entries;
    }

    /** A buffer without capacity. */
    static TailBuffer empty(long nextOffset) {
        return new TailBuffer(nextOffset, NOTHING);
    }

    long firstOffset() {
        return firstOffset;
    }

    byte[] entries() {
        return entries;
    }

    /** Approximate memory use; 0 without capacity. */
    int memoryBytes() {
        return entries.length == 0 ? 0 : entries.length + OVERHEAD_BYTES;
    }

    boolean hasRoom(long queueOffset) {
        return queueOffset - firstOffset < capacity();
    }

    /** Whether entries must be written to the file to make room. */
    boolean mustBeWritten(long writtenOffset) {
        return capacity() >= MAX_ENTRIES && !isOlderHalfWritten(writtenOffset);
    }

    void put(long queueOffset, long physicalOffset, int recordBytes, long tagsCode) {
        EntryBuffer.put(
                entries, (int) (queueOffset - firstOffset), physicalOffset, recordBytes, tagsCode);
    }

    /**
     * A copy with room for more: without the older half if that is in the file, else larger. The
     * newer half stays for readers that are nearly up to date.
     */
    TailBuffer withRoom(long writtenOffset) {
        int dropped = isOlderHalfWritten(writtenOffset) ? capacity() / 2 : 0;
        int capacity =
                dropped > 0
                        ? capacity()
                        : Math.max(MIN_ENTRIES, Math.min(MAX_ENTRIES, capacity() * 2));
        byte[] replacement = new byte[capacity * ConsumeQueueEntry.BYTES];
        int from = dropped * ConsumeQueueEntry.BYTES;
        System.arraycopy(entries, from, replacement, 0, entries.length - from);
        return new TailBuffer(firstOffset + dropped, replacement);
    }

    private boolean isOlderHalfWritten(long writtenOffset) {
        return capacity() > 0 && writtenOffset - firstOffset >= capacity() / 2;
    }

    private int capacity() {
        return entries.length / ConsumeQueueEntry.BYTES;
    }
}
