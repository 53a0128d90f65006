package io.apogeemq.store.queue;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A reusable buffer for entries read from a queue.
 *
 * <p>Threads: confined to the thread that made it.
 */
public final class EntryBuffer {

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final ByteBuffer view;
    private int count;

    public EntryBuffer(int capacity) {
        this.bytes = new byte[capacity * ConsumeQueueEntry.BYTES];
        this.view = ByteBuffer.wrap(bytes);
    }

    public int capacity() {
        return bytes.length / ConsumeQueueEntry.BYTES;
    }

    /** Number of entries from the last read. */
    public int count() {
        return count;
    }

    public long physicalOffset(int index) {
        return physicalOffset(bytes, index);
    }

    public int recordBytes(int index) {
        return recordBytes(bytes, index);
    }

    public long tagsCode(int index) {
        return (long)
                LONG.get(bytes, index * ConsumeQueueEntry.BYTES + ConsumeQueueEntry.TAGS_CODE);
    }

    /** Whether the entry points to a message. */
    public boolean hasMessage(int index) {
        int length = recordBytes(index);
        return length > 0 && length != ConsumeQueueEntry.NO_MESSAGE;
    }

    static long physicalOffset(byte[] entries, int index) {
        return (long)
                LONG.get(
                        entries,
                        index * ConsumeQueueEntry.BYTES + ConsumeQueueEntry.PHYSICAL_OFFSET);
    }

    static int recordBytes(byte[] entries, int index) {
        return (int)
                INT.get(entries, index * ConsumeQueueEntry.BYTES + ConsumeQueueEntry.RECORD_BYTES);
    }

    static void put(
            byte[] entries, int index, long physicalOffset, int recordBytes, long tagsCode) {
        int at = index * ConsumeQueueEntry.BYTES;
        LONG.set(entries, at + ConsumeQueueEntry.PHYSICAL_OFFSET, physicalOffset);
        INT.set(entries, at + ConsumeQueueEntry.RECORD_BYTES, recordBytes);
        LONG.set(entries, at + ConsumeQueueEntry.TAGS_CODE, tagsCode);
    }

    void add(long physicalOffset, int recordBytes, long tagsCode) {
        put(bytes, count++, physicalOffset, recordBytes, tagsCode);
    }

    void clear() {
        count = 0;
    }

    void copyFrom(byte[] entries, int index, int n) {
        System.arraycopy(
                entries,
                index * ConsumeQueueEntry.BYTES,
                bytes,
                count * ConsumeQueueEntry.BYTES,
                n * ConsumeQueueEntry.BYTES);
        count += n;
    }

    /** Space for the next {@code n} entries; call {@link #added} after filling it. */
    ByteBuffer place(int n) {
        view.limit((count + n) * ConsumeQueueEntry.BYTES);
        view.position(count * ConsumeQueueEntry.BYTES);
        return view;
    }

    /** Drops the entries from an index on. */
    void cut(int index) {
        count = index;
    }

    /** Whether each entry has a record of its own, in order: a quick proof that none is suspicious. */
    boolean areAscending(long newest) {
        long end = 0;
        for (int i = 0; i < count; i++) {
            long physicalOffset = physicalOffset(i);
            if (physicalOffset < end || physicalOffset > newest || !hasMessage(i)) {
                return false;
            }
            end = physicalOffset + recordBytes(i);
        }
        return true;
    }

    /**
     * Whether an entry may be damaged: it has no message, an impossible offset, or is not in order
     * with its neighbours.
     *
     * @param newest physical offset of the last message of the queue
     */
    boolean isSuspicious(int index, long newest) {
        long physicalOffset = physicalOffset(index);
        return !hasMessage(index)
                || physicalOffset < 0
                || physicalOffset > newest
                || index > 0 && !isInOrder(index - 1)
                || index + 1 < count && !isInOrder(index);
    }

    /** Whether the next entry points behind this one's record, or to the same batch. */
    private boolean isInOrder(int index) {
        long physicalOffset = physicalOffset(index);
        long next = physicalOffset(index + 1);
        return next == physicalOffset
                || next >= physicalOffset + recordBytes(index)
                || !hasMessage(index)
                || !hasMessage(index + 1);
    }

    void added(int n) {
        count += n;
    }
}
