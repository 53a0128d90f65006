package io.apogeemq.store.read;

import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.packed.OpenBatch;
import io.apogeemq.store.packed.OpenBatches;
import io.apogeemq.store.queue.ConsumeQueue;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Reads the records of packed topics, which may each hold many messages. A reader that does not unpack
 * gets single messages, from its offset on and as its filter wants them.
 *
 * <p>Threads: any.
 */
final class PackedRecords {
    /** The entry does not match the log. */
    static final long MISMATCH = -1;

    /** A filter of properties looks at this many messages before its read may end. */
    private static final int FILTERED_AT_ONCE = 64;

    /** Finding a record takes about as long as unpacking this much. */
    private static final int BYTES_PER_LOOK = 4096;

    /** The wanted messages of a record, the offset of the first, where to go on, and how much was read. */
    record Counted(int matches, long first, long next, int bytes) {}

    private final CommitLog commitLog;
    private final RecordChecks checks;
    private final OpenBatches batches = new OpenBatches();

    PackedRecords(CommitLog commitLog, RecordChecks checks) {
        this.commitLog = commitLog;
        this.checks = checks;
    }

    /**
     * Adds the messages of an entry's record, as far as the request has room for them.
     *
     * @return the offset behind those that were passed, or {@link #MISMATCH}
     */
    long add(
            ConsumeQueue queue,
            long queueOffset,
            long physicalOffset,
            int length,
            ReadRequest request,
            SliceCollector slices) {
        slices.examined(BYTES_PER_LOOK);
        boolean takesWhole = request.takesBatches() && !request.filter().readsProperties();
        Optional<OpenBatch> open = takesWhole ? Optional.empty() : batches.find(physicalOffset);
        if (open.isPresent() && open.get().holds(queue, queueOffset)) {
            slices.examined(queueOffset == open.get().queueOffset() ? open.get().memoryBytes() : 0);
            return unpack(open.get(), queueOffset, request, slices);
        }
        if (takesWhole && !slices.hasRoom(length, request)) {
            return queueOffset;
        }
        ByteBuffer record = slices.lookAt(queue, physicalOffset, length);
        RecordScanner scanner = checks.scanner();
        if (record == null || !holds(record, physicalOffset, scanner, queue, queueOffset)) {
            return MISMATCH;
        }
        long end = scanner.queueOffset() + scanner.messages();
        if (takesWhole && scanner.isInnerBatch()) {
            slices.take(length, (int) (end - queueOffset));
            return end;
        }
        open = batches.open(record, scanner);
        if (open.isPresent()) {
            slices.examined(open.get().memoryBytes());
            return unpack(open.get(), queueOffset, request, slices);
        }
        if (queueOffset > scanner.queueOffset()) { // a batch that can't be opened is one message
            return slices.endAtLoss(request, queueOffset, end, DamageReports.NONE);
        }
        if (request.filter().accepts(scanner.tagHash())
                && slices.wants(scanner.propertiesArray(), scanner.propertiesBytes())) {
            if (!slices.hasRoom(length, request)) {
                return queueOffset;
            }
            slices.take(length, 1);
            return queueOffset + 1;
        }
        return end;
    }

    private static boolean holds(
            ByteBuffer record,
            long physicalOffset,
            RecordScanner scanner,
            ConsumeQueue queue,
            long queueOffset) {
        return scanner.inspect(record, 0, record.capacity(), physicalOffset, false)
                        == RecordCheck.VALID
                && scanner.queueId() == queue.queueId()
                && scanner.hasTopic(queue.topic())
                && queueOffset >= scanner.queueOffset()
                && queueOffset < scanner.queueOffset() + scanner.messages();
    }

