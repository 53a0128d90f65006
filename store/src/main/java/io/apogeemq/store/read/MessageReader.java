package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryBuffer;
import io.apogeemq.store.time.TimeSteps;
import io.apogeemq.store.time.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Reads messages by queue and by physical offset: looks up the queue entries, applies the filter,
 * and returns leased slices of the log.
 *
 * <p>Entries are checked against their records; those that don't match are restored,
 * and a read ends at a damaged record. The checksum of every record is verified.
 *
 * <p>Threads: any. Only reads of old records take a lock, in {@link ReadAhead}.
 */
public final class MessageReader {

    /** A read scans at most this many entries, or as many as requested if that is more. */
    static final int SCAN_LIMIT = 800;

    /**
     * A read looks at properties for about this long. It bounds what an expensive filter, or a slow
     * disk, costs the other clients of the thread.
     */
    static final long MAX_FILTER_NANOS = 10_000_000;

    private static final int MAX_COUNTED_BYTES = 16 << 20;

    /** No store time: earlier than any. */
    public static final long NO_TIME = Long.MIN_VALUE;

    private static final long ABSENT = Long.MIN_VALUE;

    private final CommitLog commitLog;
    private final ConsumeQueueTable queues;
    private final Visibility visibility;
    private final ThreadLocal<EntryWindows> windows = ThreadLocal.withInitial(EntryWindows::new);
    private final ThreadLocal<EntryBuffer> singleEntries =
            ThreadLocal.withInitial(() -> new EntryBuffer(1));
    private final ThreadLocal<EntryBuffer> countedEntries =
            ThreadLocal.withInitial(() -> new EntryBuffer(SCAN_LIMIT));
    private final ColdRead coldRead;
    private final TimeSteps steps;
    private final Clock clock;
    private final LoadedEntries loadedEntries;
    private final RecordChecks checks;
    private final ReadAhead readAhead;
    private final EntryTags tags;
    private final PackedRecords packed;
    private final LongAdder badEntries = new LongAdder();

    /**
     * @param checksumsFrom records from this physical offset on end with a checksum of the whole
     *     record
     */
    public MessageReader(
            CommitLog commitLog,
            ConsumeQueueTable queues,
            Visibility visibility,
            ColdRead coldRead,
            TimeSteps steps,
            LongSupplier checksumsFrom,
            Clock clock) {
        this.commitLog = commitLog;
        this.queues = queues;
        this.visibility = visibility;
        this.coldRead = coldRead;
        this.steps = steps;
        this.clock = clock;
        this.checks = new RecordChecks(commitLog, coldRead, checksumsFrom);
        this.readAhead = new ReadAhead(commitLog, coldRead);
        this.loadedEntries = new LoadedEntries(clock);
        this.tags = new EntryTags(commitLog, checks);
        this.packed = new PackedRecords(commitLog, checks);
    }

    /** Reads also the messages that have expired, as far as the log has them. */
    public QueueRead readWithExpired(ReadRequest request) {
        QueueRead read =
                queues.find(request.topic(), request.queueId())
                        .map(queue -> read(queue, queue.minOffset(), request, true))
                        .orElseGet(ReadResult.NoSuchQueue::new);
        reportIfLost(request, read);
        return read;
    }

    /** Counts and logs a damaged record that a reader goes past. */
    public void reportIfLost(ReadRequest request, QueueRead read) {
        if (read instanceof QueueRead.Lost lost && lost.physicalOffset() >= 0) {
            checks.report(request, lost.physicalOffset());
        }
    }

