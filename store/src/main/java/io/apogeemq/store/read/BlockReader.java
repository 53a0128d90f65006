package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes messages out of a block in memory, as {@link MessageReader} takes them out of the log. A block has
 * verified records of one queue, with consecutive offsets. What is returned is a copy, so it keeps no block alive.
 *
 * <p>Threads: any.
 */
public final class BlockReader {
    private static final int SCAN_LIMIT = 800;
    private static final int MAX_SLICES = 1000;
    private static final int MAX_UNPACKED_BYTES = 4 << 20;
    private static final long MAX_FILTER_NANOS = 10_000_000;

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
        private final PropertyFilter properties;
        private final long deadlineNanos;
        private final List<MappedSlice> slices = new ArrayList<>();
        private long next;
        private int messages;
        private int bytes;
        private int passed;
        private long unpackedBytes;
        private boolean isFull;
        private boolean isLost;

        private Read(ReadRequest request) {
            this.request = request;
            this.filter = request.filter();
            this.properties = filter.propertyFilter();
            this.deadlineNanos = clock.nanoTime() + MAX_FILTER_NANOS;
            this.next = request.queueOffset();
        }

        /** Goes on in a block that ends behind the offset reached so far. Returns whether it wants more. */
        public boolean take(ByteBuffer block) {
            for (int at = positionOf(block, next);
                    at < block.limit() && hasRoom();
                    at += block.getInt(at)) {
                take(block, at);
            }
            return hasRoom();
        }

        private void take(ByteBuffer block, int at) {
            long first = block.getLong(at + RecordLayout.QUEUE_OFFSET);
            if (first > next) { // those between were lost before they were archived
                endAtLoss(first);
                return;
            }
            if (filter == EntryFilter.ALL
                    && !SysFlag.isInnerBatch(block.getInt(at + RecordLayout.SYS_FLAG))) {
                add(copyOf(block, at), 1, first + 1);
                return;
            }
            RecordScanner record = parse(block, at);
            long end = first + record.messages();
            if (record.isInnerBatch() && request.takesBatches() && !filter.readsProperties()) {
                add(copyOf(block, at), (int) (end - next), end);
                return;
            }
            OpenBatch batch = batchOrNull(block, at, record);
            if (batch != null) {
                unpack(batch);
            } else if (next > first) { // a batch that can't be opened is one message
                endAtLoss(end);
            } else if (filter.accepts(record.tagHash())
                    && properties.accepts(record.propertiesArray(), record.propertiesBytes())) {
                add(copyOf(block, at), 1, first + 1);
            } else {
                pass(end);
            }
        }

        private void endAtLoss(long behind) {
            isLost = next == request.queueOffset();
            next = isLost ? behind : next;
            isFull = true;
        }

        private void unpack(OpenBatch batch) {
            for (int i = (int) (next - batch.queueOffset()); i < batch.count() && hasRoom(); i++) {
                byte[] stored = filter.accepts(batch.tagHash(i)) ? batch.properties(i) : null;
                if (stored != null && properties.accepts(stored, stored.length)) {
                    add(single(batch, i, stored), 1, next + 1);
                } else {
                    pass(next + 1);
                }
            }
            unpackedBytes += batch.memoryBytes();
        }

        private void add(MappedSlice slice, int count, long end) {
            isFull = messages > 0 && (long) bytes + slice.length() > request.maxBytes();
            if (!isFull) {
                slices.add(slice);
                messages += count;
                bytes += slice.length();
                pass(end);
            }
        }

        private void pass(long end) {
            next = end;
            passed++;
            isFull = filter.readsProperties() && clock.nanoTime() - deadlineNanos > 0;
        }

        private boolean hasRoom() {
            return !isFull
                    && messages < request.maxMessages()
                    && slices.size() < MAX_SLICES
                    && passed < Math.max(SCAN_LIMIT, request.maxMessages())
                    && unpackedBytes < MAX_UNPACKED_BYTES;
        }

        public QueueRead result(long minOffset, long maxOffset) {
            if (isLost) {
                return new QueueRead.Lost(next, minOffset, maxOffset);
            }
            return messages == 0
                    ? new QueueRead.Filtered(next, minOffset, maxOffset)
                    : new ReadResult.Found(slices, next, minOffset, maxOffset, messages, bytes);
        }
    }
}
