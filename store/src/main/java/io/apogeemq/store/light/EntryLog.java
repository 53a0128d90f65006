package io.apogeemq.store.light;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of all light queues, in the order of their records. Each file is named by the position of
 * its first byte. The newest entries are also in memory.
 *
 * <p>Threads: the dispatch thread appends. The checkpoint thread flushes and deletes; both may write the
 * same bytes. Any thread reads, without a lock.
 */
final class EntryLog {

    private static final Logger log = LoggerFactory.getLogger(EntryLog.class);
    private static final int MAX_TAIL_BYTES = 256 << 10;

    /** Everything before its start is in files. It lies within one file, and its bytes never change. */
    private record Tail(long start, ByteBuffer bytes) {}

    private final StoreFiles files;
    private final Path directory;
    private final long fileBytes;
    private final ConcurrentSkipListMap<Long, StoreFile> segments = new ConcurrentSkipListMap<>();

    private volatile Tail tail = new Tail(0, ByteBuffer.allocate(0)); // written by: dispatch
    private volatile long end; // written by: dispatch
    private volatile long start; // written by: checkpoint
    private long flushed; // confined to the checkpoint thread
    private long namedBelow; // the same: names of files that start below are on disk
    private boolean hasFlushFailed; // the same

    /** @param fileBytes a new file is begun when the newest one has about this size */
    EntryLog(StoreFiles files, Path directory, long fileBytes) {
        this.files = files;
        this.directory = directory;
        this.fileBytes = fileBytes;
    }

    /** Opens the files of a range, and durably removes everything else. */
    void open(long from, long to) throws IOException {
        close();
        for (long first : EntryWalk.starts(files, directory)) {
            if (first >= from && first < to) {
                segments.put(first, files.open(path(first)));
            } else {
                files.delete(path(first));
            }
        }
        files.forceDirectory(directory);
        if (!segments.isEmpty()) {
            segments.lastEntry().getValue().setLength(to - segments.lastKey());
        }
        tail = new Tail(to, ByteBuffer.allocate(0));
        start = from;
        end = to;
        flushed = to;
        namedBelow = to;
    }

    long start() {
        return start;
    }

    /** Position of the next entry. */
    long end() {
        return end;
    }

    /** Appends an entry whose position is {@link #end}, or throws and appends nothing. */
    void append(StoredEntry stored) throws IOException {
        if (tail.bytes().remaining() < StoredEntry.MAX_BYTES) {
            write(tail, tail.start(), end);
            if (segments.isEmpty() || end - segments.lastKey() >= fileBytes) {
                segments.put(end, files.create(path(end)));
            }
            int bytes = (int) Math.min(MAX_TAIL_BYTES, fileBytes) + StoredEntry.MAX_BYTES;
            tail = new Tail(end, ByteBuffer.allocate(bytes));
        }
        stored.write(tail.bytes());
        end = tail.start() + tail.bytes().position();
    }

    private void write(Tail source, long from, long to) throws IOException {
        if (from < to) {
            Map.Entry<Long, StoreFile> segment = segments.floorEntry(from);
            segment.getValue().write(view(source, from, to), from - segment.getKey());
        }
    }

    private static ByteBuffer view(Tail source, long from, long to) {
        ByteBuffer bytes = source.bytes();
        int at = bytes.arrayOffset() + (int) (from - source.start());
        return ByteBuffer.wrap(bytes.array(), at, (int) (to - from));
    }

    boolean isInMemory(long position) {
        return position >= tail.start();
    }

    /** The entry at a position; null if there is none any more. At most one system call. */
    LightEntry readOrNull(long position) throws IOException {
        if (position < start) {
            return null;
        }
        long limit = end;
        Tail newest = tail;
        if (position >= newest.start()) {
            return StoredEntry.read(view(newest, position, limit)).entry();
        }
        try {
            Map.Entry<Long, StoreFile> segment = segments.floorEntry(position);
            ByteBuffer bytes = ByteBuffer.allocate(StoredEntry.MAX_BYTES);
            if (segment != null) {
                segment.getValue().read(bytes, position - segment.getKey());
            }
            LightEntry entry = StoredEntry.read(bytes.flip()).entry();
            if (entry.position != position) {
                throw new IOException("an entry belongs to another position");
            }
            return entry;
        } catch (IOException e) {
            if (position < start) {
                return null; // deleted meanwhile
            }
            throw e;
        }
    }

    /** Flushes all entries, and returns their end. */
    long flush() throws IOException {
        if (hasFlushFailed) { // the kernel may have dropped the pages, and would report success now
            throw new IOException("an earlier flush of '" + directory + "' has failed");
        }
        long to = end;
        if (to == flushed) {
            return to;
        }
        Tail newest = tail;
        write(newest, Math.max(flushed, newest.start()), to);
        hasFlushFailed = true;
        for (StoreFile file : segments.subMap(segments.floorKey(flushed), to).values()) {
            file.force();
        }
        if (segments.lowerKey(to) >= namedBelow) {
            files.forceDirectory(directory);
        }
        hasFlushFailed = false;
        namedBelow = to;
        flushed = to;
        return to;
    }

    /** Start of the oldest file that may have an entry of a record from a physical offset on. */
    long firstNeeded(long physicalOffset) throws IOException {
        long needed = start;
        for (long first : segments.subMap(start, false, flushed, false).keySet()) {
            if (readOrNull(first).physicalOffset >= physicalOffset) {
                break;
            }
            needed = first;
        }
        return needed;
    }

    /** Deletes the files before the start of a file. */
    void deleteBelow(long position) throws IOException {
        start = position;
        for (long first : segments.headMap(position).keySet()) {
            files.delete(path(first));
            segments.remove(first).close();
        }
    }

    private Path path(long first) {
        return directory.resolve(StoreLayout.segmentName(first));
    }

    /** Writes nothing. */
    void close() {
        for (StoreFile file : segments.values()) {
            try {
                file.close();
            } catch (IOException e) {
                log.warn("a file of light queues can't be closed directory={}", directory, e);
            }
        }
        segments.clear();
    }
}
