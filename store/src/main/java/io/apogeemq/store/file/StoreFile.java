package io.apogeemq.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One open file.
 *
 * <p>Threads: positional reads and writes from any thread; {@link #close} by the owner.
 */
public interface StoreFile extends AutoCloseable {

    long length() throws IOException;

    /** Truncates the file, or extends it with a hole. */
    void setLength(long bytes) throws IOException;

    /** Zeroes a file of this length from a position on, also while it is mapped. */
    default void zeroFrom(long position, long length) throws IOException {
        setLength(position);
        setLength(length);
    }

    /**
     * Reads from a position until the buffer is full or the file ends; returns the number of bytes.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes the whole buffer at a position. */
    void write(ByteBuffer source, long position) throws IOException;

    /** Flushes everything written so far. */
    void force() throws IOException;

    /** Maps the first bytes of the file; the map outlives {@link #close}. */
    FileMap map(int bytes) throws IOException;

    @Override
    void close() throws IOException;
}
