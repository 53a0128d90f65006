package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.packed.OpenBatch;
import io.apogeemq.store.packed.OpenBatches;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Takes messages out of a block in memory, as {@link MessageReader} takes them out of the log. A block has
 * verified records of one queue, with consecutive offsets. What is returned is a copy, so it keeps no block alive.
 *
 * <p>Threads: any.
 */
public final class BlockReader {
    private final Clock clock;
    private final OpenBatches batches = new OpenBatches();
    private final ThreadLocal<RecordScanner> scanners = ThreadLocal.withInitial(RecordScanner::new);

    public BlockReader(Clock clock) {
        this.clock = clock;
    }

    /** Begins a read, which may go over several blocks. */
    public Read begin(ReadRequest request) {
        return new Read(request);
    }

    /** Position of the record that has a queue offset. */
    public static int positionOf(ByteBuffer block, long queueOffset) {
        int at = 0;
        for (int next = block.getInt(0);
                next < block.limit()
                        && block.getLong(next + RecordLayout.QUEUE_OFFSET) <= queueOffset;
                next += block.getInt(next)) {
            at = next;
        }
        return at;
    }

    /** Parses the record at a position; the result is valid until this thread's next call. */
    public RecordScanner parse(ByteBuffer block, int position) {
        RecordScanner scanner = scanners.get();
        long physicalOffset = block.getLong(position + RecordLayout.PHYSICAL_OFFSET);
        if (scanner.inspect(block, position, block.limit(), physicalOffset, false)
                != RecordScanner.RecordCheck.VALID) {
            throw new IllegalStateException("a verified block has no record at " + position);
        }
        return scanner;
    }

    public static MappedSlice copyOf(ByteBuffer block, int position) {
        byte[] record = new byte[block.getInt(position)];
        block.get(position, record);
        return MappedSlice.inMemory(record, block.getLong(position + RecordLayout.PHYSICAL_OFFSET));
    }

    /** The message with a physical offset, which in a packed batch is that of the record plus its index. */
    public Optional<MappedSlice> message(ByteBuffer block, long physicalOffset) {
        for (int at = 0; at < block.limit(); at += block.getInt(at)) {
            long index = physicalOffset - block.getLong(at + RecordLayout.PHYSICAL_OFFSET);
            if (index >= 0 && index < block.getInt(at)) {
                OpenBatch batch = batchOrNull(block, at, parse(block, at));
                if (batch == null) {
                    return index == 0 ? Optional.of(copyOf(block, at)) : Optional.empty();
                }
                return index < batch.count()
                        ? Optional.of(single(batch, (int) index, batch.properties((int) index)))
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private OpenBatch batchOrNull(ByteBuffer block, int position, RecordScanner record) {
        if (!record.isInnerBatch()) {
            return null;
        }
        ByteBuffer bytes = block.slice(position, record.recordBytes());
        OpenBatch batch = batches.open(bytes, record).orElse(null);
        // An adopted archive has the physical offsets of another log, so they are not unique.
        return batch == null || batch.isOf(record) ? batch : new OpenBatch(bytes, record);
    }

    private static MappedSlice single(OpenBatch batch, int index, byte[] properties) {
        return MappedSlice.inMemory(
                batch.record(index, properties), batch.physicalOffset() + index);
    }

    /** One read; confined to its thread. */
    public final class Read {
        private final ReadRequest request;
        private final EntryFilter filter;
        private final SliceCollector slices;
        private final long deadlineNanos = clock.nanoTime() + MessageReader.MAX_FILTER_NANOS;
        private long next;

        private Read(ReadRequest request) {
            this.request = request;
            this.filter = request.filter();
            this.slices = SliceCollector.ofCopies(filter.propertyFilter());
            this.next = request.queueOffset();
        }

        /** Goes on in a block that ends behind the offset reached so far. Returns whether it wants more. */
        public boolean take(ByteBuffer block) {
            for (int at = positionOf(block, next); at < block.limit(); at += block.getInt(at)) {
                if (!take(block, at) || isOver()) {
                    return false;
                }
            }
            return true;
        }

        /** Returns whether it got behind the record, and may go on. */
        private boolean take(ByteBuffer block, int at) {
            long first = block.getLong(at + RecordLayout.QUEUE_OFFSET);
            if (first > next) { // those between were lost before they were archived
                return endAtLoss(first);
            }
            if (filter == EntryFilter.ALL
                    && !SysFlag.isInnerBatch(block.getInt(at + RecordLayout.SYS_FLAG))) {
                return add(block, at, 1);
            }
            RecordScanner record = parse(block, at);
            long end = first + record.messages();
            if (record.isInnerBatch() && request.takesBatches() && !filter.readsProperties()) {
                return add(block, at, (int) (end - next));
            }
            OpenBatch batch = batchOrNull(block, at, record);
            if (batch != null) {
                slices.examined(batch.memoryBytes());
                long before;
                do {
                    before = next;
                    next = PackedRecords.unpack(batch, next, request, slices);
                } while (next > before && next < end && !isOver());
                return next == end;
            }
            if (next > first) { // a batch that can't be opened is one message
                return endAtLoss(end);
            }
            if (filter.accepts(record.tagHash())
                    && slices.wants(record.propertiesArray(), record.propertiesBytes())) {
                return add(block, at, 1);
            }
            next = end;
            return true;
        }

        private boolean endAtLoss(long behind) {
            next = slices.endAtLoss(request, next, behind, DamageReports.NONE);
            return false;
        }

        private boolean add(ByteBuffer block, int at, int messages) {
            boolean fits = slices.hasRoom(block.getInt(at), request);
            if (fits) {
                slices.addCopy(copyOf(block, at), messages);
                next += messages;
            }
            return fits;
        }

        private boolean isOver() {
            return slices.isFull(request)
                    || next - request.queueOffset()
                            >= Math.max(MessageReader.SCAN_LIMIT, request.maxMessages())
                    || (filter.readsProperties() && clock.nanoTime() - deadlineNanos > 0);
        }

        public QueueRead result(long minOffset, long maxOffset) {
            return slices.outcome(request.queueOffset(), next, minOffset, maxOffset);
        }
    }
}
