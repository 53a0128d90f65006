package io.apogeemq.admin.mqstore.restore;

import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.admin.operations.backup.Chunk;
import io.apogeemq.admin.operations.backup.RestorePoint;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.time.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Writes the log files of a store from chunks, up to the first record that is too new. */
final class RestoredLog {

    private final StoreFiles files;
    private final StoreConfig config;
    private final RestorePoint point;
    private long end;
    private Timeline times = Timeline.STRAIGHT;
    private long lastMillis;

    RestoredLog(StoreFiles files, StoreConfig config, RestorePoint point) {
        this.files = files;
        this.config = config;
        this.point = point;
        this.end = point.certainBelow();
        // A record may be a little older than the backup before it, which is no step.
        this.lastMillis =
                point.before().map(it -> it.millis() - CommitLog.SMOOTHED_MILLIS).orElse(0L);
    }

    /** Returns the end of the last record. */
    long write(BackupFolder folder) throws IOException {
        try (StoreFile first = files.create(fileAt(point.logStart()).path())) {
            extend(first); // an empty log has a start, too
        }
        // Only later records show that the time of one was wrong, so the log is cut last.
        List<Chunk> written = new ArrayList<>();
        IOException failure = null;
        try {
            for (Chunk chunk : point.chunks()) {
                copy(folder, chunk);
                written.add(chunk);
            }
            times = times.seeing(point.after().logEnd(), lastMillis, point.after().millis(), 0);
        } catch (IOException e) {
            failure = e; // harmless if it lies behind the cut
        }
        if (!cutWithin(written) && failure != null) {
            throw failure;
        }
        files.forceDirectory(config.commitLogDir());
        return end;
    }

    private void copy(BackupFolder folder, Chunk chunk) throws IOException {
        LogFile target = fileAt(chunk.from());
        try (StoreFile file = files.create(target.path())) {
            folder.read(
                    chunk,
                    (at, part) -> file.write(ByteBuffer.wrap(part), at - target.firstOffset()));
            extend(file);
        }
        walk(chunk, this::noteTime);
    }

    /** Returns whether a record was too new. */
    private boolean cutWithin(List<Chunk> chunks) throws IOException {
        for (Chunk chunk : chunks) {
            long cut = walk(chunk, this::keep);
            if (cut < chunk.to()) {
                cutAt(cut);
                return true;
            }
        }
        return false;
    }

    private void extend(StoreFile file) throws IOException {
        file.setLength(config.commitLogFileBytes());
        file.force();
    }

    private LogFile fileAt(long physicalOffset) {
        long first = physicalOffset - physicalOffset % config.commitLogFileBytes();
        return new LogFile(
                config.commitLogDir().resolve(StoreLayout.segmentName(first)),
                first,
                config.commitLogFileBytes());
    }

    private boolean noteTime(RecordScanner record) {
        times = times.seeing(record.physicalOffset(), lastMillis, record.storeTimestamp(), 0);
        lastMillis = record.storeTimestamp();
        return true;
    }

    private boolean keep(RecordScanner record) {
        if (times.orderedTime(record.physicalOffset(), record.storeTimestamp()) > point.millis()
                && record.batchBytesBefore() == 0) {
            return false;
        }
        end = record.physicalOffset() + record.recordBytes();
        return true;
    }

    private void cutAt(long physicalOffset) throws IOException {
        LogFile last = fileAt(physicalOffset);
        for (LogFile each : LogFile.of(files, config.commitLogDir())) {
            if (each.firstOffset() > last.firstOffset()) {
                files.delete(each.path());
            }
        }
        try (StoreFile file = files.open(last.path())) {
            file.setLength(physicalOffset - last.firstOffset());
            extend(file);
        }
    }

    /** Where the chunk's first record begins that a visitor refuses; its end if there is none. */
    private long walk(Chunk chunk, Predicate<RecordScanner> visitor) throws IOException {
        if (chunk.to() <= point.certainBelow()) {
            return chunk.to();
        }
        LogFile file = fileAt(chunk.from());
        RecordScanner record = new RecordScanner();
        LogWalk.Range range = new LogWalk.Range(chunk.from(), chunk.to(), false, Integer.MAX_VALUE);
        try (LogWalk walk =
                new LogWalk(files, List.of(file), range, record, stale -> false, bytes -> {})) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD && !visitor.test(record)) {
                    return walk.recordOffset();
                }
            }
        }
        return chunk.to();
    }
}