    static long unpack(
            OpenBatch batch, long queueOffset, ReadRequest request, SliceCollector slices) {
        EntryFilter filter = request.filter();
        int index = (int) (queueOffset - batch.queueOffset());
        int end =
                filter.readsProperties()
                        ? Math.min(batch.count(), index + FILTERED_AT_ONCE)
                        : batch.count();
        for (; index < end && slices.messages() < request.maxMessages(); index++) {
            if (filter != EntryFilter.ALL && !filter.accepts(batch.tagHash(index))) {
                continue;
            }
            byte[] properties = batch.properties(index);
            if (slices.wants(properties, properties.length)) {
                byte[] record = batch.record(index, properties);
                if (!slices.hasRoom(record.length, request)) {
                    break;
                }
                slices.addUnpacked(record, batch.physicalOffset() + index);
            }
        }
        return batch.queueOffset() + index;
    }

    /** Counts the messages of a verified record, within a range of offsets, whose tag is wanted. */
    Counted count(MappedSlice record, long from, long to, EntryFilter filter) {
        OpenBatch batch = open(record).orElse(null);
        RecordScanner scanner = checks.scanner();
        long base = scanner.queueOffset();
        long end = Math.min(to, base + scanner.messages());
        long first = Long.MAX_VALUE;
        int matches = 0;
        for (long at = Math.max(from, base); at < end; at++) {
            if (filter.accepts(
                    batch == null ? scanner.tagHash() : batch.tagHash((int) (at - base)))) {
                first = Math.min(first, at);
                matches++;
            }
        }
        return new Counted(
                matches,
                first,
                Math.max(end, from + 1),
                batch == null ? record.length() : batch.memoryBytes());
    }

    /** The batch in a verified record; empty if it holds none. Leaves the record in the scanner. */
    private Optional<OpenBatch> open(MappedSlice record) {
        RecordScanner scanner = checks.scanner();
        scanner.inspect(record.buffer(), 0, record.length(), record.physicalOffset(), false);
        return batches.open(record.buffer(), scanner);
    }

    /** A message of the batch in a record, which is closed; else the record itself as message 0. */
    Optional<MappedSlice> message(MappedSlice record, long index) {
        boolean isBatch = SysFlag.isInnerBatch(record.buffer().getInt(RecordLayout.SYS_FLAG));
        Optional<OpenBatch> open = isBatch ? open(record) : Optional.empty();
        if (open.isEmpty() && index == 0) {
            return Optional.of(record);
        }
        record.close();
        return open.filter(batch -> index < batch.count())
                .map(
                        batch ->
                                MappedSlice.inMemory(
                                        batch.record((int) index, batch.properties((int) index)),
                                        batch.physicalOffset() + index));
    }

    /**
     * The message with an offset at which no record begins: it belongs to the batch that begins at most
     * one byte earlier for each of its messages.
     *
     * @param queued finds a record unless it only looks like one, as a body may
     */
    Optional<MappedSlice> within(long physicalOffset, LongFunction<Optional<MappedSlice>> queued) {
        MappedFile file = commitLog.files().find(physicalOffset).orElse(null);
        if (file == null || physicalOffset >= commitLog.writtenOffset() || !file.tryLease()) {
            return Optional.empty();
        }
        try {
            int position = (int) (physicalOffset - file.firstOffset());
            int last = Math.min(position - 1, file.fileBytes() - RecordLayout.MIN_RECORD_BYTES);
            int first = Math.max(0, position - PackedBatch.MAX_MESSAGES);
            if (last < first
                    || !checks.probe()
                            .canRead(file, first, last - first + RecordLayout.MIN_RECORD_BYTES)) {
                return Optional.empty();
            }
            ByteBuffer map = file.buffer();
            for (int at = last; at >= first; at--) {
                long start = file.firstOffset() + at;
                if (map.getLong(at + RecordLayout.PHYSICAL_OFFSET) == start
                        && RecordLayout.isMessage(map.getInt(at + RecordLayout.MAGIC))) {
                    Optional<MappedSlice> record = queued.apply(start);
                    if (record.isPresent()) {
                        return message(record.get(), physicalOffset - start);
                    }
                }
            }
            return Optional.empty();
        } finally {
            file.release();
        }
    }
}
