package io.apogeemq.store.queue;

import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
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
 * Loads the queues of packed topics. As for other queues, units that point below the checkpoint are
 * trusted, and later ones are removed and replayed from the log.
 *
 * <p>Threads: the opening thread.
 */
final class BatchQueueLoader {
    private static final Logger log = LoggerFactory.getLogger(BatchQueueLoader.class);
    private static final long COMPLETE = Long.MAX_VALUE;

    /** A queue on disk, and the range of its units. */
    record Found(QueueLoader.Loaded queue, UnitFiles units, long firstUnit, long endUnit) {}

    private final StoreFiles files;
    private final QueueFiles queueFiles;
    private final LastStop stop;
    private final LogView logView;
    private final LogReplay replay;
    private final KnownQueues knownQueues;

    BatchQueueLoader(
            StoreFiles files,
            QueueFiles queueFiles,
            LastStop stop,
            KnownQueues knownQueues,
            LogView logView) {
        this.files = files;
        this.queueFiles = queueFiles;
        this.stop = stop;
        this.logView = logView;
        this.replay = logView.replay();
        this.knownQueues = knownQueues;
    }

    List<Found> load(Path root) throws IOException {
        List<Found> all = new ArrayList<>();
        for (Path topic : files.listDirectories(root)) {
            for (Path directory : files.listDirectories(topic)) {
                String id = directory.getFileName().toString();
                if (QueueLoader.isQueueId(id)) {
                    all.add(load(topic.getFileName().toString(), Integer.parseInt(id), directory));
                } else {
                    log.warn("not a queue, ignored dir={}", directory);
                }
            }
        }
        return all;
    }

    private Found load(String topic, int queueId, Path directory) throws IOException {
        List<Path> segments = new ArrayList<>(files.listFiles(directory));
        segments.removeIf(path -> !StoreLayout.isSegmentName(path.getFileName().toString()));
        int fileBytes = fileBytes(segments);
        if (segments.isEmpty() || !areContiguous(segments, fileBytes)) {
            return anew(topic, queueId, directory, segments, !segments.isEmpty());
        }
        UnitFiles units = new UnitFiles(queueFiles, directory, fileBytes);
        long first = StoreLayout.firstOffset(segments.get(0)) / BatchUnit.BYTES;
        long limit = first + (long) segments.size() * (fileBytes / BatchUnit.BYTES);
        long searched = units.firstWithout(this::isTrusted, first, limit);
        long end = searched;
        while (end > first && !isRight(topic, queueId, units, first, end - 1)) {
            end--;
        }
        boolean isDamaged = end < searched || hasTrustedBehind(units, searched, limit);
        if (end == first || lacksFront(topic, queueId, units, first)) {
            return anew(topic, queueId, directory, segments, isDamaged || first > 0);
        }
        BatchUnit last = units.get(end - 1);
        QueueRegistry.Queue known = knownQueues.of(topic, queueId);
        isDamaged |= knownQueues.expectsEntryAt(known, last.end()) && !units.get(end).follows(last);
        boolean hasMore =
                end < limit
                        && !units.get(end)
                                .equals(BatchUnit.read(ByteBuffer.allocate(BatchUnit.BYTES), 0));
        boolean isCut =
                hasMore
                        || isDamaged
                        || stop.mayHaveLost()
                        || files.length(segments.get(segments.size() - 1)) != fileBytes;
        if (isCut) {
            cut(segments, end, fileBytes);
        }
        boolean isWhole = knownQueues.knowsLengths() && last.end() >= known.nextOffset();
        long missingFrom =
                isDamaged && !isWhole
                        ? Math.max(last.physicalOffset(), stop.logMinOffset())
                        : COMPLETE;
        boolean isOnDisk = !isCut && stop.forcedBelow() >= stop.writtenBelow();
        long dirtyFrom =
                isOnDisk ? QueueRegistry.Queue.ON_DISK : Math.min(stop.forcedBelow(), missingFrom);
        var queue =
                new QueueLoader.Loaded(
                        topic,
                        queueId,
                        0,
                        last.end(),
                        last.physicalOffset(),
                        isOnDisk ? last.end() : 0,
                        dirtyFrom,
                        missingFrom);
        return new Found(queue, units, first, end);
    }

