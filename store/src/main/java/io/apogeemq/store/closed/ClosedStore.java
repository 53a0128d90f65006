package io.apogeemq.store.closed;

import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.checkpoint.AbortMarker;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogPeek;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.PageCacheId;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.replica.ConfirmedFile;
import io.apogeemq.store.timer.TimerFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Changes the log of a store that is not open, so that it fits a master's. Each step may be
 * interrupted at any point, and repeated.
 *
 * <p>Threads: each instance is confined to one; it locks out other processes and open stores.
 */
public final class ClosedStore {

    private final StoreConfig config;
    private final StoreFiles files;
    private final StoreLayout layout;

    public ClosedStore(StoreConfig config, StoreFiles files) {
        this.config = config;
        this.files = files;
        this.layout = new StoreLayout(config.rootDir(), config.commitLogDir());
    }

    /** Whether the machine or a volume went down while this store was open. False for RocketMQ's stores. */
    public boolean hadPowerCut() throws IOException {
        String cache = new AbortMarker(files, layout.abortFile()).pageCacheId();
        return hasCrashed() && !PageCacheId.of(files, layout).isSameAs(cache);
    }

    /** Whether the last run confirmed only what was on disk. */
    public boolean flushedFirst() throws IOException {
        return new AbortMarker(files, layout.abortFile()).flushedFirst(hasCrashed());
    }

    /** Whether this store was not closed, or is being opened. False for RocketMQ's stores. */
    public boolean hasCrashed() throws IOException {
        return files.exists(layout.abortFile())
                && StoreCheckpoint.read(files, layout.checkpointFile()).found().isOurs();
    }

    /** Whether the last crash has left records behind others that are missing. */
    public boolean hasHole() throws IOException {
        if (!hasCrashed()) {
            return false;
        }
        LogWalk.Range rest = LogWalk.Range.behind(wholeBelow());
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        try (LogWalk walk = new LogWalk(files, log, rest, new RecordScanner())) {
            LogWalk.Step step = walk.next();
            while (step == LogWalk.Step.RECORD || step == LogWalk.Step.SEARCHING) {
                step = walk.next();
            }
            return step != LogWalk.Step.END;
        }
    }

