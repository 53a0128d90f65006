package io.apogeemq.admin.backup;

import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes the log files of a store from chunks, up to the first record that is too new. */
final class RestoredLog {

    private final StoreFiles files;
    private final StoreConfig config;
    private final RestorePoint point;
    private long end;

    RestoredLog(StoreFiles files, StoreConfig config, RestorePoint point) {
        this.files = files;
        this.config = config;
        this.point = point;
        this.end = point.certainBelow();
    }

    /** Returns the end of the last record. */
    long write(BackupFolder folder) throws IOException {
        try (StoreFile first = files.create(fileAt(point.logStart()).path())) {
            extend(first); // an empty log has a start, too
        }
        for (Chunk chunk : point.chunks()) {
            LogFile target = fileAt(chunk.from());
            try (StoreFile file = files.create(target.path())) {
                folder.read(
                        chunk,
                        (at, part) -> file.write(ByteBuffer.wrap(part), at - target.firstOffset()));
                long cut = chunk.to() <= point.certainBelow() ? chunk.to() : cut(target, chunk);
                file.setLength(cut - target.firstOffset());
                extend(file);
                if (cut < chunk.to()) {
                    break;
                }
            }
        }
        files.forceDirectory(config.commitLogDir());
        return end;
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

    /** Where the chunk's first record that is too new begins; its end if it has none. */
    private long cut(LogFile file, Chunk chunk) throws IOException {
        RecordScanner record = new RecordScanner();
        LogWalk.Range range = new LogWalk.Range(chunk.from(), chunk.to(), false, Integer.MAX_VALUE);
        try (LogWalk walk =
                new LogWalk(files, List.of(file), range, record, stale -> false, bytes -> {})) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD) {
                    if (record.storeTimestamp() > point.millis()
                            && record.batchBytesBefore() == 0) {
                        return walk.recordOffset();
                    }
                    end = walk.position();
                }
            }
        }
        return chunk.to();
    }
}