    /** Hot: allocates the result and one slice per contiguous run; no copy of any record. */
    QueueRead read(ConsumeQueue queue, long min, ReadRequest request, boolean mayBlock) {
        long max = queue.maxOffset();
        long from = request.queueOffset();
        if (from == max) {
            return new ReadResult.NothingYet(min, max);
        }
        if (from < min || from > max) {
            return new ReadResult.OutOfRange(min, max);
        }
        if (!queue.isInMemory(from)) {
            if (mayBlock) {
                loadedEntries.loadIfWanted(queue, request);
            } else if (!loadedEntries.areCachedElseWanted(queue, request)) {
                return QueueRead.Later.ON_DISK;
            }
        }
        SliceCollector slices = collector(request, mayBlock);
        boolean done = false;
        try {
            long next = collect(queue, request, max, slices);
            done = true;
            return next == from && from < queue.minOffset() // deleted meanwhile
                    ? new ReadResult.OutOfRange(queue.minOffset(), max)
                    : slices.outcome(from, next, min, max);
        } catch (IOException e) {
            if (from < queue.minOffset()) {
                return new ReadResult.OutOfRange(queue.minOffset(), max); // deleted meanwhile
            }
            throw new UncheckedIOException(
                    "queue '"
                            + request.queueId()
                            + "' of topic '"
                            + request.topic()
                            + "' can't be read",
                    e);
        } catch (InternalError e) { // thrown when a mapped page can't be read
            throw new UncheckedIOException(
                    "the log can't be read", new IOException(e.getMessage(), e));
        } finally {
            if (!done) {
                slices.discard();
            }
        }
    }

    /** See {@link ReadAhead#load}. Returns the same offset if its file is gone. */
    public long loadBlock(long physicalOffset) {
        MappedFile file = leasedOrNull(physicalOffset);
        if (file == null) {
            return physicalOffset;
        }
        try {
            return readAhead.load(file, physicalOffset);
        } finally {
            file.release();
        }
    }

    /** Brings a slice of the log into the page cache. Hot: no system call if it is recent. */
    public void load(MappedSlice slice) {
        MappedFile file =
                isRecent(slice.physicalOffset()) ? null : leasedOrNull(slice.physicalOffset());
        if (file != null) {
            try {
                readAhead.load(file, slice.physicalOffset(), slice.length());
            } finally {
                file.release();
            }
        }
    }

    private MappedFile leasedOrNull(long physicalOffset) {
        MappedFile file = commitLog.files().find(physicalOffset).orElse(null);
        return file != null && file.tryLease() ? file : null;
    }

    SliceCollector collector(ReadRequest request, boolean mayBlock) {
        return new SliceCollector(
                commitLog,
                checks,
                new RecordPages(coldRead, readAhead),
                mayBlock,
                request.filter().propertyFilter());
    }

    boolean hasLeftTheLog(long physicalOffset) {
        return physicalOffset < commitLog.minOffset();
    }

