package io.apogeemq.store.replica;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamagedLog;
import io.apogeemq.store.commitlog.LogFollower;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * The log as bytes: a master reads slices of it, a replica appends them.
 *
 * <p>Threads: any thread reads; one at a time appends, guarded by {@code lock}.
 */
public final class ReplicaLog {

    private static final int MAX_ZEROS = 64 << 10;

    private final CommitLog commitLog;
    private final WriteGate gate;
    private final ConfirmedFile confirmed;
    private final Predicate<RecordScanner> isInItsQueue;
    private final int maxRecordBytes;
    private final Runnable onWritten;
    private final ReentrantLock lock = new ReentrantLock();
    private final LogFollower follower; // guarded by lock

    /** @param onWritten called when the end of the log has moved */
    public ReplicaLog(
            CommitLog commitLog,
            Clock clock,
            WriteGate gate,
            ConfirmedFile confirmed,
            Predicate<RecordScanner> isInItsQueue,
            int maxRecordBytes,
            Runnable onWritten) {
        this.isInItsQueue = isInItsQueue;
        this.maxRecordBytes = maxRecordBytes;
        this.confirmed = confirmed;
        this.commitLog = commitLog;
        this.gate = gate;
        this.onWritten = onWritten;
        this.follower = new LogFollower(commitLog, clock);
    }

    // ---- master

    /**
     * Bytes of the log from an offset up to its written end, at most up to the end of a file. A lost
     * file reads as zeros, so that replicas and backups pass it like any other damage.
     *
     * @return empty if there is nothing new, or if the file is gone: then the offset is below {@link
     *     #firstOffset}
     */
    public Optional<MappedSlice> slice(long from, int maxBytes) {
        long end = commitLog.writtenOffset();
        Optional<MappedFile> found = from < end ? leased(from) : Optional.empty();
        if (found.isEmpty() && from < end && isInGap(from)) {
            long restOfFile = fileBytes() - from % fileBytes();
            int length = (int) Math.min(Math.min(maxBytes, MAX_ZEROS), restOfFile);
            return Optional.of(MappedSlice.inMemory(new byte[length], from));
        }
        return found.map(
                file -> {
                    long length = Math.min(maxBytes, Math.min(end, file.endOffset()) - from);
                    return file.leasedSlice((int) (from - file.firstOffset()), (int) length);
                });
    }

    /** In this order, since retention may delete the file meanwhile. */
    private boolean isInGap(long physicalOffset) {
        return commitLog.files().find(physicalOffset).isEmpty() && physicalOffset >= firstOffset();
    }

    /** End of the bytes that {@link #slice} can return. */
    public long writtenOffset() {
        return commitLog.writtenOffset();
    }

    /** Beyond {@link #writtenOffset} while records wait for their write. */
    public long appendedOffset() {
        return commitLog.appendedOffset();
    }

    private Optional<MappedFile> leased(long physicalOffset) {
        return commitLog.files().find(physicalOffset).filter(MappedFile::tryLease);
    }

    // ---- replica

    /**
     * Appends the next bytes of the master's log, cut anywhere. What is incomplete stays invisible
     * until the rest comes.
     *
     * @param bytes its position moves behind what was taken
     * @return end of the whole, verified records
     * @throws DamagedLog if a record arrived damaged: fetch the log again from {@link #restart} on
     * @throws IOException if the disk is full: call again with the same buffer when there is space
     * @throws MqException if this store leads
     */
    public long append(ByteBuffer bytes) throws IOException {
        // An interrupt during the write would close the channel for all threads.
        boolean wasInterrupted = Thread.interrupted();
        lock.lock();
        try {
            if (!gate.isFollowing() || !gate.isSound()) {
                throw new MqException(
                        ErrorCategory.FAULT,
                        "the store takes no bytes of a master: "
                                + gate.closed().map(WriteGate.Closed::detail).orElse("it leads"));
            }
            return follower.append(bytes);
        } finally {
            lock.unlock();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            onWritten.run();
        }
    }

    /** The most that this clock can be ahead of the last master's; 0 if no record has come since the store was opened. */
    public long clockLeadMillis() {
        return Math.max(0, follower.lateMillis());
    }

    /** Drops an incomplete record; returns the offset from which to fetch the log again. */
    public long restart() {
        lock.lock();
        try {
            return follower.restart();
        } finally {
            lock.unlock();
        }
    }

    /** Accepts messages from now on; a replica's last incomplete record is dropped. */
    public void lead() {
        lock.lock();
        try {
            follower.restart();
            gate.lead();
        } finally {
            lock.unlock();
        }
    }

    // ---- comparing logs

    /** The part of the log that must not be truncated. */
    public ConfirmedFile knownConfirmed() {
        return confirmed;
    }

    /** Start of the log. */
    public long firstOffset() {
        return commitLog.minOffset();
    }

    /** Size of each file of the log. */
    public int fileBytes() {
        return commitLog.currentFile().fileBytes();
    }

    /** Where that of {@link #lastRecord} ends, so without a filler; 0 if there is none. */
    public long endOfRecordsBelow(long below) {
        return lastRecord(below).map(RecordMark::endOffset).orElse(0L);
    }

    /** The last intact record that ends at or below an offset; empty if the log has none there. */
    public Optional<RecordMark> lastRecord(long below) {
        long written = commitLog.writtenOffset();
        long limit = Math.min(below, written);
        List<MappedFile> files = commitLog.files().snapshot();
        MarkSearch search = new MarkSearch(isInItsQueue, maxRecordBytes, written);
        for (int i = files.size() - 1; i >= 0; i--) {
            MappedFile file = files.get(i);
            if (file.firstOffset() < limit && file.tryLease()) {
                try {
                    Optional<RecordMark> last = search.last(file, limit);
                    if (last.isPresent()) {
                        return last;
                    }
                } catch (
                        InternalError
                                e) { // a full tmpfs has no page for the unwritten end of a file
                    throw new UncheckedIOException(
                            new IOException("the disk is full or fails: " + file.path(), e));
                } finally {
                    file.release();
                }
            }
        }
        return Optional.empty();
    }

    /** Whether this log has the same record at the same offset. */
    public boolean has(RecordMark mark) {
        long end = commitLog.writtenOffset();
        if (mark.recordBytes() <= 0
                || mark.physicalOffset() < 0
                || mark.physicalOffset() > end - mark.recordBytes()) {
            return false;
        }
        Optional<MappedFile> found = leased(mark.physicalOffset());
        if (found.isEmpty()) {
            return false;
        }
        MappedFile file = found.get();
        try {
            int position = (int) (mark.physicalOffset() - file.firstOffset());
            return mark.recordBytes() <= file.fileBytes() - position
                    && new RecordProbe(new RecordScanner())
                            .canRead(file, position, mark.recordBytes())
                    && mark.equals(
                            CommonHistory.mark(
                                    mark.physicalOffset(),
                                    file.buffer().slice(position, mark.recordBytes())));
        } finally {
            file.release();
        }
    }

    /**
     * Whether another log that has this last record and this end is a prefix of this one. It may end
     * with a filler where this one has more records.
     */
    public boolean continues(RecordMark last, long end) {
        return end <= commitLog.writtenOffset() && lastRecord(end).equals(Optional.of(last));
    }

    /** Whether another log without an intact record can go on at its end: this one begins there, or has only lost files before. */
    public boolean hasNoRecordBelow(long end) {
        return end == firstOffset()
                || (end > firstOffset()
                        && end <= writtenOffset()
                        && end % fileBytes() == 0
                        && lastRecord(end).isEmpty());
    }
}
