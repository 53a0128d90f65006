package io.apogeemq.store.queue;

import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the queues from disk, with the first and last offset of each.
 *
 * <p>Entries that point below the checkpoint are trusted; later ones are replayed from the log.
 * Inconsistent files are deleted and rebuilt. The registry has the length of each queue: after a
 * clean stop one read per queue confirms it.
 *
 * <p>Threads: the opening thread; with very many queues a few more, each with its own loader.
 */
public final class QueueLoader {

    private static final Logger log = LoggerFactory.getLogger(QueueLoader.class);
    private static final int SECTOR_BYTES = 512;
    private static final int TOO_LONG = -1;
    private static final long UNKNOWN = -1;
    private static final long COMPLETE = Long.MAX_VALUE;
    private static final int MAX_THREADS = 4;
    private static final int MIN_TOPICS_FOR_THREADS = 1000;
    private static final long INVALID = -1;

    private final StoreFiles files;
    private final StoreLayout layout;
    private final int fileBytes;
    private final LastStop stop;
    private final Map<String, List<QueueRegistry.Queue>> registered;
    private final boolean isRegistryTrue;
    private final KnownQueues knownQueues;
    private final LogView logView;
    private final Set<Path> broken; // inconsistent queue files
    private final QueueSegment segment;
    private final ByteBuffer entry = ByteBuffer.allocate(ConsumeQueueEntry.BYTES);
    private boolean isDamaged; // whether the current queue has a damaged entry
    private long missingFrom = COMPLETE; // of the current segment
    private long firstNewer; // of the current queue: its first entry that is too new to be trusted
    private int keptOfLast; // first kept entry of the current segment
    private long lastPhysicalOffset; // in the last entry of the current segment
    private int lastRecordBytes; // the same entry

    /**
     * A queue found on disk.
     *
     * @param lastPhysicalOffset physical offset in the last entry
     * @param forcedOffset entries below are flushed
     * @param dirtyFrom physical offset of the first entry that may not be flushed, or lower; {@link
     *     QueueRegistry.Queue#ON_DISK} if all are
     * @param missingFrom entries may be missing for records from this physical offset on; {@link
     *     Long#MAX_VALUE} if none is
     */
    public record Loaded(
            String topic,
            int queueId,
            long minOffset,
            long maxOffset,
            long lastPhysicalOffset,
            long forcedOffset,
            long dirtyFrom,
            long missingFrom) {

        boolean isOnDisk() {
            return dirtyFrom == QueueRegistry.Queue.ON_DISK;
        }
    }

    /**
     * @param logView to check entries against the log
     */
    QueueLoader(
            StoreFiles files,
            StoreLayout layout,
            int fileBytes,
            LastStop stop,
            KnownQueues knownQueues,
            LogView logView) {
        this.files = files;
        this.layout = layout;
        this.fileBytes = fileBytes;
        this.stop = stop;
        this.registered = new HashMap<>();
        for (QueueRegistry.Queue queue : knownQueues.all()) {
            this.registered.computeIfAbsent(queue.topic(), t -> new ArrayList<>()).add(queue);
        }
        this.knownQueues = knownQueues;
        this.isRegistryTrue = stop.isClean() && knownQueues.isCurrent();
        this.logView = logView;
        this.broken = ConcurrentHashMap.newKeySet();
        this.segment = new QueueSegment(stop.logMinOffset(), stop.writtenBelow());
    }

    /** A loader of the same store for another thread. */
    private QueueLoader(QueueLoader other) {
        this.files = other.files;
        this.layout = other.layout;
        this.fileBytes = other.fileBytes;
        this.stop = other.stop;
        this.registered = other.registered;
        this.isRegistryTrue = other.isRegistryTrue;
        this.knownQueues = other.knownQueues;
        this.logView = other.logView;
        this.broken = other.broken;
        this.segment = new QueueSegment(stop.logMinOffset(), stop.writtenBelow());
    }

    /** Loads all queues; O(number of queues). */
    public List<Loaded> load() throws IOException {
        List<Loaded> loaded = new ArrayList<>();
        load(layout.consumeQueueDir(), loaded);

        return loaded;
    }