    /** Returns the offset of the next read. */
    private long collect(ConsumeQueue queue, ReadRequest request, long max, SliceCollector slices)
            throws IOException {
        EntryWindow window = windows.get().of(queue);
        EntryBuffer entries = window.entries();
        EntryFilter filter = request.filter();
        long at = request.queueOffset();
        long end = Math.min(max, at + Math.max(SCAN_LIMIT, request.maxMessages()));
        boolean readsProperties = filter.readsProperties();
        long deadline = readsProperties ? clock.nanoTime() + MAX_FILTER_NANOS : 0;

        long compared = -1; // the last entry that did not match its record
        while (at < end) {
            int wanted = (int) Math.min(end - at, request.maxMessages());
            int from = window.seek(queue, at, wanted);
            int to = Math.min(entries.count(), from + wanted);
            if (from == to) {
                return at;
            }
            slices.expect(to - from, entries.physicalOffset(to - 1) + entries.recordBytes(to - 1));
            int passed = to - from;
            for (int i = from; i < from + passed; i++) {
                if (entries.tagsCode(i) == ConsumeQueueEntry.TAGS_IN_RECORD
                        && entries.hasMessage(i)) {
                    long offset = at + i - from;
                    long physicalOffset = entries.physicalOffset(i);
                    long next = addPacked(queue, offset, i, window, request, slices);
                    if (next == PackedRecords.MISMATCH) {
                        return slices.endAtLoss(request, offset, offset + 1, physicalOffset);
                    }
                    if (next == offset
                            || slices.isLost()
                            || (readsProperties && clock.nanoTime() - deadline > 0)) {
                        return Math.min(next, max);
                    }
                    passed = (int) (Math.min(next, max) - at);
                    break;
                }
                if (!entries.hasMessage(i)) {
                    if (slices.awaitsRepairBelow(entries.physicalOffset(i))) {
                        return at + i - from;
                    }
                    if (compared != at + i - from && commitLog.damage().repairs() > 0) {
                        compared = at + i - from;
                        window.forget();
                        passed = i - from; // a repair may have restored the entry
                    } else {
                        long offset = at + i - from;
                        long behind = Math.min(max, offset + blanks(entries, i));
                        return slices.endAtLoss(request, offset, behind, DamageReports.NONE);
                    }
                } else if (ConsumeQueueEntry.isExtensionAddress(entries.tagsCode(i))
                        && mayWaitForDisk(entries.physicalOffset(i))
                        && slices.leavesToAnotherThread()) {
                    return at + i - from; // its tag is in the record
                } else if (filter.accepts(tags.of(entries, i))) {
                    int length = entries.recordBytes(i);
                    if (!slices.hasRoom(length, request) || slices.isFull(request)) {
                        return at + i - from;
                    }
                    long offset = at + i - from;
                    long physicalOffset = entries.physicalOffset(i);
                    if (slices.add(queue, offset, physicalOffset, length)) {
                        if (readsProperties && clock.nanoTime() - deadline > 0) {
                            return offset + 1;
                        }
                    } else if (slices.leavesToAnotherThread()) {
                        return offset;
                    } else if (offset < queue.minOffset()) {
                        return offset; // deleted meanwhile
                    } else if (compared == offset) {
                        return slices.awaitsRepair(physicalOffset)
                                ? offset
                                : slices.endAtLoss(request, offset, offset + 1, physicalOffset);
                    } else {
                        compared = offset;
                        badEntries.increment();
                        if (!queue.compareWithLog(offset)) {
                            return offset;
                        }
                        window.forget();
                        passed = i - from; // retry with the restored entry
                    }
                } else if (compared != at + i - from
                        && !tags.isVerified(queue.topic(), entries, i)) {
                    long offset = at + i - from;
                    if (slices.isFull(request)
                            || (mayWaitForDisk(entries.physicalOffset(i))
                                    && slices.leavesToAnotherThread())) {
                        return offset;
                    }
                    slices.examined(entries.recordBytes(i));
                    if (!tags.verify(queue.topic(), entries, i)) {
                        if (slices.leavesToAnotherThread() || !queue.compareWithLog(offset)) {
                            return offset;
                        }
                        compared = offset;
                        window.forget();
                        passed = i - from; // the filter may want the restored entry
                    }
                }
            }
            at += passed;
            if (slices.messages() >= request.maxMessages()) {
                return at;
            }
        }
        return at;
    }

    /** How many entries without a message stand for the same gap in the log. */
    private static int blanks(EntryBuffer entries, int first) {
        int end = first + 1;
        while (end < entries.count()
                && !entries.hasMessage(end)
                && entries.physicalOffset(end) == entries.physicalOffset(first)) {
            end++;
        }
        return end - first;
    }

