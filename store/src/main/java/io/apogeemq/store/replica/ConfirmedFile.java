package io.apogeemq.store.replica;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much of this log a synchronous master is known to have confirmed. The file has one big-endian
 * int64, a physical offset.
 *
 * <p>Each update is written at once, so it survives a kill. A power cut leaves the last {@link #flush}, or what
 * the operating system wrote back later: the value may be too low, never too high.
 *
 * <p>Threads: any; guarded by {@code lock}.
 */
public final class ConfirmedFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ConfirmedFile.class);

    private final StoreFiles files;
    private final Path path;
    private final ReentrantLock lock = new ReentrantLock();
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(Long.BYTES);
    private StoreFile file; // null: the offset is only in memory
    private boolean isFailing;
    private boolean isClosed;
    private volatile long offset; // written under lock
    private volatile long flushedOffset; // written by the one thread that flushes

    /** Reads the file, if there is one. Call before the log grows. */
    public ConfirmedFile(StoreFiles files, Path path, long logEnd) throws IOException {
        this.files = files;
        this.path = path;
        long found = read(files, path);
        this.offset = Math.max(0, Math.min(found, logEnd));
        this.flushedOffset = offset;
        if (found > 0) {
            try (StoreFile old = files.open(path)) {
                if (offset != found) {
                    old.write(bytes.putLong(0, offset), 0);
                }
                // An offset that an earlier start lowered may not have reached the disk either.
                old.force();
            }
            file = files.open(path);
        }
    }

    /** The offset in a file; 0 if there is none. */
    public static long read(StoreFiles files, Path path) throws IOException {
        byte[] content = files.read(path).orElse(new byte[0]);
        return content.length < Long.BYTES ? 0 : ByteBuffer.wrap(content).getLong();
    }

    public Path path() {
        return path;
    }

    /** Producers may have been told that everything below is safe; 0 if nothing is known. */
    public long offset() {
        return offset;
    }

    /** Creates the file if it is missing. If that fails, the offset lasts only until the store is closed. */
    public void create() {
        lock.lock();
        try {
            if (file == null && !isClosed) {
                files.writeForced(path, ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
                files.forceDirectory(path.getParent());
                file = files.open(path);
            }
        } catch (IOException e) {
            log.warn("the confirmed offset can't be saved, check the disk file={}", path, e);
        } finally {
            lock.unlock();
        }
    }

    /** Notes an offset within this log. Hot: one write to the page cache if it is higher. */
    public void advance(long confirmed) {
        if (confirmed > offset) {
            lock.lock();
            try {
                if (confirmed > offset) {
                    offset = confirmed;
                    save();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Whether a power cut could set the offset back. */
    public boolean needsFlush() {
        return offset > flushedOffset;
    }

    /** Waits for the disk, but does not hold up {@link #advance}. One thread at a time. */
    public void flush() {
        long flushed = offset;
        // With a channel of its own, since an interrupt would close the one that is written.
        try (StoreFile same = files.open(path)) {
            same.force();
            flushedOffset = flushed;
        } catch (IOException e) { // the store reports its disk
            log.debug("the confirmed offset can't be flushed file={}", path, e);
        }
    }

    private void save() {
        boolean isInterrupted = Thread.interrupted();
        try {
            while (file != null && !tryWrite()) {
                isInterrupted |= Thread.interrupted();
                file.close();
                file = files.open(path);
            }
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                log.warn("the confirmed offset can't be saved, check the disk file={}", path, e);
            }
            isFailing = true;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns false if an interrupt has closed the file. */
    private boolean tryWrite() throws IOException {
        try {
            file.write(bytes.clear().putLong(0, offset), 0);
            return true;
        } catch (ClosedChannelException e) {
            return false;
        }
    }

    @Override
    public void close() {
        StoreFile last;
        lock.lock();
        try {
            if (isFailing) {
                save();
            }
            isClosed = true;
            last = file;
            file = null;
        } finally {
            lock.unlock();
        }
        if (last != null) {
            try (last) {
                last.force();
            } catch (IOException e) {
                log.warn("the confirmed offset can't be flushed, check the disk file={}", path, e);
            }
        }
    }
}
