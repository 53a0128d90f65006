package io.apogeemq.store.commitlog;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * A part of a log file in memory, read with ordinary reads: a read error is an exception here, but
 * through the map it would end the process. An unreadable page counts as zeros and is remembered.
 *
 * <p>Threads: confined to one.
 */
final class LogWindow implements AutoCloseable {

    private static final int DEFAULT_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE_BYTES);

    private final StoreFiles files;
    private final LongConsumer meter;
    private ByteBuffer bytes = ByteBuffer.allocateDirect(0);
    private StoreFile open; // null when there is none
    private long openOffset; // physical offset of its first byte
    private long start;
    private long end;
    private long unreadableFrom = Long.MAX_VALUE;
    private String readProblem = "";

    LogWindow(StoreFiles files, LongConsumer meter) {
        this.files = files;
        this.meter = meter;
    }

    /** Loads a range of a file; the window ends at {@code maxEnd} or before. */
    void need(LogFile wanted, long position, int length, long maxEnd) throws IOException {
        boolean isSame = open != null && wanted.firstOffset() == openOffset;
        if (isSame && position >= start && position + length <= end) {
            return;
        }
        if (!isSame) {
            close();
            open = files.open(wanted.path());
            openOffset = wanted.firstOffset();
        }
        int capacity = Math.max(DEFAULT_BYTES, length);
        if (bytes.capacity() < capacity) {
            bytes = ByteBuffer.allocateDirect(capacity);
        }
        fill(position, (int) Math.min(capacity, maxEnd - position));
    }

    private void fill(long position, int length) {
        start = position;
        end = position + length;
        unreadableFrom = Long.MAX_VALUE;
        if (!tryRead(0, length)) {
            int page;
            for (int at = 0; at < length; at += page) { // as the disk counts them
                page = (int) Math.min(PAGE_BYTES - (position + at) % PAGE_BYTES, length - at);
                if (!tryRead(at, page)) {
                    unreadableFrom = Math.min(unreadableFrom, position + at);
                    for (int i = 0; i < page; i++) {
                        bytes.put(at + i, (byte) 0);
                    }
                }
            }
        }
        meter.accept(length);
    }

    private boolean tryRead(int at, int length) {
        ByteBuffer target = bytes.duplicate().limit(at + length).position(at);
        try {
            int got = open.read(target, start + at);
            for (int i = got; i < length; i++) {
                bytes.put(at + i, (byte) 0); // the file was truncated meanwhile
            }
            return true;
        } catch (IOException e) {
            readProblem = String.valueOf(e.getMessage());
            return false;
        }
    }

    /** The loaded bytes; {@link #index} maps a file position to its index. */
    ByteBuffer bytes() {
        return bytes;
    }

    int index(long position) {
        return (int) (position - start);
    }

    /** The number of zero bytes in a row from an index on, up to a page. */
    int zerosAt(int index) {
        int other = bytes.slice(index, index(end) - index).mismatch(ZEROS);
        return other < 0 ? PAGE_BYTES : other;
    }

    /** End of the loaded range in the file, exclusive. */
    long end() {
        return end;
    }

    /** Whether this window had read errors. */
    boolean hasUnreadable() {
        return unreadableFrom != Long.MAX_VALUE;
    }

    String readProblem() {
        return readProblem;
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            StoreFile old = open;
            open = null;
            old.close();
        }
    }
}