    /** As {@link PackedRecords#add}, but restores a wrong entry. Returns the same offset if the read has to end. */
    private long addPacked(
            ConsumeQueue queue,
            long offset,
            int index,
            EntryWindow window,
            ReadRequest request,
            SliceCollector slices)
            throws IOException {
        if (slices.isFull(request)) {
            return offset;
        }
        EntryBuffer entries = window.entries();
        long physicalOffset = entries.physicalOffset(index);
        long next =
                packed.add(
                        queue, offset, physicalOffset, entries.recordBytes(index), request, slices);
        if (next != PackedRecords.MISMATCH) {
            return next;
        }
        if (slices.leavesToAnotherThread()) {
            return offset;
        }
        if (offset < queue.minOffset()) {
            return offset; // deleted meanwhile
        }
        if (slices.awaitsRepair(physicalOffset)) {
            return offset; // first, since restoring the units would drop that of a damaged record
        }
        if (offset > request.queueOffset()) {
            return offset; // for the same reason: the next read has to name the record
        }
        badEntries.increment();
        window.forget();
        if (!queue.compareWithLog(offset)) {
            return offset;
        }
        queue.readOne(offset, entries);
        if (entries.count() > 0 && entries.hasMessage(0)) {
            next =
                    packed.add(
                            queue,
                            offset,
                            entries.physicalOffset(0),
                            entries.recordBytes(0),
                            request,
                            slices);
        }

        return next;
    }

    /**
     * Counts the messages from one offset to another whose tag a filter accepts. Reads the queue and
     * not the log, but may block on the disk. The tags of a packed topic are in the log: beyond 16 MiB
     * of it, all messages count.
     */
    TagMatches count(ConsumeQueue queue, long from, long to, EntryFilter filter) {
        long at = Math.max(from, queue.firstReadable());
        long end = Math.min(to, queue.maxOffset());
        EntryBuffer entries = countedEntries.get();
        long messages = 0;
        long first = to;
        long unpackedBytes = 0;
        try {
            while (at < end) {
                queue.read(at, (int) Math.min(end - at, entries.capacity()), entries);
                int passed = entries.count();
                for (int i = 0; i < passed; i++) {
                    if (entries.tagsCode(i) == ConsumeQueueEntry.TAGS_IN_RECORD
                            && entries.hasMessage(i)) {
                        if (filter == EntryFilter.ALL || unpackedBytes > MAX_COUNTED_BYTES) {
                            return new TagMatches(messages + end - at - i, Math.min(first, at + i));
                        }
                        PackedRecords.Counted counted =
                                countPacked(entries.physicalOffset(i), at + i, end, filter);
                        messages += counted.matches();
                        first = Math.min(first, counted.first());
                        unpackedBytes += counted.bytes();
                        passed = (int) (counted.next() - at);
                        break;
                    }
                    if (entries.hasMessage(i) && filter.accepts(tags.of(entries, i))) {
                        first = Math.min(first, at + i);
                        messages++;
                    }
                }
                if (entries.count() == 0) { // can't be read now, so the rest may all be wanted
                    return new TagMatches(messages + end - at, Math.min(first, at));
                }
                at += passed;
            }
        } catch (IOException e) {
            if (at < queue.minOffset()) { // deleted meanwhile
                return count(queue, queue.minOffset(), to, filter);
            }
            throw new UncheckedIOException("queue of topic '" + queue.topic() + "'", e);
        }
        return new TagMatches(messages, first);
    }

    private PackedRecords.Counted countPacked(
            long physicalOffset, long from, long to, EntryFilter filter) {
        try (MappedSlice record = record(physicalOffset).orElse(null)) {
            return record == null
                    ? new PackedRecords.Counted(0, Long.MAX_VALUE, from + 1, 1 << 20)
                    : packed.count(record, from, to, filter);
        }
    }

    boolean isRecent(long physicalOffset) {
        return physicalOffset >= coldRead.recentFrom();
    }

    /** Whether an offset is further from the end of the log than the page cache is likely to hold. */
    public boolean isCold(long physicalOffset) {
        return coldRead.isCold(physicalOffset);
    }

    /** Whether {@link #record} may wait for the disk. */
    public boolean mayWaitForDisk(long physicalOffset) {
        MappedFile file = leasedOrNull(physicalOffset);
        if (file == null) {
            return false;
        }
        try {
            return !coldRead.isInMemory(file, physicalOffset);
        } finally {
            file.release();
        }
    }

