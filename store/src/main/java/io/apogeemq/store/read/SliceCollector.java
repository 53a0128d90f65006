package io.apogeemq.store.read;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordCrc;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.read.QueueRead.Later;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies records and collects them into slices: contiguous records of one file share a slice and a lease.
 *
 * <p>Threads: confined to one read.
 */
final class SliceCollector {

    static final long ANY_OFFSET = -1;

    /** One gathering write takes 1,024 parts. A response with more would be copied. */
    private static final int MAX_SLICES = 1000;

    /** A few small records of a packed topic may unpack to gigabytes, which a filter then refuses. */
    private static final int MAX_EXAMINED_BYTES = 4 << 20;

    private final CommitLog commitLog;
    private final RecordChecks checks;
    private final RecordPages pages;
    private final boolean mayBlock;
    private final PropertyFilter filter;
    private final List<MappedSlice> slices = new ArrayList<>(2);
    private boolean runIsOpen; // then its file is leased
    private MappedFile file;
    private long runStart;
    private long runEnd;
    private int messages;
    private int bytes;
    private long examinedBytes;
    private List<byte[]> unpacked; // null unless such records wait to be joined to a slice
    private long firstUnpacked; // physical offset
    private final RecordProbe probe;
    private long batchNext; // physical offset of the next record in the batch of the last one
    private long batchEnd;
    private boolean needsDisk;
    private final long repairsAtStart;
    private long awaitedOffset = DamageReports.NONE;
    private boolean isLost;
    private long lostRecord; // physical offset

    SliceCollector(
            CommitLog commitLog,
            RecordChecks checks,
            RecordPages pages,
            boolean mayBlock,
            PropertyFilter filter) {
        this.commitLog = commitLog;
        this.checks = checks;
        this.pages = pages;
        this.mayBlock = mayBlock;
        this.probe = checks == null ? null : checks.probe();
        this.filter = filter;
        this.repairsAtStart = commitLog == null ? 0 : commitLog.damage().repairs();
    }

    /** For records that are not in the log: it takes only copies. */
    static SliceCollector ofCopies(PropertyFilter filter) {
        return new SliceCollector(null, null, null, true, filter);
    }

    int messages() {
        return messages;
    }

    int slices() {
        return slices.size() + (runIsOpen ? 1 : 0) + (unpacked == null ? 0 : 1);
    }

    /** Ends a read that has got from one queue offset to another. */
    QueueRead outcome(long from, long next, long min, long max) {
        if (needsDisk) {
            discard();
            return Later.ON_DISK;
        }
        if (messages > 0) {
            return new ReadResult.Found(finish(), next, min, max, messages, bytes);
        }
        if (next == from) {
            return awaitedOffset < 0 ? Later.RESTORING : Later.afterRepairOf(awaitedOffset);
        }
        return isLost
                ? new QueueRead.Lost(next, min, max, lostRecord)
                : new QueueRead.Filtered(next, min, max);
    }

    /** See {@link RecordPages#expect}. */
    void expect(int records, long end) {
        pages.expect(records, end);
    }

    /** Called when the read needs the disk. True if it may not block: another thread then repeats all of it. */
    boolean leavesToAnotherThread() {
        needsDisk = !mayBlock;
        return needsDisk;
    }

    boolean isLost() {
        return isLost;
    }

    /** Returns where a read ends that meets lost messages: behind them if it began there, else before them. */
    long endAtLoss(ReadRequest request, long from, long to, long physicalOffset) {
        isLost = from == request.queueOffset();
        lostRecord = physicalOffset;
        return isLost ? to : from;
    }

    /** Reports the record of an entry that does not match it; true if this read has to stop there. */
    boolean awaitsRepair(long physicalOffset) {
        boolean waits = checks.awaitsRepair(physicalOffset, repairsAtStart);
        awaitedOffset = waits ? physicalOffset : awaitedOffset;
        return waits;
    }

    /** The same for an entry without a message, which points to the next record: the dispatch may have skipped one. */
    boolean awaitsRepairBelow(long physicalOffset) {
        long pending = commitLog.damage().firstPending();
        boolean waits = pending != DamageReports.NONE && pending < physicalOffset;
        awaitedOffset = waits ? pending : awaitedOffset;
        return waits;
    }

    /** The first message fits whatever its size. */
    boolean hasRoom(int length, ReadRequest request) {
        return messages == 0 || (long) bytes + length <= request.maxBytes();
    }

    /** Counts work on the records of a packed topic, whether or not they are added. */
    void examined(int itsBytes) {
        examinedBytes += itsBytes;
    }

    boolean isFull(ReadRequest request) {
        return messages >= request.maxMessages()
                || slices() >= MAX_SLICES
                || examinedBytes >= MAX_EXAMINED_BYTES;
    }

    boolean wants(byte[] properties, int length) {
        return filter.accepts(properties, length);
    }

    /** The verified record of an entry, of any queue offset; null if there is none. See {@link #take}. */
    ByteBuffer lookAt(ConsumeQueue queue, long physicalOffset, int length) {
        return reaches(physicalOffset, length)
                        && isRecord(queue, ANY_OFFSET, physicalOffset, length)
                ? file.buffer().slice((int) (physicalOffset - file.firstOffset()), length)
                : null;
    }

