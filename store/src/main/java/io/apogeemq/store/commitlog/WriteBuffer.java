package io.apogeemq.store.commitlog;

import java.nio.ByteBuffer;

/**
 * Appended records that are not written to the file yet. One positional write takes them all.
 *
 * <p>Threads: filled by the holder of the append lock; written by the holder of the write lock
 * after the buffers were swapped.
 */
final class WriteBuffer {

    /** Fits into the CPU cache, and holds what one network read brings. */
    private static final int DEFAULT_BYTES = 128 * 1024;

    /** A larger buffer is given up when it has not been needed for {@link #IDLE_WRITES} writes. */
    private static final int MAX_RETAINED_BYTES = 1 << 20;

    /**
     * Large records come in series. New direct memory is zeroed under the append lock, and the old
     * is freed only by the collector, which the JVM runs in full when direct memory is short.
     */
    static final int IDLE_WRITES = 10_000;

    private ByteBuffer bytes = ByteBuffer.allocateDirect(DEFAULT_BYTES);
    private long start;
    private int length;
    private int smallWrites; // since the last large one, while the buffer is large

    /** Clears the buffer; the next record goes to this physical offset. */
    void restart(long physicalOffset) {
        if (bytes.capacity() > MAX_RETAINED_BYTES) {
            smallWrites = length > MAX_RETAINED_BYTES ? 0 : smallWrites + 1;
            if (smallWrites >= IDLE_WRITES) {
                bytes = ByteBuffer.allocateDirect(DEFAULT_BYTES);
            }
        }
        bytes.clear();
        start = physicalOffset;
        length = 0;
    }

    boolean isEmpty() {
        return length == 0;
    }

    /** Whether this many bytes fit; an empty buffer grows to any record size. */
    boolean hasRoom(int more) {
        if (length == 0 && more > bytes.capacity()) {
            bytes = ByteBuffer.allocateDirect(more + more / 4); // the next may be a little larger
        }
        return length == 0 || length + more <= DEFAULT_BYTES;
    }

    /** The buffer to fill from {@link #length} on, with absolute puts; then call {@link #added}. */
    ByteBuffer bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void added(int more) {
        length += more;
    }

    long start() {
        return start;
    }

    /** End offset, exclusive. */
    long end() {
        return start + length;
    }

    /** The records, position to limit. */
    ByteBuffer content() {
        return bytes.position(0).limit(length);
    }
}
