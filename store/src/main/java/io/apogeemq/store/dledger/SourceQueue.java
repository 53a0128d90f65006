package io.apogeemq.store.dledger;

import io.apogeemq.common.io.BinarySearch;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A queue in RocketMQ's files. It tells what the log can't: the next offset of a queue
 * whose messages have expired, and which records belong to a deleted topic.
 *
 * @param minOffset queue offset of the first message that the log still has
 * @param maxOffset queue offset behind the last message
 * @param firstPhysicalOffset of the message at minOffset; undefined if the queue is empty
 * @param lastPhysicalOffset of the last message, even if it has expired
 * @param entries from minOffset on; they can be read once
 */
public record SourceQueue(
        String topic,
        int queueId,
        long minOffset,
        long maxOffset,
        long firstPhysicalOffset,
        long lastPhysicalOffset,
        Entries entries) {

    /** The queue of a packed topic has the format of {@code BatchUnit}. */
    private static final int BATCH_UNIT_BYTES = 46;

    private static final int BATCH_BASE = 28;
    private static final int BATCH_MESSAGES = 36;

    /** A queue without files. */
    public static SourceQueue absent(String topic, int queueId) {
        return new SourceQueue(topic, queueId, 0, 0, 0, 0, new Entries(null, 0, 0));
    }

    /** Whether the log has none of its messages. */
    public boolean isEmpty() {
        return minOffset == maxOffset;
    }

    /** All queues that ever had a message. Reads a few entries of each. */
    public static List<SourceQueue> all(StoreFiles files, StoreLayout layout, long logStart)
            throws IOException {
        List<SourceQueue> all = new ArrayList<>();
        addAll(files, layout.consumeQueueDir(), ConsumeQueueEntry.BYTES, logStart, all);
        addAll(files, layout.batchConsumeQueueDir(), BATCH_UNIT_BYTES, logStart, all);
        return all;
    }

    private static void addAll(
            StoreFiles files, Path root, int unitBytes, long logStart, List<SourceQueue> all)
            throws IOException {
        for (Path topic : files.listDirectories(root)) {
            for (Path queue : files.listDirectories(topic)) {
                String id = queue.getFileName().toString();
                if (!id.matches("\\d{1,5}")) {
                    continue;
                }
                Units units = new Units(files, queue, unitBytes);
                long end = units.firstWith(Unit::isUnused, units.end);
                if (end == units.begin) {
                    continue;
                }
                Unit last = units.read(end - 1);
                long kept = units.firstWith(it -> it.isMessageFrom(logStart), end);
                Unit first = kept < end ? units.read(kept) : last;
                all.add(
                        new SourceQueue(
                                topic.getFileName().toString(),
                                Integer.parseInt(id),
                                kept < end ? first.queueOffset : last.nextOffset,
                                last.nextOffset,
                                first.physicalOffset,
                                last.physicalOffset,
                                new Entries(units, kept, end)));
            }
        }
    }

    /** A cursor over the entries of a queue. Memory: one block, until all are read. */
    public static final class Entries {
        private static final int BLOCK_UNITS = 128;

        private final Units units; // null: the queue has no files
        private final long end;
        private long number;
        private ByteBuffer block = ByteBuffer.allocate(0);
        private Unit current; // null: not read yet

        private Entries(Units units, long first, long end) {
            this.units = units;
            this.number = first;
            this.end = end;
        }

        /** Whether an entry stands for a packed batch. */
        public boolean arePacked() {
            return units != null && units.unitBytes == BATCH_UNIT_BYTES;
        }

        public boolean isAtEnd() {
            return number == end;
        }

        public long physicalOffset() throws IOException {
            return current().physicalOffset;
        }

        public long queueOffset() throws IOException {
            return current().queueOffset;
        }

        public void advance() throws IOException {
            current();
            current = null;
            if (++number == end) {
                block = ByteBuffer.allocate(0);
            }
        }

        private Unit current() throws IOException {
            if (current == null) {
                if (block.remaining() < units.unitBytes) {
                    block = units.block(number, (int) Math.min(BLOCK_UNITS, end - number));
                }
                current = units.take(block, number);
            }
            return current;
        }
    }

    private record Unit(long physicalOffset, int recordBytes, long queueOffset, long nextOffset) {
        boolean isUnused() {
            return recordBytes <= 0;
        }

        boolean isMessageFrom(long logStart) {
            return recordBytes != ConsumeQueueEntry.NO_MESSAGE && physicalOffset >= logStart;
        }
    }

    /** The files of one queue as an array. */
    private static final class Units {
        private final StoreFiles files;
        private final List<Path> paths = new ArrayList<>();
        private final int unitBytes;
        private final long begin;
        private final long end;

        Units(StoreFiles files, Path directory, int unitBytes) throws IOException {
            this.files = files;
            this.unitBytes = unitBytes;
            paths.addAll(files.listFiles(directory));
            paths.removeIf(path -> !StoreLayout.isSegmentName(path.getFileName().toString()));
            if (paths.isEmpty()) {
                begin = 0;
                end = 0;
            } else {
                Path last = paths.get(paths.size() - 1);
                begin = StoreLayout.firstOffset(paths.get(0)) / unitBytes;
                end = (StoreLayout.firstOffset(last) + files.length(last)) / unitBytes;
            }
        }

        /** Binary search: the condition must hold for all units behind the first. */
        long firstWith(Predicate<Unit> condition, long below) throws IOException {
            return BinarySearch.first(begin, below, it -> condition.test(read(it)));
        }

        Unit read(long number) throws IOException {
            return take(block(number, 1), number);
        }

        /** At least one unit, and no more than its file has. */
        ByteBuffer block(long number, int count) throws IOException {
            long position = number * unitBytes;
            int i = paths.size() - 1;
            while (i > 0 && StoreLayout.firstOffset(paths.get(i)) > position) {
                i--;
            }
            ByteBuffer block = ByteBuffer.allocate(count * unitBytes);
            try (StoreFile file = files.openToRead(paths.get(i))) {
                file.read(block, Math.max(0, position - StoreLayout.firstOffset(paths.get(i))));
            }
            return block.limit(Math.max(unitBytes, block.position())).rewind();
        }

        Unit take(ByteBuffer block, long number) {
            ByteBuffer unit = block.slice();
            block.position(block.position() + unitBytes);
            boolean isBatch = unitBytes == BATCH_UNIT_BYTES;
            long queueOffset = isBatch ? unit.getLong(BATCH_BASE) : number;
            return new Unit(
                    unit.getLong(ConsumeQueueEntry.PHYSICAL_OFFSET),
                    unit.getInt(ConsumeQueueEntry.RECORD_BYTES),
                    queueOffset,
                    queueOffset + (isBatch ? unit.getShort(BATCH_MESSAGES) : 1));
        }
    }
}
