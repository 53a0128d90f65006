package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The log of all messages, from which everything else in the store can be rebuilt: its files, where
 * it begins and ends. It grows through {@link LogAppends} on a master and {@link LogFollower} on a
 * replica. Readers use the mapped files, up to the written end.
 *
 * <p>Threads: any.
 */
public final class CommitLog {
    /** A clock that is set back by no more than this makes no step in the store times. */
    public static final long SMOOTHED_MILLIS = 60_000;

    private final CommitLogConfig config;
    private final MappedFileQueue files;
    private final LogEnd end;
    private final LogSpace space;
    private final LogAppends appends;
    private final QueueNumbering numbering;
    private final RecentAppends recent = new RecentAppends();
    private final DamagedRanges damagedRanges = new DamagedRanges();
    private final DamageReports damage;
    private final LogStart logStart;

    /**
     * @param files after recovery; appends go to the last one
     * @param writtenOffset end of the log, in the last file or at its end
     * @param lastStoreTimestamp of the newest record
     */
    public CommitLog(
            CommitLogConfig config,
            MappedFileQueue files,
            LogStart logStart,
            long writtenOffset,
            long lastStoreTimestamp,
            QueueOffsets queueOffsets,
            WriteGate gate,
            Clock clock,
            Loops loops) {
        this.config = config;

        this.files = files;
        this.logStart = logStart;
        this.damage = new DamageReports(clock);
        this.end = new LogEnd(config, files, writtenOffset, gate);
        this.space = new LogSpace(config, end, gate, clock, loops);
        StoreTime time = new StoreTime(clock, lastStoreTimestamp);
        this.appends = new LogAppends(config, end, space, queueOffsets, time, recent, gate);
        this.numbering = new QueueNumbering(end, files, queueOffsets, time);
    }

    /** Starts preallocation. */
    public void start() {
        space.start();
    }

    public LogAppends appends() {
        return appends;
    }

    public QueueNumbering numbering() {
        return numbering;
    }

    LogEnd end() {
        return end;
    }

    LogSpace space() {
        return space;
    }

    public MappedFileQueue files() {
        return files;
    }

    /** The latest appends, for the dispatch. */
    public RecentAppends recent() {
        return recent;
    }

    /** Damage that came with a master's log. */
    public DamagedRanges damagedRanges() {
        return damagedRanges;
    }

    /** Damage that readers have found. */
    public DamageReports damage() {
        return damage;
    }

    public LogStart logStart() {
        return logStart;
    }

    /** Maps the files that a repair has created in a gap between two offsets. */
    public void openRestoredFiles(long from, long to) throws IOException {
        int fileBytes = currentFile().fileBytes();
        for (long at = from - from % fileBytes; at < to; at += fileBytes) {
            Path path = config.directory().resolve(StoreLayout.segmentName(at));
            if (files.find(at).isEmpty() && config.files().exists(path)) {
                try (StoreFile restored = config.files().open(path)) {
                    restored.setLength(fileBytes);
                }
                insert(MappedFile.open(config.files(), path, fileBytes));
            }
        }
    }

    private void insert(MappedFile file) throws IOException {
        end.lock();
        try {
            if (file.firstOffset() > files.minOffset()) {
                files.insert(file);
                return;
            }
        } finally {
            end.unlock();
        }
        file.release(); // retention has passed the gap meanwhile
        config.files().delete(file.path());
    }

    public MappedFile currentFile() {
        return end.currentFile();
    }

    /** Start offset of the log. */
    public long minOffset() {
        return files.minOffset();
    }

    /** End of the log: everything below is completely written. */
    public long writtenOffset() {
        return end.writtenOffset();
    }

    public long appendedOffset() {
        return end.appendedOffset();
    }

    /** End of the allocated blocks of the newest file. */
    public long allocatedOffset() {
        MappedFile file = end.currentFile();
        return file.firstOffset() + file.allocatedEnd();
    }

    /**
     * Flushes a range of the log, file by file.
     *
     * @throws IOException if the flush failed: what is on disk is then unknown
     */
    public void force(long from, long to) throws IOException {
        long at = from;
        while (at < to) {
            Optional<MappedFile> found = files.find(at);
            if (found.isEmpty()) {
                throw new IOException("log offset '" + at + "' is in no file");
            }
            MappedFile file = found.get();
            if (!file.tryLease()) {
                throw new IOException("log file '" + file.path() + "' is being deleted");
            }
            try {
                int length = (int) (Math.min(to, file.endOffset()) - at);
                file.force((int) (at - file.firstOffset()), length);
                at += length;
            } finally {
                file.release();
            }
        }
    }

    /**
     * Deletes the oldest file, durably; open slices of it stay valid. Its content must be flushed,
     * dispatched and covered by the checkpoint. One thread at a time.
     *
     * @return the file; the disk gets its space back when the last lease ends
     * @throws IOException if the file could not be deleted; may be retried
     */
    public MappedFile deleteFirst() throws IOException {
        MappedFile first = files.first();
        if (first == end.currentFile()) {
            throw new IllegalStateException("the newest log file is never deleted");
        }
        logStart.advance(files.file(1).firstOffset());
        config.files().delete(first.path());
        config.files().forceDirectory(config.directory()); // before a newer file is deleted
        end.lock();
        try {
            files.removeFirst();
        } finally {
            end.unlock();
        }
        first.release();
        return first;
    }

    /** Why the log can't grow now; empty if it can. */
    public String trouble() {
        return space.trouble();
    }

    public long allocationWaits() {
        return space.allocationWaits();
    }

    /** Writes the buffer and stops preallocation. The files stay open until {@link #closeFiles}. */
    public void stop() {
        end.drain(); // later appends find the gate closed
        space.close();
    }

    /** Releases the files; open slices stay valid. */
    public void closeFiles() {
        files.close();
    }
}