    /** RocketMQ can be set to another size, which we keep. */
    private int fileBytes(List<Path> segments) throws IOException {
        long bytes =
                switch (segments.size()) {
                    case 0 -> 0;
                    case 1 -> files.length(segments.get(0));
                    default ->
                            StoreLayout.firstOffset(segments.get(1))
                                    - StoreLayout.firstOffset(segments.get(0));
                };
        return bytes > 0 && bytes <= Integer.MAX_VALUE && bytes % BatchUnit.BYTES == 0
                ? (int) bytes
                : UnitFiles.USUAL_FILE_BYTES;
    }

    private static boolean areContiguous(List<Path> segments, int fileBytes) {
        long first = StoreLayout.firstOffset(segments.get(0));
        for (int i = 1; i < segments.size(); i++) {
            if (StoreLayout.firstOffset(segments.get(i)) != first + (long) i * fileBytes) {
                return false;
            }
        }
        return first % fileBytes == 0;
    }

    private boolean isTrusted(BatchUnit unit) {
        return unit.isPossible() && unit.physicalOffset() < stop.writtenBelow();
    }

    /** A torn unit may look like that of an expired record, but then it does not follow the one before. */
    private boolean isRight(String topic, int queueId, UnitFiles units, long first, long index)
            throws IOException {
        BatchUnit unit = units.get(index);
        if (unit.physicalOffset() >= stop.logMinOffset()) {
            return isTrusted(unit) && unit.isConfirmed(replay, topic, queueId);
        }
        return index == first ? unit.isPossible() : unit.follows(units.get(index - 1));
    }

    /** Whether a damaged unit has ended the search too early. */
    private boolean hasTrustedBehind(UnitFiles units, long index, long limit) throws IOException {
        for (long step = 1; index + step < limit; step *= 2) {
            if (isTrusted(units.get(index + step))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a file is missing whose messages the log may still have. */
    private boolean lacksFront(String topic, int queueId, UnitFiles units, long first)
            throws IOException {
        BatchUnit unit = units.get(first);
        QueueRegistry.Queue known = knownQueues.of(topic, queueId);
        return first > 0
                && known.hasFiles()
                && known.minOffset() < unit.base()
                && known.firstPhysicalOffset() >= stop.logMinOffset();
    }

    /** An empty queue. */
    private Found anew(
            String topic, int queueId, Path directory, List<Path> segments, boolean isDamaged)
            throws IOException {
        long missingFrom = isDamaged ? knownQueues.rebuildFrom(topic, queueId) : COMPLETE;
        if (isDamaged) {
            log.warn(
                    "queue files are inconsistent, rebuilding them from the log dir={}", directory);
            logView.distrustQueues(missingFrom);
        }
        int fileBytes = isDamaged ? UnitFiles.USUAL_FILE_BYTES : fileBytes(segments);
        queueFiles.deleteAll(segments);
        var queue =
                new QueueLoader.Loaded(
                        topic,
                        queueId,
                        0,
                        0,
                        0,
                        0,
                        Math.min(missingFrom, QueueRegistry.Queue.ON_DISK),
                        missingFrom);
        return new Found(queue, new UnitFiles(queueFiles, directory, fileBytes), 0, 0);
    }

    /** Removes the units from an index on. */
    private void cut(List<Path> segments, long end, int fileBytes) throws IOException {
        long endByte = end * BatchUnit.BYTES;
        List<Path> behind =
                segments.stream().filter(path -> StoreLayout.firstOffset(path) >= endByte).toList();
        Path last = segments.get(segments.size() - behind.size() - 1);
        queueFiles.deleteAll(behind);
        try (StoreFile file = files.open(last)) {
            // One byte more, which is 0 in any unit: after a crash here, the length is not taken
            // for the size.
            file.setLength(Math.min(fileBytes, endByte - StoreLayout.firstOffset(last) + 1));
            file.setLength(fileBytes);
        }
    }
}