    /** Whether {@link #load} found inconsistent files, which must be deleted. */
    boolean hasBroken() {
        return !broken.isEmpty();
    }

    void removeBroken() throws IOException {
        for (Path file : broken) {
            Misplaced.makeRoomForFile(files, file); // may be a directory
            files.delete(file);
        }
    }

    /** Loads very many topics on a few threads, which end with this call. */
    private void load(Path directory, List<Loaded> loaded) throws IOException {
        List<String> topics = files.names(directory);
        int parts = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
        if (parts < 2 || topics.size() < MIN_TOPICS_FOR_THREADS) {
            load(directory, topics, loaded);
            return;
        }
        List<FutureTask<List<Loaded>>> tasks = new ArrayList<>();
        for (int i = 0; i < parts; i++) {
            List<String> part =
                    topics.subList(topics.size() * i / parts, topics.size() * (i + 1) / parts);
            QueueLoader loader = new QueueLoader(this);
            FutureTask<List<Loaded>> task =
                    new FutureTask<>(
                            () -> {
                                List<Loaded> found = new ArrayList<>();
                                loader.load(directory, part, found);
                                return found;
                            });
            tasks.add(task);
            new Thread(task, "load-" + i).start();
        }
        for (FutureTask<List<Loaded>> task : tasks) {
            loaded.addAll(resultOf(task));
        }
    }