    /** The record at an offset, with its checksum verified; empty if there is none. */
    public Optional<MappedSlice> record(long physicalOffset) {
        long confirmed = visibility.confirmedOffset();
        Optional<MappedFile> found = commitLog.files().find(physicalOffset);
        if (found.isEmpty() || physicalOffset >= confirmed) {
            return Optional.empty();
        }
        MappedFile file = found.get();
        if (!file.tryLease()) {
            return Optional.empty();
        }
        RecordProbe probe = checks.probe();
        if (checks.isValid(file, physicalOffset, confirmed)) {
            int position = (int) (physicalOffset - file.firstOffset());
            return Optional.of(file.leasedSlice(position, probe.scanner().recordBytes()));
        }
        // Clients may name any offset, so only what begins like a record is reported.
        boolean isDamaged =
                commitLog.damage().isRepairable()
                        && probe.storeTimestamp(file, physicalOffset, ABSENT) != ABSENT;
        file.release();
        if (isDamaged) {
            commitLog.damage().report(physicalOffset);
        }
        return Optional.empty();
    }

    /** Reports a record that is known to exist and could not be read; true if it is worth reading again soon. */
    public boolean awaitsRepair(long physicalOffset) {
        return checks.awaitsRepair(physicalOffset, DamageReports.NONE);
    }

    /**
     * The record at an offset, unless it is only a part of another one, or no queue has it.
     *
     * @param dispatched where a record begins; those before it are in their queues
     */
    public Optional<MappedSlice> message(long physicalOffset, long dispatched) {
        Optional<MappedSlice> found = record(physicalOffset);
        if (found.isEmpty()) {
            return found;
        }
        boolean isReal = false;
        try {
            isReal =
                    physicalOffset < dispatched
                            ? isInItsQueue(checks.scanner())
                            : follows(dispatched, physicalOffset);
        } finally {
            if (!isReal) {
                found.get().close();
            }
        }
        return isReal ? found : Optional.empty();
    }

    /**
     * The single message with a physical offset, which in a packed batch is that of the record plus its
     * index.
     *
     * @param record what begins at that offset
     * @param queued finds the records that are in a queue
     */
    public Optional<MappedSlice> single(
            long physicalOffset,
            Optional<MappedSlice> record,
            LongFunction<Optional<MappedSlice>> queued) {
        return record.isPresent() ? firstOf(record.get()) : packed.within(physicalOffset, queued);
    }

    /** The first message of a record; takes over its lease. */
    public Optional<MappedSlice> firstOf(MappedSlice record) {
        return packed.message(record, 0);
    }

    /** Whether a message is replaced by a copy, or older than the retention of its topic. An old dead letter is still found. */
    public boolean hasExpired(RecordScanner record) {
        String topic = record.topic();
        long end = record.queueOffset() + record.messages();
        boolean mayExpire = !TopicName.isDeadLetter(topic);
        return queues.find(topic, record.queueId())
                .filter(it -> end <= it.replacedBelow() || (mayExpire && end <= it.expiredBelow()))
                .isPresent();
    }

    /** Whether the entry that a record names points to it. */
    public boolean isInItsQueue(RecordScanner record) {
        long physicalOffset = record.physicalOffset();
        long queueOffset = record.queueOffset();
        return queues.find(record.topic(), record.queueId())
                .filter(queue -> physicalOffset(queue, queueOffset) == physicalOffset)
                .isPresent();
    }

    /** Whether the sizes of the records from a known one on lead to an offset. Its file is leased. */
    private boolean follows(long known, long physicalOffset) {
        MappedFile file = commitLog.files().find(physicalOffset).orElseThrow();
        long at = Math.max(known, file.firstOffset());
        while (at < physicalOffset) {
            int size = file.buffer().getInt((int) (at - file.firstOffset()));
            if (size <= 0) {
                return false;
            }
            at += size;
        }
        return at == physicalOffset;
    }

    /** Store time of an entry's message, or {@code absent}. */
    public long storeTimestamp(ConsumeQueue queue, long queueOffset, long absent) {
        long physicalOffset = physicalOffset(queue, queueOffset);
        return physicalOffset == ABSENT ? absent : storeTimestampAt(physicalOffset, absent);
    }

