package io.apogeemq.store.verify;

import io.apogeemq.common.io.BinarySearch;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A queue of a closed store, read from its files; keeps nothing open or in memory.
 *
 * <p>Threads: confined to one.
 */
final class RestingQueue implements QueueView {

    private final StoreFiles files;
    private final ReadMeter meter;
    private final String topic;
    private final int queueId;
    private final Path directory;
    private final int fileBytes;
    private final long minOffset;
    private final long maxOffset;
    private final String problem;
    private final boolean isReadable;

    /** Reads a queue's directory and finds its end. */
    RestingQueue(
            StoreFiles files,
            ReadMeter meter,
            String topic,
            int queueId,
            Path directory,
            int fileBytes)
            throws IOException {
        this.files = files;
        this.meter = meter;
        this.topic = topic;
        this.queueId = queueId;
        this.directory = directory;
        this.fileBytes = fileBytes;
        List<Path> segments =
                files.listFiles(directory).stream()
                        .filter(p -> StoreLayout.isSegmentName(p.getFileName().toString()))
                        .toList();
        long max = 0;
        String found = "";
        boolean canRead = true;
        try {
            for (int i = 0; i < segments.size() && found.isEmpty(); i++) {
                found = problemOf(segments, i);
            }
            for (int i = segments.size() - 1; i >= 0 && max == 0; i--) {
                int entries = end(segments.get(i));
                max = entries == 0 && i > 0 ? 0 : firstEntry(segments.get(i)) + entries;
            }
        } catch (IOException e) {
            found = "read error: " + e.getMessage();
            canRead = false;
        }
        this.minOffset = segments.isEmpty() || !canRead ? 0 : firstEntry(segments.get(0));
        this.maxOffset = max;
        this.problem = found;
        this.isReadable = canRead;
    }

    private static long firstEntry(Path segment) {
        return StoreLayout.firstOffset(segment) / ConsumeQueueEntry.BYTES;
    }

    private String problemOf(List<Path> segments, int i) throws IOException {
        Path path = segments.get(i);
        long first = StoreLayout.firstOffset(path);
        if (first % fileBytes != 0) {
            return "file '"
                    + path.getFileName()
                    + "' does not begin at a multiple of the file size '"
                    + fileBytes
                    + "'";
        }
        if (i > 0 && StoreLayout.firstOffset(segments.get(i - 1)) + fileBytes != first) {
            return "there is a gap in front of file '" + path.getFileName() + "'";
        }
        try (StoreFile file = files.open(path)) {
            return file.length() == fileBytes
                    ? ""
                    : "file '"
                            + path.getFileName()
                            + "' has "
                            + file.length()
                            + " bytes where the others have "
                            + fileBytes;
        }
    }

    /** Number of consecutive entries in a file. */
    private int end(Path path) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(ConsumeQueueEntry.BYTES);
        try (StoreFile file = files.open(path)) {
            return (int)
                    BinarySearch.first(
                            0,
                            fileBytes / ConsumeQueueEntry.BYTES,
                            it -> !hasEntry(file, it, entry));
        }
    }

    private boolean hasEntry(StoreFile file, long number, ByteBuffer entry) throws IOException {
        int got = file.read(entry.clear(), number * ConsumeQueueEntry.BYTES);
        meter.read(got);
        return got == ConsumeQueueEntry.BYTES
                && entry.getInt(ConsumeQueueEntry.RECORD_BYTES) > 0
                && entry.getLong(ConsumeQueueEntry.PHYSICAL_OFFSET) >= 0;
    }

    @Override
    public String problem() {
        return problem;
    }

    @Override
    public boolean isReadable() {
        return isReadable;
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public int queueId() {
        return queueId;
    }

    @Override
    public long minOffset() {
        return minOffset;
    }

    @Override
    public long maxOffset() {
        return maxOffset;
    }

    @Override
    public Path fileOf(long queueOffset) {
        long first = queueOffset * ConsumeQueueEntry.BYTES / fileBytes * fileBytes;
        return directory.resolve(StoreLayout.segmentName(first));
    }

    @Override
    public long positionOf(long queueOffset) {
        return queueOffset * ConsumeQueueEntry.BYTES % fileBytes;
    }

    @Override
    public void read(long from, EntryWindow target) throws IOException {
        target.begin(from);
        long position = positionOf(from);
        long most = Math.min(target.capacity(), maxOffset - from);
        int wanted =
                (int) Math.min(most, (fileBytes - position) / ConsumeQueueEntry.BYTES)
                        * ConsumeQueueEntry.BYTES;
        if (wanted <= 0) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(wanted);
        try (StoreFile file = files.open(fileOf(from))) {
            file.read(bytes, position); // missing bytes stay zero
        } catch (NoSuchFileException missing) {
            // counts as zeros too; the missing file is reported elsewhere
        }
        meter.read(wanted);
        for (int at = 0; at < wanted; at += ConsumeQueueEntry.BYTES) {
            target.add(
                    bytes.getLong(at + ConsumeQueueEntry.PHYSICAL_OFFSET),
                    bytes.getInt(at + ConsumeQueueEntry.RECORD_BYTES),
                    bytes.getLong(at + ConsumeQueueEntry.TAGS_CODE));
        }
    }
}