    /** From where on a power cut may explain the damage behind the checkpoint: it loses writes, but changes no bytes. */
    public long behindChangedBytes() throws IOException {
        StoreCheckpoint.Found found = StoreCheckpoint.read(files, layout.checkpointFile()).found();
        RecordScanner scanner = new RecordScanner(found::checksumsFrom);
        var log = new FileCopy("this store", files, LogFile.of(files, layout.commitLogDir()));
        long behind =
                flushedFirst()
                        ? log.flushedInTime(found.flushedOffset(), scanner)
                        : found.flushedOffset();
        try (LogWalk walk = new LogWalk(files, log.log(), LogWalk.Range.behind(behind), scanner)) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.DAMAGE || step == LogWalk.Step.GAP) {
                    if (log.mayBeLostWrite(
                            walk.rangeFrom(), walk.rangeTo(), config.commitLogFileBytes())) {
                        break;
                    }
                    behind = walk.rangeTo();
                }
            }
        }
        return behind;
    }

    /** How much of the log the last checkpoint has found on disk; no recovery truncates it. */
    public long flushedOffset() throws IOException {
        return StoreCheckpoint.read(files, layout.checkpointFile()).found().flushedOffset();
    }

    /** How much of the log a synchronous master is known to have confirmed; opening the store may lower it. */
    public long confirmedOffset() throws IOException {
        return ConfirmedFile.read(files, layout.confirmedFile());
    }

    /**
     * End of the log up to which nothing is missing. After a power cut, records behind it may have
     * survived though earlier ones are lost: a store that rejoins its replicas must truncate them.
     */
    public long wholeBelow() throws IOException {
        return wholeFrom(flushedOffset());
    }

    /** The same for the log from a record boundary on. */
    public long wholeFrom(long from) throws IOException {
        StoreCheckpoint.Found found = StoreCheckpoint.read(files, layout.checkpointFile()).found();
        RecordScanner scanner = new RecordScanner(found::checksumsFrom);
        LogWalk.Range range = new LogWalk.Range(from, Long.MAX_VALUE, true, Integer.MAX_VALUE);
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        try (LogWalk walk = new LogWalk(files, log, range, scanner)) {
            long batchFrom = 0;
            long batchTo = 0;
            while (walk.next() == LogWalk.Step.RECORD) {
                if (walk.recordOffset() >= batchTo) {
                    batchFrom = walk.recordOffset();
                    batchTo = walk.position() + scanner.batchBytesBehind();
                }
            }
            return walk.rangeFrom() < batchTo ? batchFrom : walk.rangeFrom();
        }
    }

    /**
     * Removes everything behind an offset, which is between two records and not within a client
     * batch. The next start finds exactly this end, and makes queues and index fit. A copy of the
     * records stays in {@link StoreLayout#truncatedDir}.
     */
    public void truncate(long logEnd) throws IOException {
        truncate(logEnd, false);
    }

    /** @param flushedFirst {@link #flushedFirst}, for a recovery. Any other truncation may take confirmed records */
    public void truncate(long logEnd, boolean flushedFirst) throws IOException {
        Closeable lock = lock();
        try {
            List<LogFile> log = LogFile.of(files, layout.commitLogDir());
            if (log.isEmpty()) {
                return;
            }
            if (logEnd < log.get(0).firstOffset()) {
                throw new StoreException(
                        "the log can't be truncated at offset '"
                                + logEnd
                                + "': it begins at '"
                                + log.get(0).firstOffset()
                                + "'");
            }
            new TruncatedLog(files, layout).keep(log, logEnd);
            distrust(logEnd, flushedFirst);
            cut(log, logEnd);
        } finally {
            lock.close();
        }
    }

    /** Whether {@link #truncate} has room for a copy of so many bytes. The store may be open. */
    public boolean canKeep(long bytes) throws IOException {
        return bytes <= new TruncatedLog(files, layout).roomBytes();
    }

    /**
     * Brings back the topics that were deleted behind an offset, for a replica whose master never got
     * that far. If there are any, the next start builds the queues from the whole log.
     */
    public void undoDeletionsBehind(long logEnd) throws IOException {
        QueueRegistry registry = new QueueRegistry(files, layout.queuesFile());
        QueueRegistry.Content known = registry.readOrEmpty();
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        QueueRegistry.Content undone = known.withoutDeletionsBehind(logEnd);
        if (!log.isEmpty() && !undone.equals(known)) {
            new AbortMarker(files, layout.abortFile()).putAsAfterPowerCut(false);
            StoreCheckpoint.read(files, layout.checkpointFile())
                    .distrustQueues(log.get(0).firstOffset());
            registry.write(undone);
        }
    }

    /** Deletes the timer files. A master restores them from the log. */
    public void dropTimers() throws IOException {
        new TimerFiles(files, layout).dropAll();
    }

    /** Call before {@link #truncate}. Deletes the timer files if they count what that removes. */
    public void truncateTimers(long logEnd) throws IOException {
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        if (log.isEmpty() || logEnd <= log.get(0).firstOffset()) {
            dropTimers(); // another history may follow
        } else {
            new TimerFiles(files, layout).truncate(logEnd);
        }
    }

    /** Before the log is cut, or the old offsets would vouch for the records that come next. */
    private void distrust(long logEnd, boolean flushedFirst) throws IOException {
        new AbortMarker(files, layout.abortFile())
                .putForTruncation(PageCacheId.of(files, layout), flushedFirst);
        StoreCheckpoint checkpoint = StoreCheckpoint.read(files, layout.checkpointFile());
        StoreCheckpoint.Found found = checkpoint.found();
        if (found.flushedOffset() > logEnd) {
            // The offset of the queues stays: it tells the next start that they must be truncated.
            checkpoint.write(
                    found.logTimestamp(), found.queuesTimestamp(), logEnd, found.queuesOffset());
        }
    }

    private void cut(List<LogFile> log, long logEnd) throws IOException {
        int last = log.size() - 1;
        while (last > 0 && log.get(last).firstOffset() >= logEnd) {
            files.delete(log.get(last).path());
            // One by one: a power cut must not leave a later file without the one before it.
            files.forceDirectory(layout.commitLogDir());
            last--;
        }
        LogFile newest = log.get(last);
        if (logEnd < newest.endOffset()) {
            try (StoreFile file = files.open(newest.path())) {
                file.setLength(logEnd - newest.firstOffset());
                file.setLength(config.commitLogFileBytes());
                file.force();
            }
        }
    }

    /**
     * Makes an empty store whose log begins at an offset, for a replica of a master that has deleted
     * its older files.
     *
     * @param firstOffset a multiple of the file size
     * @throws StoreException if the store has messages
     */
    public void beginAt(long firstOffset) throws IOException {
        if (firstOffset < 0 || firstOffset % config.commitLogFileBytes() != 0) {
            throw new StoreException(
                    "a log can't begin at offset '"
                            + firstOffset
                            + "': its files have '"
                            + config.commitLogFileBytes()
                            + "' bytes");
        }
        files.createPrivateDirectory(layout.rootDir());
        files.createPrivateDirectory(layout.commitLogDir());
        Closeable lock = lock();
        try {
            List<LogFile> log = LogFile.of(files, layout.commitLogDir());
            refuseMessages(log);
            // First what knows the old start of the log, then the log.
            for (Path path :
                    List.of(
                            layout.logStartFile(),
                            layout.checkpointFile(),
                            layout.queuesFile(),
                            layout.queuesFile().resolveSibling("queues.bak"))) {
                files.delete(path);
            }
            files.forceDirectory(layout.rootDir());
            for (LogFile file : log) {
                files.delete(file.path());
            }
            files.forceDirectory(layout.commitLogDir());
            Path first = layout.commitLogDir().resolve(StoreLayout.segmentName(firstOffset));
            MappedFile.create(files, first, config.commitLogFileBytes()).release();
            new AbortMarker(files, layout.abortFile()).remove();
        } finally {
            lock.close();
        }
    }

    private Closeable lock() throws IOException {
        files.createPrivateDirectory(layout.rootDir());
        Misplaced.makeRoomForFile(files, layout.lockFile());
        return files.lock(layout.lockFile());
    }

    private void refuseMessages(List<LogFile> log) throws IOException {
        long flushed = flushedOffset();
        boolean hasMessages = log.isEmpty() ? flushed > 0 : flushed > log.get(0).firstOffset();
        try (LogPeek peek = new LogPeek(files, log, new RecordScanner(), bytes -> {})) {
            for (LogFile file : log) {
                hasMessages |= peek.isWritten(file);
            }
        }
        if (hasMessages) {
            throw new StoreException(
                    "the store '"
                            + layout.rootDir()
                            + "' has messages: remove it before a new replica begins there");
        }
    }
}