    /** Physical offset of an entry's message; negative if there is none. */
    public long physicalOffset(ConsumeQueue queue, long queueOffset) {
        if (queueOffset < queue.minOffset() || queueOffset >= queue.maxOffset()) {
            return ABSENT;
        }
        EntryBuffer entries = singleEntries.get();
        try {
            queue.readOne(queueOffset, entries);
        } catch (IOException e) {
            throw new UncheckedIOException("queue of topic '" + queue.topic() + "'", e);
        }
        return entries.count() == 0 || !entries.hasMessage(0) ? ABSENT : entries.physicalOffset(0);
    }

    /** Store time of the record at an offset, or {@code absent}. */
    public long storeTimestampAt(long physicalOffset, long absent) {
        Optional<MappedFile> found = commitLog.files().find(physicalOffset);
        if (found.isEmpty()
                || physicalOffset >= commitLog.writtenOffset()
                || !found.get().tryLease()) {
            return absent;
        }
        MappedFile file = found.get();
        try {
            return checks.probe().storeTimestamp(file, physicalOffset, absent);
        } finally {
            file.release();
        }
    }

    public Timeline timeline() {
        return steps.timeline(clock.millis());
    }

    /** Where the messages of a queue end that are older than some time, or unreadable. */
    public long endOfOlder(ConsumeQueue queue, long before, long nowMillis) {
        long first = queue.firstReadable();
        Timeline times = steps.timeline(nowMillis);
        if (first >= queue.maxOffset() || orderedTime(queue, first, times) >= before) {
            return first;
        }
        long end = offsetByTime(queue, before, TimeBoundary.LOWER, times);
        // The clock may have been set back during the search.
        return orderedTime(queue, end - 1, steps.timeline(nowMillis)) < before ? end : first;
    }

    private long orderedTime(ConsumeQueue queue, long queueOffset, Timeline times) {
        long physicalOffset = physicalOffset(queue, queueOffset);
        long stored = physicalOffset == ABSENT ? ABSENT : storeTimestampAt(physicalOffset, ABSENT);
        return stored == ABSENT ? ABSENT : times.orderedTime(physicalOffset, stored);
    }

    /**
     * Finds an offset by time with a binary search. Entries whose message can't be read are skipped.
     *
     * @return the offset of a message, or the end (LOWER) or the beginning (UPPER) if there is none
     */
    public long offsetByTime(
            ConsumeQueue queue, long timestamp, TimeBoundary boundary, Timeline times) {
        long min = queue.firstReadable();
        long max = queue.maxOffset();
        long low = min;
        long high = max;
        // Finally LOWER is the first message from low on, and UPPER the last one before it.
        while (low < high) {
            long middle = (low + high) >>> 1;
            long readable = nextReadable(queue, middle, high);
            if (readable == high) {
                high = middle;
                continue;
            }
            long time = orderedTime(queue, readable, times);
            boolean before = boundary == TimeBoundary.LOWER ? time < timestamp : time <= timestamp;
            if (before) {
                low = readable + 1;
            } else {
                high = middle;
            }
        }
        return boundary == TimeBoundary.LOWER
                ? nextReadable(queue, low, max)
                : lastReadable(queue, low, min);
    }

    private long nextReadable(ConsumeQueue queue, long from, long to) {
        long at = from;
        while (at < to && storeTimestamp(queue, at, ABSENT) == ABSENT) {
            at++;
        }
        return at;
    }

    private long lastReadable(ConsumeQueue queue, long below, long min) {
        long at = below - 1;
        while (at > min && storeTimestamp(queue, at, ABSENT) == ABSENT) {
            at--;
        }
        return Math.max(at, min);
    }

    /** Number of times a damaged record was skipped. */
    public long damagedRecords() {
        return checks.damaged();
    }

    public long badEntries() {
        return badEntries.sum();
    }
}