    /** Adds the record that was just looked at. */
    void take(int length, int itsMessages) {
        joinUnpacked();
        runEnd += length;
        messages += itsMessages;
        bytes += length;
    }

    void addCopy(MappedSlice record, int itsMessages) {
        take(record.length(), itsMessages);
        slices.add(record);
    }

    /** Adds the record that was built for a message of a packed batch. */
    void addUnpacked(byte[] record, long physicalOffset) {
        endRun();
        if (unpacked == null) {
            unpacked = new ArrayList<>();
            firstUnpacked = physicalOffset;
        }
        unpacked.add(record);
        messages++;
        bytes += record.length;
    }

    private void joinUnpacked() {
        if (unpacked != null) {
            ByteBuffer all =
                    ByteBuffer.allocate(unpacked.stream().mapToInt(record -> record.length).sum());
            unpacked.forEach(all::put);
            slices.add(MappedSlice.inMemory(all.array(), firstUnpacked));
            unpacked = null;
        }
    }

    /**
     * Adds the record of a queue entry, unless the filter refuses it; false if the entry does not
     * match the log, or this thread may not fetch the record.
     *
     * @param queue null if the record may belong to any
     */
    boolean add(ConsumeQueue queue, long queueOffset, long physicalOffset, int length) {
        if (!reaches(physicalOffset, length)
                || !isRecord(queue, queueOffset, physicalOffset, length)) {
            return false;
        }
        if (filter != PropertyFilter.ALL
                && !wants(probe.scanner().propertiesArray(), probe.scanner().propertiesBytes())) {
            return true;
        }
        take(length, 1);
        return true;
    }

    /** Makes the record the next one of the run; false if the log has no such place. */
    private boolean reaches(long physicalOffset, int length) {
        if (runIsOpen && physicalOffset == runEnd && physicalOffset + length <= file.endOffset()) {
            return true;
        }
        endRun();
        return startRun(physicalOffset, length);
    }

    private boolean startRun(long physicalOffset, int length) {
        Optional<MappedFile> found = commitLog.files().find(physicalOffset);
        if (found.isEmpty()) {
            return false;
        }
        MappedFile candidate = found.get();
        if (physicalOffset + length > candidate.endOffset()
                || physicalOffset + length > commitLog.writtenOffset()
                || !candidate.tryLease()) {
            return false;
        }
        runIsOpen = true;
        file = candidate;
        runStart = physicalOffset;
        runEnd = physicalOffset;
        return true;
    }

    /** Whether the record matches its entry and its checksum. Hot: allocates nothing. */
    private boolean isRecord(
            ConsumeQueue queue, long queueOffset, long physicalOffset, int length) {
        if (length < RecordLayout.MIN_RECORD_BYTES) {
            return false;
        }
        boolean isInMemory = pages.areInMemory(file, physicalOffset, physicalOffset + length);
        if (!isInMemory && !(mayBlock && pages.fetchHead(probe, file, physicalOffset, length))) {
            return false;
        }
        ByteBuffer map = file.buffer();
        int position = (int) (physicalOffset - file.firstOffset());
        long sizeAndMagic = map.getLong(position + RecordLayout.TOTAL_SIZE);
        int magic = (int) sizeAndMagic;
        return sizeAndMagic >>> Integer.SIZE == length
                && RecordLayout.isMessage(magic)
                && map.getLong(position + RecordLayout.PHYSICAL_OFFSET) == physicalOffset
                && (queueOffset == ANY_OFFSET
                        || isSingleAt(map, position, queueOffset, physicalOffset))
                && (isInMemory || probe.canRead(file, position, length))
                && isIntact(queue, map, position, physicalOffset, length);
    }

    /** Leaves the record in the scanner if there is a filter. */
    private boolean isIntact(
            ConsumeQueue queue, ByteBuffer map, int position, long physicalOffset, int length) {
        // A batch belongs to one queue, so only its first record has to be parsed.
        if (physicalOffset == batchNext
                && physicalOffset < batchEnd
                && filter == PropertyFilter.ALL
                && RecordCrc.isRight(map, position, position + length)) {
            batchNext += length;
            return true;
        }
        RecordScanner scanner = probe.scanner();
        if (scanner.inspect(map, position, position + length, physicalOffset, true)
                        != RecordCheck.VALID
                || (queue != null && !queue.mayHold(scanner))) {
            return false;
        }
        batchNext = physicalOffset + length;
        batchEnd = batchNext + scanner.batchBytesBehind();
        return true;
    }

    private boolean isSingleAt(
            ByteBuffer map, int position, long queueOffset, long physicalOffset) {
        return !SysFlag.isInnerBatch(map.getInt(position + RecordLayout.SYS_FLAG))
                && (map.getLong(position + RecordLayout.QUEUE_OFFSET) == queueOffset
                        || !checks.isNumberedByUs(physicalOffset));
    }

    private void endRun() {
        if (!runIsOpen) {
            return;
        }
        if (runEnd > runStart) {
            slices.add(
                    file.leasedSlice(
                            (int) (runStart - file.firstOffset()), (int) (runEnd - runStart)));
        } else {
            file.release();
        }
        runIsOpen = false;
    }

    List<MappedSlice> finish() {
        endRun();
        joinUnpacked();
        return slices;
    }

    /** Releases all slices. */
    void discard() {
        endRun();
        slices.forEach(MappedSlice::close);
    }
}
