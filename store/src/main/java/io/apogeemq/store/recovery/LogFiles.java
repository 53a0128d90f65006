package io.apogeemq.store.recovery;

import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the log files, and repairs or reports what is wrong with them.
 *
 * <pre>
 * found                                      then
 *   no file                                  the first one is made
 *   an empty last file                       removed: it was never filled
 *   a short file                             extended; what is missing is damage, but not what was never
 *                                            on disk of the last one
 *   a long file                              what is behind its end is left alone
 *   a file that begins within another one    ignored
 *   a gap between two files                  damage
 *   any other name, a directory              ignored, or moved out of the way
 * </pre>
 */
final class LogFiles {

    private static final Logger log = LoggerFactory.getLogger(LogFiles.class);

    private final StoreFiles files;
    private final Path directory;
    private final int fileBytes;
    private final long flushedOffset;
    private final DamageReport damage;
    private boolean isNew;

    /** @param flushedOffset the log was flushed below this */
    LogFiles(
            StoreFiles files,
            Path directory,
            int fileBytes,
            long flushedOffset,
            DamageReport damage) {
        this.files = files;
        this.directory = directory;
        this.fileBytes = fileBytes;
        this.flushedOffset = flushedOffset;
        this.damage = damage;
    }

    MappedFileQueue open() throws IOException {
        List<Path> segments = dropEmptyTail(segmentsOf(files, directory));
        refuseOtherSize(segments);
        MappedFileQueue queue = new MappedFileQueue();
        for (int i = 0; i < segments.size(); i++) {
            Path path = segments.get(i);
            long first = StoreLayout.firstOffset(path);
            if (!queue.isEmpty() && first < queue.last().endOffset()) {
                log.warn("log file begins within the one before it, ignored file={}", path);
                continue;
            }
            ensureLength(path, i == segments.size() - 1);
            if (!queue.isEmpty() && first > queue.last().endOffset()) {
                reportGap(queue.last().endOffset(), first);
            }
            queue.add(MappedFile.open(files, path, fileBytes));
        }
        isNew = queue.isEmpty();
        if (isNew) {
            queue.add(
                    MappedFile.create(
                            files, directory.resolve(StoreLayout.segmentName(0)), fileBytes));
        }
        return queue;
    }

    /** Whether {@link #open} has created the only file, which therefore holds nothing but zeros. */
    boolean isNew() {
        return isNew;
    }

    /** Segment files of a directory in order; ignores other files, with a warning. */
    static List<Path> segmentsOf(StoreFiles files, Path directory) throws IOException {
        List<Path> segments = new ArrayList<>();
        for (Path path : files.listFiles(directory)) {
            if (StoreLayout.isSegmentName(path.getFileName().toString())) {
                segments.add(path);
            } else {
                log.warn("not a file of the store, ignored file={}", path);
            }
        }
        for (Path path : files.listDirectories(directory)) {
            if (StoreLayout.isSegmentName(path.getFileName().toString())) {
                Misplaced.makeRoomForFile(files, path);
            } else {
                log.warn("not a file of the store, ignored dir={}", path);
            }
        }
        return segments;
    }

    /** Store time of the record at an offset, or -1 if there is none. */
    static long storeTimestamp(MappedFileQueue segments, long physicalOffset) {
        RecordProbe probe = new RecordProbe(new RecordScanner());
        return segments.find(physicalOffset)
                .map(file -> probe.storeTimestamp(file, physicalOffset, -1))
                .orElse(-1L);
    }

    /** Whether no record begins at an offset, and no file follows. */
    static boolean isEmptyAt(MappedFileQueue segments, long physicalOffset) {
        MappedFile last = segments.last();
        long at = physicalOffset - last.firstOffset();
        if (at < 0 || at > last.fileBytes() - Long.BYTES) {
            return at >= 0;
        }
        ByteBuffer lengthAndMagic = ByteBuffer.allocate(Long.BYTES);
        return last.isReadable((int) at, (int) at + Long.BYTES, lengthAndMagic)
                && lengthAndMagic.getLong(0) == 0;
    }

    private List<Path> dropEmptyTail(List<Path> segments) throws IOException {
        int count = segments.size();
        while (count > 0 && files.length(segments.get(count - 1)) == 0) {
            count--;
            Path path = segments.get(count);
            log.warn("deleting the last log file, which is empty after a crash file={}", path);
            files.delete(path);
        }
        if (count < segments.size()) {
            files.forceDirectory(directory);
        }
        return segments.subList(0, count);
    }

    /** Refuses files that consistently have another size than configured: they are not damaged. */
    private void refuseOtherSize(List<Path> segments) throws IOException {
        if (segments.size() < 2) {
            return;
        }
        long distance =
                StoreLayout.firstOffset(segments.get(1)) - StoreLayout.firstOffset(segments.get(0));
        if (distance != fileBytes
                && distance % fileBytes != 0
                && files.length(segments.get(0)) == distance) {
            throw otherSize(distance);
        }
        boolean allLonger = true;
        for (Path path : segments) {
            allLonger &= files.length(path) == distance && distance > fileBytes;
        }
        if (allLonger) {
            throw otherSize(distance);
        }
    }

    private IOException otherSize(long actual) {
        return new IOException(
                "the log files in '"
                        + directory
                        + "' have '"
                        + actual
                        + "' bytes each, the configured size is '"
                        + fileBytes
                        + "': set mappedFileSizeCommitLog to '"
                        + actual
                        + "'");
    }

    private void ensureLength(Path path, boolean isLast) throws IOException {
        long length = files.length(path);
        if (length > fileBytes) {
            log.warn("log file is too long, ignoring the rest file={} bytes={}", path, length);
        } else if (length < fileBytes) {
            log.warn("log file is too short, extending it file={} bytes={}", path, length);
            long first = StoreLayout.firstOffset(path);
            long end = first + fileBytes;
            long expectedEnd = isLast ? Math.min(end, flushedOffset) : end;
            if (first + length < expectedEnd) {
                report(path, first + length, expectedEnd);
            }
            try (StoreFile file = files.open(path)) {
                file.setLength(fileBytes);
                file.force();
            }
        }
    }

    private void reportGap(long from, long to) {
        report(directory.resolve(StoreLayout.segmentName(from)), from, to);
    }

    private void report(Path path, long from, long to) {
        log.error(
                "part of the log is missing, its messages are gone file={} from={} to={}",
                path,
                from,
                to);
        damage.missing(path, from, to);
    }
}
