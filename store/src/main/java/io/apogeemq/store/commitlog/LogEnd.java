package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.file.FilePreallocator;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The end of the log: the buffer of staged records, and the file that they are written to.
 *
 * <p>Why not write through the map: the page fault dirties the inode, and every flush then waits
 * for the file system's journal; measured in decision 7.
 *
 * <p>Threads: any thread stages (guarded by {@code appendLock}) and writes (guarded by {@code
 * writeLock}, taken before the append lock).
 *
 * <p>Errors: a failed write closes the {@link WriteGate}.
 */
final class LogEnd {
    /** A few microseconds, about as long as a batch holds the lock. */
    private static final int LOCK_SPINS = 200;

    private final CommitLogConfig config;
    private final MappedFileQueue files;
    private final WriteGate gate;

    private final ReentrantLock writeLock = new ReentrantLock();
    private WriteBuffer spare = new WriteBuffer(); // guarded by writeLock
    private boolean writeFailed; // guarded by writeLock
    private volatile long writtenOffset; // written under writeLock, after the bytes

    private final ReentrantLock appendLock = new ReentrantLock();
    private WriteBuffer waiting = new WriteBuffer(); // guarded by appendLock, exchanged under both
    private volatile long appendedOffset; // written under appendLock
    private volatile MappedFile current; // written under both locks

    LogEnd(CommitLogConfig config, MappedFileQueue files, long writtenOffset, WriteGate gate) {
        this.config = config;
        this.files = files;
        this.gate = gate;
        this.writtenOffset = writtenOffset;
        this.appendedOffset = writtenOffset;
        this.waiting.restart(writtenOffset);
        this.current = files.last();
    }

    MappedFile currentFile() {
        return current;
    }

    /** End of the log: everything below is completely written. */
    long writtenOffset() {
        return writtenOffset;
    }

    long appendedOffset() {
        return appendedOffset;
    }

    // ---- stage and write

    /** Takes the append lock; spins for some microseconds before it blocks. */
    void lock() {
        for (int i = 0; i < LOCK_SPINS; i++) {
            if (appendLock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        appendLock.lock();
    }

    void unlock() {
        appendLock.unlock();
    }

    /** Where the next record is copied to. Append lock held. */
    WriteBuffer buffer() {
        return waiting;
    }

    /** Counts bytes that were copied to the {@link #buffer}. Append lock held. */
    void staged(int bytes) {
        waiting.added(bytes);
        appendedOffset = waiting.end();
    }

    /** Writes the staged records of all threads. */
    void drain() {
        // An interrupt during the write would close the channel for all threads.
        boolean wasInterrupted = Thread.interrupted();
        writeLock.lock();
        try {
            writeWaiting();
        } finally {
            writeLock.unlock();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Write lock held. */
    private void writeWaiting() {
        WriteBuffer full;
        appendLock.lock();
        try {
            if (waiting.isEmpty() || writeFailed) {
                return;
            }
            full = waiting;
            waiting = spare;
            waiting.restart(full.end());
        } finally {
            appendLock.unlock();
        }
        spare = full;
        MappedFile file = current;
        try {
            file.append(full.content(), (int) (full.start() - file.firstOffset()));
            writtenOffset = full.end();
        } catch (IOException | RuntimeException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be written", e);
        }
    }

    // ---- the next file

    /** Closes a file that has no room for this many bytes, and rolls over to the next. */
    void rollOver(MappedFile full, int bytes, FilePreallocator preallocator) {
        writeLock.lock();
        try {
            writeWaiting();
            appendLock.lock();
            try {
                int position = (int) (appendedOffset - full.firstOffset());
                boolean isStillFull =
                        current == full
                                && !gate.isFollowing()
                                && waiting.isEmpty()
                                && !writeFailed
                                && position + bytes + RecordLayout.BLANK_BYTES > config.fileBytes()
                                && full.allocatedEnd()
                                        >= Math.min(
                                                position + RecordLayout.BLANK_BYTES,
                                                config.fileBytes());
                Optional<MappedFile> next =
                        isStillFull && closeFile(full, position)
                                ? preallocator.takeNext(full.endOffset())
                                : Optional.empty();
                next.ifPresent(this::continueIn);
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }

    MappedFile fileBehind(MappedFile full, FilePreallocator preallocator) throws IOException {
        preallocator.prepareNext(full.endOffset());
        writeLock.lock();
        try {
            appendLock.lock();
            try {
                MappedFile next =
                        preallocator
                                .takeNext(full.endOffset())
                                .orElseThrow(() -> new IOException("the next log file is missing"));
                continueIn(next);
                return next;
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Both locks held; everything before is written. */
    private void continueIn(MappedFile next) {
        files.add(next);
        current = next;
        waiting.restart(next.firstOffset());
        appendedOffset = next.firstOffset();
        writtenOffset = next.firstOffset();
    }

    /**
     * Writes the filler, not through the map, where a disk error would be a SIGBUS instead of an
     * exception.
     */
    private boolean closeFile(MappedFile file, int position) {
        int room = config.fileBytes() - position;
        if (room < RecordLayout.BLANK_BYTES) {
            return true;
        }
        ByteBuffer filler = ByteBuffer.allocate(RecordLayout.BLANK_BYTES);
        filler.putInt(RecordLayout.TOTAL_SIZE, room);
        filler.putInt(RecordLayout.MAGIC, RecordLayout.MAGIC_BLANK);
        try {
            file.write(filler, position);
            return true;
        } catch (IOException | RuntimeException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be closed", e);
            return false;
        }
    }

    // ---- a master's log

    /** Checks bytes of a master's log and numbers their records, under the append lock. */
    interface ReceivedBytes {

        /** Returns the number of bytes that belong to the log. */
        int check();
    }

    /**
     * Appends bytes of a master's log as they are; {@link LogSpace#fileFor} has made room.
     *
     * @return how many were appended
     */
    int appendChecked(ByteBuffer bytes, ReceivedBytes received) throws IOException {
        writeLock.lock();
        try {
            int count;
            appendLock.lock();
            try {
                count = received.check();
                appendedOffset = writtenOffset + count;
                waiting.restart(appendedOffset);
            } finally {
                appendLock.unlock();
            }
            if (count > 0) {
                writeReceived(bytes.position(0).limit(count), appendedOffset);
            }
            return count;
        } finally {
            bytes.clear();
            writeLock.unlock();
        }
    }

    private void writeReceived(ByteBuffer bytes, long end) throws IOException {
        MappedFile file = current;
        try {
            file.append(bytes, (int) (writtenOffset - file.firstOffset()));
            writtenOffset = end;
        } catch (IOException | RuntimeException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be written", e);
            throw e;
        }
    }

    /** Closes the current file as the master did. */
    void closeCurrent() throws IOException {
        writeLock.lock();
        try {
            MappedFile file = current;
            if (!closeFile(file, (int) (writtenOffset - file.firstOffset()))) {
                throw new IOException("log file '" + file.path() + "' could not be closed");
            }
            appendLock.lock();
            try {
                appendedOffset = file.endOffset();
                waiting.restart(appendedOffset);
                writtenOffset = appendedOffset;
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }
}
