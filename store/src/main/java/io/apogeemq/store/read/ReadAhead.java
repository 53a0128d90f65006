package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedFile;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Loads the log into the page cache block by block, for reads whose records lie close together.
 *
 * <p>The records of a queue have gaps between them, and several queues are read at once. The kernel
 * takes that for random access and fetches page after page. One sequential read of a block serves all
 * queues, at the full speed of the disk and in large pages, which are cheap to evict.
 *
 * <p>Threads: any that may block on the disk. Errors: none; whoever reads a record finds out whether
 * it can be read.
 */
final class ReadAhead {

    /** Blocks of 1 MiB load more slowly. */
    static final int BLOCK_BYTES = 4 << 20;

    /** One random read takes an SSD about as long as reading so much in sequence. */
    private static final int MAX_GAP_BYTES = 256 * 1024;

    private static final int MIN_PLACES = 4;

    /** With larger steps, the disk is idle while the bytes are copied. */
    private static final int STEP_BYTES = 64 * 1024;

    private static final int KEPT_AFTER_END_BYTES = 256 * 1024;
    private static final int LOCKS = 16;

    private final CommitLog commitLog;
    private final ColdRead coldRead;
    private final ReentrantLock[] locks =
            Stream.generate(ReentrantLock::new).limit(LOCKS).toArray(ReentrantLock[]::new);
    private final ThreadLocal<ByteBuffer> scratch =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(STEP_BYTES));

    /** End of the last block that could not be loaded. A disk may take seconds for each attempt. */
    private volatile long unreadableEnd = -1;

    ReadAhead(CommitLog commitLog, ColdRead coldRead) {
        this.coldRead = coldRead;
        this.commitLog = commitLog;
    }

    /** Whether it pays to read all of a span of the log for so many separate places in it. */
    static boolean isDense(int places, long spanBytes) {
        return places >= MIN_PLACES && spanBytes <= (long) places * MAX_GAP_BYTES;
    }

    /**
     * Loads the block of a record, unless it is cached. The file is leased.
     *
     * @return the physical offset at which the block ends
     */
    long load(MappedFile file, long physicalOffset) {
        int position = (int) (physicalOffset - file.firstOffset());
        int from = position / BLOCK_BYTES * BLOCK_BYTES;
        long written = commitLog.writtenOffset();
        long end =
                Math.min(
                        Math.min(file.endOffset(), written),
                        file.firstOffset() + from + BLOCK_BYTES);
        int to = (int) (end - file.firstOffset());
        if (position >= to || end == unreadableEnd || isCached(file, position, to)) {
            return end;
        }
        ReentrantLock lock = locks[(int) (physicalOffset / BLOCK_BYTES % LOCKS)];
        lock.lock();
        try {
            if (end == unreadableEnd || isCached(file, position, to)) {
                return end; // the reader of another queue was first
            }
            coldRead.onMiss();
            if (!file.isReadable(from, to, scratch.get())) {
                unreadableEnd = end;
            }
        } finally {
            lock.unlock();
        }
        keepEndOfLog();
        return end;
    }

    /** Loads a range of a leased file, unless all of it is cached. */
    void load(MappedFile file, long physicalOffset, int length) {
        int from = (int) (physicalOffset - file.firstOffset());
        if (!file.isCached(from, from + length)) {
            file.isReadable(from, from + length, scratch.get());
            keepEndOfLog();
        }
    }

    /** Asks for two pages only: each costs the kernel a lookup. */
    private static boolean isCached(MappedFile file, int from, int to) {
        return file.isCached(to - 1) && file.isCached(from);
    }

    /**
     * Loading evicts the zeroed pages after the end of the log too. An append to a part of such a page
     * would have to wait until the disk has read it.
     */
    private void keepEndOfLog() {
        long written = commitLog.writtenOffset();
        MappedFile file = commitLog.files().find(written).orElse(null);
        if (file == null || !file.tryLease()) {
            return;
        }
        try {
            int from = (int) (written - file.firstOffset());
            int length = Math.min(KEPT_AFTER_END_BYTES, file.allocatedEnd() - from);
            file.isReadable(from, from + length, scratch.get());
        } finally {
            file.release();
        }
    }
}
