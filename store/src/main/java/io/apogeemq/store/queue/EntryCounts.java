package io.apogeemq.store.queue;

import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts by topic what the queues know of a part of the log, without reading that part.
 *
 * <p>Threads: each instance is confined to one, which may wait for the disk.
 */
public final class EntryCounts {
    private static final int ENTRIES_PER_READ = 1024;

    private final long from;
    private final long to;
    private final Map<String, Long> entries = new HashMap<>();
    private final Map<String, Long> gaps = new HashMap<>();
    private long endOffset;

    private EntryCounts(long from, long to) {
        this.from = from;
        this.to = to;
    }

    /** Asks the queues of an open store. Searches each queue that has an entry from there on. */
    public static EntryCounts of(ConsumeQueueTable table, long from, long to) throws IOException {
        var counts = new EntryCounts(from, to);
        List<ConsumeQueue> queues = new ArrayList<>();
        table.forEach(queues::add);
        EntryBuffer entry = new EntryBuffer(1);
        for (ConsumeQueue queue : queues) {
            if (queue.lastPhysicalOffset() >= from) {
                counts.add(queue, entry);
            }
        }
        return counts;
    }

    private void add(ConsumeQueue queue, EntryBuffer entry) throws IOException {
        long max = queue.maxOffset();
        long first = queue.firstKept(from, queue.minOffset(), max);
        long end = queue.firstKept(to, first, max);
        if (first < end) {
            entries.merge(queue.topic(), end - first, Long::sum);
        }
        long blanks = queue.blanksOfGapAt(end, entry);
        if (blanks > 0) {
            gaps.merge(queue.topic(), blanks, Long::sum);
        }
    }

    /** Reads the queue files of a closed store, which may still point to records that are gone. */
    public static EntryCounts inFiles(StoreFiles files, StoreLayout layout, long from, long to)
            throws IOException {
        var counts = new EntryCounts(from, to);
        counts.addTopics(files, layout.consumeQueueDir(), ConsumeQueueEntry.BYTES);
        counts.addTopics(files, layout.batchConsumeQueueDir(), BatchUnit.BYTES);
        return counts;
    }

    private void addTopics(StoreFiles files, Path root, int entryBytes) throws IOException {
        for (Path topic : files.listDirectories(root)) {
            for (Path queue : files.listDirectories(topic)) {
                for (LogFile segment : LogFile.of(files, queue)) {
                    try (StoreFile file = files.openToRead(segment.path())) {
                        addFile(topic.getFileName().toString(), file, entryBytes);
                    }
                }
            }
        }
    }

    private void addFile(String topic, StoreFile file, int entryBytes) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(entryBytes * ENTRIES_PER_READ);
        for (long position = 0; position < file.length(); position += read.capacity()) {
            int bytes = file.read(read.clear(), position);
            for (int at = 0; at + entryBytes <= bytes; at += entryBytes) {
                long offset = read.getLong(at + ConsumeQueueEntry.PHYSICAL_OFFSET);
                int length = read.getInt(at + ConsumeQueueEntry.RECORD_BYTES);
                if (length <= 0 || offset >= to) {
                    return;
                }
                if (offset >= from && length != ConsumeQueueEntry.NO_MESSAGE) {
                    long messages =
                            entryBytes == BatchUnit.BYTES ? BatchUnit.read(read, at).messages() : 1;
                    entries.merge(topic, messages, Long::sum);
                    endOffset = Math.max(endOffset, offset + length);
                }
            }
        }
    }

    /** The messages whose entries point into the part. */
    public Map<String, Long> entries() {
        return Map.copyOf(entries);
    }

    /** The offsets that the queues skip there, because the dispatch found no record. */
    public Map<String, Long> gaps() {
        return Map.copyOf(gaps);
    }

    /** The end of the last record that {@link #inFiles} has counted; 0 if there is none. */
    public long endOffset() {
        return endOffset;
    }
}