    private static List<Loaded> resultOf(FutureTask<List<Loaded>> task) throws IOException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new IOException("queues can't be loaded: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while queues are loaded");
        }
    }

    private void load(Path directory, List<String> topics, List<Loaded> loaded) throws IOException {
        for (String topic : topics) {
            Path ofTopic = directory.resolve(topic);
            List<QueueRegistry.Queue> known = registered.getOrDefault(topic, List.of());
            if (!isRegistryTrue || !loadRegistered(known, ofTopic, loaded)) {
                search(topic, ofTopic, known, loaded);
            }
        }
    }

    // ---- by the registry

    /** Accepts a topic's registered queues if all of them are unchanged. */
    private boolean loadRegistered(
            List<QueueRegistry.Queue> known, Path ofTopic, List<Loaded> loaded) throws IOException {
        int before = loaded.size();
        for (QueueRegistry.Queue queue : known) {
            if (queue.maxOffset() > 0) {
                if (!isUnchanged(queue, ofTopic.resolve(Integer.toString(queue.queueId())))) {
                    loaded.subList(before, loaded.size()).clear();
                    return false;
                }
                loaded.add(
                        new Loaded(
                                queue.topic(),
                                queue.queueId(),
                                queue.minOffset(),
                                queue.maxOffset(),
                                queue.lastPhysicalOffset(),
                                queue.forcedOffset(),
                                queue.dirtyFrom(),
                                COMPLETE));
            }
        }
        return loaded.size() > before;
    }

    /** Checks a queue of one file with four system calls. Longer queues are searched. */
    private boolean isUnchanged(QueueRegistry.Queue queue, Path directory) throws IOException {
        int entries = fileBytes / ConsumeQueueEntry.BYTES;
        if (queue.maxOffset() > entries) {
            return false;
        }
        Path path = directory.resolve(StoreLayout.segmentName(0));
        try (StoreFile file = files.openToRead(path)) {
            int end = (int) queue.maxOffset();
            int min = (int) queue.minOffset();
            segment.lookAt(file, entries);
            return file.length() == fileBytes
                    && segment.physicalOffset(end - 1) == queue.lastPhysicalOffset()
                    && segment.isTrusted(end - 1)
                    && (end == entries || !segment.isTrusted(end))
                    && (min == end
                            || segment.isKept(min)
                                    && segment.physicalOffset(min) == queue.firstPhysicalOffset())
                    && (min == 0 || !segment.isKept(min - 1));
        } catch (IOException e) {
            log.warn(
                    "queue file can't be opened, searching the directory file={} cause={}",
                    path,
                    e.toString());
            return false;
        }
    }

    // ---- by search

    private void search(
            String topic, Path ofTopic, List<QueueRegistry.Queue> known, List<Loaded> loaded)
            throws IOException {
        for (String id : files.names(ofTopic)) {
            Path directory = ofTopic.resolve(id);
            if (isQueueId(id)) {
                loaded.add(searchWhole(topic, Integer.parseInt(id), directory, known));
            } else {
                log.warn("not a queue, ignored dir={}", directory);
            }
        }
    }

    private Loaded searchWhole(
            String topic, int queueId, Path directory, List<QueueRegistry.Queue> known)
            throws IOException {
        try {
            return search(topic, queueId, directory, known);
        } catch (NoSuchFileException | DirectoryNotEmptyException notAFile) {
            for (String name : files.names(directory)) {
                Misplaced.makeRoomForFile(files, directory.resolve(name));
            }
            return search(topic, queueId, directory, known);
        }
    }

    static boolean isQueueId(String name) {
        if (name.isEmpty() || name.length() > 5) {
            return false;
        }
        return name.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    private Loaded search(
            String topic, int queueId, Path directory, List<QueueRegistry.Queue> known)
            throws IOException {
        List<Path> segments = new ArrayList<>();
        for (String name : files.names(directory)) {
            if (StoreLayout.isSegmentName(name)) {
                segments.add(directory.resolve(name));
            } else {
                log.warn("not a file of the store, ignored file={}", directory.resolve(name));
            }
        }
        isDamaged = false;
        firstNewer = UNKNOWN;
        for (int index = segments.size() - 1; index >= 0; index--) {
            int end = trustedEntries(topic, queueId, segments.get(index));
            // Later files were never flushed, so a power cut may have left them in any state.
            if (end == TOO_LONG || (end > 0 && !areConsistent(segments.subList(0, index + 1)))) {
                return broken(topic, queueId, directory, segments);
            }
            if (end > 0) {
                boolean hadMore = index + 1 < segments.size();
                removeFrom(segments, index + 1);
                long max = firstEntry(segments.get(index)) + end;
                if (isOfAnotherQueue(topic, queueId, max)) {
                    return broken(topic, queueId, directory, segments.subList(0, index + 1));
                }
                List<Path> left = segments.subList(0, index + 1);
                long min = findMin(topic, queueId, left, max, known);
                if (min == UNKNOWN) {
                    return broken(topic, queueId, directory, left);
                }
                if (max != firstNewer
                        && knownQueues.expectsEntryAt(knownQueues.of(topic, queueId), max)) {
                    missingFrom = Math.max(lastPhysicalOffset, stop.logMinOffset());
                }
                boolean changed = hadMore || missingFrom != COMPLETE || stop.mayHaveLost();
                return found(topic, queueId, min, max, changed, known);
            }
        }
        return withoutEntries(topic, queueId, segments);
    }

    /** Handles a queue without trusted entries: all are replayed from the log. */
    private Loaded withoutEntries(String topic, int queueId, List<Path> segments)
            throws IOException {
        boolean begins = segments.isEmpty() || StoreLayout.firstOffset(segments.get(0)) == 0;
        int kept = begins && !segments.isEmpty() ? 1 : 0;
        removeFrom(segments, kept); // the kept file was truncated if it may be stale
        boolean changed = segments.size() > kept || kept > 0 && stop.mayHaveLost();
        long dirtyFrom = changed ? stop.forcedBelow() : QueueRegistry.Queue.ON_DISK;
        long missing = begins && !isDamaged ? COMPLETE : knownQueues.rebuildFrom(topic, queueId);
        return new Loaded(topic, queueId, 0, 0, 0, 0, Math.min(dirtyFrom, missing), missing);
    }

    /** Whether the last entry differs from the registered one and the log does not confirm it. */
    private boolean isOfAnotherQueue(String topic, int queueId, long max) {
        return knownQueues.knowsLengths()
                && !knownQueues.vouchesFor(knownQueues.of(topic, queueId), max, lastPhysicalOffset)
                && !logView.confirms(topic, queueId, max - 1, lastPhysicalOffset, lastRecordBytes);
    }

    /**
     * The first entry whose message the log still has; {@link #UNKNOWN} if entries before it may be
     * missing.
     */
    private long findMin(
            String topic,
            int queueId,
            List<Path> segments,
            long max,
            List<QueueRegistry.Queue> known)
            throws IOException {
        Optional<QueueRegistry.Queue> before =
                known.stream()
                        .filter(
                                q ->
                                        knownQueues.knowsLengths()
                                                && q.queueId() == queueId
                                                && q.hasFiles())
                        .findFirst();
        boolean isBeforeKept =
                before.isPresent()
                        && before.get().minOffset() < max
                        && before.get().firstPhysicalOffset() >= stop.logMinOffset();
        if (isBeforeKept) {
            long min = before.get().minOffset();
            return min < firstEntry(segments.get(0)) ? UNKNOWN : min;
        }
        long min = minOffset(segments, max);
        if (min == max) {
            return lastPhysicalOffset >= stop.logMinOffset() ? UNKNOWN : min;
        }
        Path path = segmentOf(min, segments);
        long first = firstEntry(path);
        try (StoreFile file = files.open(path)) {
            long physicalOffset = pointsTo(file, (min - first) * ConsumeQueueEntry.BYTES);
            int recordBytes = entry.getInt(ConsumeQueueEntry.RECORD_BYTES);
            if (physicalOffset == INVALID) {
                return min; // damaged: restored on read
            }
            if (before.isPresent()
                    && before.get().minOffset() >= first
                    && pointsTo(file, (before.get().minOffset() - first) * ConsumeQueueEntry.BYTES)
                            == before.get().firstPhysicalOffset()) {
                return min; // the file is unchanged
            }
            boolean isRight =
                    before.isEmpty()
                            || logView.confirms(topic, queueId, min, physicalOffset, recordBytes);
            // Queues rarely begin at the start of a file: the file before may be missing.
            return isRight && (min > first || min == 0 || isFirst(topic, queueId, physicalOffset))
                    ? min
                    : UNKNOWN;
        }
    }

    private Path segmentOf(long queueOffset, List<Path> segments) {
        Path found = segments.get(0);
        for (Path path : segments) {
            found = firstEntry(path) <= queueOffset ? path : found;
        }
        return found;
    }

    /** Whether the log has no message of a queue before a physical offset. */
    private boolean isFirst(String topic, int queueId, long physicalOffset) {
        LogReplay replay = logView.replay();
        for (long at = stop.logMinOffset(); at < physicalOffset; at = replay.next()) {
            if (replay.read(at, physicalOffset)
                    && RecordPlaces.first(replay.record(), topic, queueId) != RecordPlaces.NONE) {
                return false;
            }
        }
        return true;
    }

    private Loaded broken(String topic, int queueId, Path directory, List<Path> segments) {
        log.warn("queue files are inconsistent, rebuilding them from the log dir={}", directory);
        broken.addAll(segments);
        long from = knownQueues.rebuildFrom(topic, queueId);
        return new Loaded(topic, queueId, 0, 0, 0, 0, from, from);
    }

    /**
     * Determines which entries must be flushed, because we changed them or the last stop did not
     * flush them.
     */
    private Loaded found(
            String topic,
            int queueId,
            long min,
            long max,
            boolean changed,
            List<QueueRegistry.Queue> known) {
        long forced = max;
        long dirtyFrom = QueueRegistry.Queue.ON_DISK;
        if (changed) {
            forced = max - 1;
            dirtyFrom = stop.forcedBelow();
        }
        if (stop.forcedBelow() < stop.writtenBelow()) {
            forced = 0;
            dirtyFrom = stop.forcedBelow();
            for (QueueRegistry.Queue queue : known) {
                if (queue.queueId() == queueId && !changed && queue.maxOffset() == max) {
                    forced = queue.forcedOffset();
                    dirtyFrom = queue.dirtyFrom();
                }
            }
        }
        dirtyFrom = Math.min(dirtyFrom, missingFrom); // replayed entries are not flushed yet
        return new Loaded(
                topic, queueId, min, max, lastPhysicalOffset, forced, dirtyFrom, missingFrom);
    }

    /**
     * Whether the files have full length, are contiguous and in log order. The last one may be
     * short after a crash.
     */
    private boolean areConsistent(List<Path> segments) throws IOException {
        long pointsBehind = 0;
        for (int i = 0; i < segments.size(); i++) {
            Path path = segments.get(i);
            long first = StoreLayout.firstOffset(path);
            boolean follows =
                    i == 0 || StoreLayout.firstOffset(segments.get(i - 1)) + fileBytes == first;
            if (!follows || first % fileBytes != 0) {
                return false;
            }
            if (i < segments.size() - 1) { // the last one is checked separately
                try (StoreFile file = files.open(path)) {
                    long begin = file.length() == fileBytes ? pointsTo(file, 0) : INVALID;
                    long last = pointsTo(file, fileBytes - ConsumeQueueEntry.BYTES);
                    if (begin < pointsBehind || last < begin) {
                        return false;
                    }
                    pointsBehind = last;
                }
            }
        }
        return true;
    }

    /** The physical offset in an entry, or {@link #INVALID}. */
    private long pointsTo(StoreFile file, long position) throws IOException {
        entry.clear();
        boolean isComplete = file.read(entry, position) == ConsumeQueueEntry.BYTES;
        return isComplete && entry.getInt(ConsumeQueueEntry.RECORD_BYTES) > 0
                ? entry.getLong(ConsumeQueueEntry.PHYSICAL_OFFSET)
                : INVALID;
    }

    /** Number of trusted entries in a file. Truncates later ones if they may be stale. */
    private int trustedEntries(String topic, int queueId, Path path) throws IOException {
        QueueRegistry.Queue known = knownQueues.of(topic, queueId);
        try (StoreFile file = files.open(path)) {
            long length = file.length();
            if (length > fileBytes) {
                return TOO_LONG;
            }
            segment.lookAt(file, fileBytes / ConsumeQueueEntry.BYTES);
            int knownEnd = knownEnd(known, firstEntry(path), length);
            if (knownEnd > 0 && stop.mayHaveLost() && hasLostTag(file, knownEnd - 1)) {
                knownEnd = 0;
            }
            int end = knownEnd > 0 ? knownEnd : segment.trustedEntries();
            if (knownEnd == 0
                    && end < fileBytes / ConsumeQueueEntry.BYTES
                    && segment.hasTrustedBehind(end)) {
                end = lastConfirmed(topic, queueId, firstEntry(path), end);
                isDamaged = true;
                log.warn(
                        "queue entry is damaged, rebuilding it from the log file={} entry={}",
                        path,
                        end);
            }
            boolean isUnexpected =
                    knownQueues.isCurrent()
                            || knownQueues.knowsLastEntry(known)
                            || (knownQueues.knowsLengths()
                                    && (long) end * ConsumeQueueEntry.BYTES > length);
            if (knownEnd == 0 && isUnexpected && end > 0) {
                end--; // the last one may be partly damaged too
            }
            if (knownQueues.expectsEntryAt(known, firstEntry(path) + end)
                    && end < fileBytes / ConsumeQueueEntry.BYTES
                    && segment.physicalOffset(end) >= stop.writtenBelow()
                    && segment.physicalOffset(end) <= known.lastPhysicalOffset()) {
                firstNewer = firstEntry(path) + end;
            }
            boolean hasMarksOnly = end > 0 && segment.isFront(end - 1);
            if (hasMarksOnly) {
                end = 0; // their first message is gone, an earlier one may exist
                file.setLength(0);
            }
            missingFrom = isDamaged && end > 0 ? segment.physicalOffset(end - 1) : COMPLETE;
            if (stop.mayHaveLost()) {
                if (end > 0 && isTorn(topic, queueId, firstEntry(path), end - 1)) {
                    end--;
                }
                noteLast(end);
                keptOfLast = segment.firstKept(end);
                file.setLength((long) end * ConsumeQueueEntry.BYTES);
                file.setLength(fileBytes);
            } else {
                noteLast(end);
                keptOfLast = segment.firstKept(end);
                if (end == 0 && !segment.isBlankOrNewer(0)) {
                    file.setLength(0); // not the content of a queue
                }
                if (file.length() != fileBytes) {
                    file.setLength(fileBytes);
                }
            }
            return end;
        }
    }

    /**
     * End of the queue in a file according to the registry, if the last entry still matches; else
     * 0.
     */
    private int knownEnd(QueueRegistry.Queue known, long first, long fileLength)
            throws IOException {
        long end = (known.hasFiles() ? known.maxOffset() : known.nextOffset()) - first;
        boolean isExact = knownQueues.knowsLastEntry(known) || first + end == known.nextOffset();
        return isExact
                        && end > 0
                        && end * ConsumeQueueEntry.BYTES <= fileLength
                        && segment.isTrusted((int) end - 1)
                        && knownQueues.vouchesFor(
                                known, first + end, segment.physicalOffset(end - 1))
                ? (int) end
                : 0;
    }

    private void noteLast(int end) throws IOException {
        lastPhysicalOffset = end == 0 ? 0 : segment.physicalOffset(end - 1);
        lastRecordBytes = end == 0 ? 0 : segment.recordBytes(end - 1);
    }

    /** Number of entries up to the last one that the log confirms. */
    private int lastConfirmed(String topic, int queueId, long first, int count) throws IOException {
        int end = count;
        while (end > 0
                && !logView.confirms(
                        topic,
                        queueId,
                        first + end - 1,
                        segment.physicalOffset(end - 1),
                        segment.recordBytes(end - 1))) {
            end--;
        }
        return end;
    }

    /**
     * Whether the last entry is torn: if it spans two sectors and only the second was written, it
     * may look like one with a smaller physical offset, which the log does not confirm.
     */
    private boolean isTorn(String topic, int queueId, long first, int index) throws IOException {
        int recordBytes = segment.recordBytes(index);
        long physicalOffset = segment.physicalOffset(index);
        if (!isInTwoSectors(index) || recordBytes == ConsumeQueueEntry.NO_MESSAGE) {
            return false;
        }
        return physicalOffset < stop.logMinOffset()
                ? !knownQueues.vouchesFor(
                        knownQueues.of(topic, queueId), first + index + 1, physicalOffset)
                : !logView.confirms(topic, queueId, first + index, physicalOffset, recordBytes);
    }

    /** Whether only the first of an entry's two sectors was written. It then points to its record all the same. */
    private boolean hasLostTag(StoreFile file, int index) throws IOException {
        if (!isInTwoSectors(index) || segment.recordBytes(index) == ConsumeQueueEntry.NO_MESSAGE) {
            return false;
        }
        long physicalOffset = pointsTo(file, (long) index * ConsumeQueueEntry.BYTES);
        long tagsCode = entry.getLong(ConsumeQueueEntry.TAGS_CODE);
        LogReplay replay = logView.replay();
        return (int) tagsCode == 0
                && physicalOffset >= stop.logMinOffset()
                && replay.read(physicalOffset, Long.MAX_VALUE)
                && RecordPlaces.tagsCode(replay.record()) != tagsCode;
    }

    private static boolean isInTwoSectors(int index) {
        return index * ConsumeQueueEntry.BYTES / SECTOR_BYTES
                != ((index + 1) * ConsumeQueueEntry.BYTES - 1) / SECTOR_BYTES;
    }

    /** Finds the first kept entry; the last segment has already been checked. */
    private long minOffset(List<Path> segments, long max) throws IOException {
        int fullCount = fileBytes / ConsumeQueueEntry.BYTES;
        for (Path path : segments.subList(0, segments.size() - 1)) {
            try (StoreFile file = files.open(path)) {
                segment.lookAt(file, fullCount);
                int kept = segment.firstKept(fullCount);
                if (kept < fullCount) {
                    return firstEntry(path) + kept;
                }
            }
        }
        return Math.min(max, firstEntry(segments.get(segments.size() - 1)) + keptOfLast);
    }

    private void removeFrom(List<Path> segments, int index) throws IOException {
        for (int i = segments.size() - 1; i >= index; i--) {
            files.delete(segments.get(i));
        }
    }

    private long firstEntry(Path path) {
        return StoreLayout.firstOffset(path) / ConsumeQueueEntry.BYTES;
    }
}
