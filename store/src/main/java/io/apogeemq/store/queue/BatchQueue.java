package io.apogeemq.store.queue;

import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.LogReplay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The queue of a packed topic: one {@link BatchUnit} for each record, however many messages it has.
 * Readers get entries as from any queue, but a read ends with the first entry of a batch.
 *
 * <p>A unit is written to its file at once, and is found by a binary search. Readers that go on where
 * one has stopped need no search. A search that fails is a case for {@link UnitRepair}.
 *
 * <p>Threads: as of a {@link ConsumeQueue}.
 */
final class BatchQueue extends ConsumeQueue {
    private static final int CURSORS = 8;
    private static final int UNITS_PER_READ = 32;
    private static final int MAX_PRELOADED_UNITS = 8192;

    /** A unit that was read, with its queue offsets. */
    private record Cursor(long index, long base, long end) {}

    /** The units from an index on, as one system call has read them after so many rewrites. */
    private record ReadAhead(long index, ByteBuffer units, long rewrites) {}

    private final UnitFiles units;
    private final LogView log;
    private final UnitRepair repair;
    private final Cursor[] cursors = new Cursor[CURSORS]; // racy on purpose: values are immutable

    /** Outdates what was read ahead, also if its reader has yet to publish it. */
    private final AtomicLong rewrites = new AtomicLong();

    private volatile long firstUnit; // written by whoever deletes dead files
    private volatile long endUnit; // written by: dispatch, before the messages are published
    private volatile long forcedUnit; // written by: checkpoint
    private int nextCursor; // racy
    private volatile ReadAhead ahead; // behind the batch that was read last; null: none

    /** @param removal keeps the files from being deleted during a repair */
    BatchQueue(
            String topic,
            int queueId,
            UnitFiles units,
            DirtyQueues dirty,
            Tails tails,
            LogView log,
            DeletedTopics deletedTopics,
            EntryRepair entries,
            ReentrantLock removal) {
        super(topic, queueId, units.directory(), units.files(), dirty, tails, log, entries);
        this.units = units;
        this.log = log;
        this.repair = new UnitRepair(topic, queueId, units, log, deletedTopics, removal);
    }

    void load(BatchQueueLoader.Found found, boolean isSure) throws IOException {
        firstUnit = found.firstUnit();
        endUnit = found.endUnit();
        load(found.queue(), isSure);
        beginAt(log.minOffset());
        forcedUnit = found.queue().isOnDisk() ? endUnit : firstUnit;
    }

    // ---- writing

    @Override
    Added add(DispatchRecord record, long queueOffset, int messages) throws IOException {
        long max = maxOffset();
        boolean isEmpty = max <= firstKnown();
        if (queueOffset < 0
                || queueOffset > MAX_QUEUE_OFFSET
                || (!isEmpty && queueOffset - max > MAX_GAP_ENTRIES)) {
            return Added.INVALID;
        }
        if (queueOffset < max && !isEndUnsure(queueOffset)) {
            return Added.ALREADY_THERE;
        }
        if (queueOffset < max) { // the files are those of an earlier numbering
            units.files().delete(directory());
            endUnit = 0;
            firstUnit = 0;
            forcedUnit = 0;
            rewrites.incrementAndGet();
        }
        long index = endUnit;
        units.put(index, BatchUnit.of(record));
        endUnit = index + 1;
        written(queueOffset, queueOffset + messages, record.physicalOffset());
        return Added.NEW;
    }

    /** A batch that the offset splits goes as a whole. */
    @Override
    void endAt(long queueOffset) throws IOException {
        long end = endUnit;
        endUnit =
                units.firstWithout(
                        it -> it.isPossible() && it.end() <= queueOffset, firstUnit, end);
        forcedUnit = Math.min(forcedUnit, endUnit);
        forgetFrom(queueOffset);
        repair.forgetFrom(queueOffset);
        units.files().erase(directory(), endUnit, end);
        Arrays.fill(cursors, null);
        rewrites.incrementAndGet();
    }

    @Override
    void force(long from, long to, boolean hasNewNames, Set<Path> forcedParents)
            throws IOException {
        long end = endUnit;
        long begin = Math.max(firstUnit, forcedUnit - 1); // the file before may have been truncated
        QueueFiles files = units.files();
        files.force(directory(), begin, end);
        if (end > begin
                && (forcedUnit <= firstUnit || files.fileOf(begin) < files.fileOf(end - 1))) {
            files.forceNames(directory(), forcedParents);
        }
        forcedUnit = end;
    }

    /** Units can't be restored later, because their number is unknown. So the log is read now. */
    @Override
    void hadMore(QueueRegistry.Queue known) throws IOException {
        LogReplay replay = log.replay();
        long last = known.lastPhysicalOffset();
        long from = maxOffset() == 0 ? known.firstPhysicalOffset() : lastPhysicalOffset();
        for (long at = Math.max(from, log.minOffset()); at <= last; at = replay.next()) {
            if (replay.read(at, Long.MAX_VALUE)
                    && RecordPlaces.first(replay.record(), topic(), queueId())
                            != RecordPlaces.NONE) {
                add(replay.record(), replay.record().queueOffset(), replay.record().messages());
            }
        }
        super.hadMore(known);
    }

    @Override
    int deleteDeadFiles() throws IOException {
        QueueFiles files = units.files();
        long newest = files.fileOf(Math.max(0, endUnit - 1));
        long min = minOffset();
        long keepFrom = files.fileOf(firstUnit);
        while (keepFrom < newest && isDead((keepFrom + 1) * files.entriesPerFile() - 1, min)) {
            keepFrom++;
        }
        if (keepFrom == files.fileOf(firstUnit)) {
            return 0;
        }
        firstUnit = keepFrom * files.entriesPerFile();
        return files.deleteBelow(directory(), keepFrom);
    }

    /** The next unit is asked too, so that one damaged unit does not cost a file. */
    private boolean isDead(long index, long minOffset) throws IOException {
        return units.get(index).end() <= minOffset && units.get(index + 1).base() <= minOffset;
    }

    // ---- reading

    @Override
    public long firstKept(long physicalOffset, long from, long to) throws IOException {
        return firstKept(physicalOffset, from, to, false);
    }

    /** The unit of the first message is not known, so all are searched. */
    @Override
    long firstKeptNearBegin(long physicalOffset, long from, long to) throws IOException {
        return firstKept(physicalOffset, from, to, false);
    }

    @Override
    long firstKeptNearEnd(long physicalOffset, long from, long to) throws IOException {
        return firstKept(physicalOffset, from, to, true);
    }

    private long firstKept(long physicalOffset, long from, long to, boolean isNearEnd)
            throws IOException {
        long begin = firstUnit;
        long end = endUnit;
        UnitsOfLog all = new UnitsOfLog(physicalOffset);
        long index = isNearEnd ? FirstKept.nearEnd(all, begin, end) : FirstKept.in(all, begin, end);
        if (index == end) {
            return to;
        }
        BatchUnit unit = all.get(index);
        long found = unit.base();
        BatchUnit before = index > begin ? all.get(index - 1) : unit;
        if (isNearEnd && unit.follows(before)) { // the registry reads that unit next
            cursors[freeCursor()] = new Cursor(index - 1, before.base(), before.end());
        }
        if (!unit.follows(before) && !unit.isConfirmed(log.replay(), topic(), queueId())) {
            found = index > begin ? before.end() : from;
        }
        return Math.max(from, Math.min(found, to));
    }

    private final class UnitsOfLog implements FirstKept.Entries {
        private final long logMin;
        private ByteBuffer block; // null: nothing was read
        private long blockFirst;

        UnitsOfLog(long logMin) {
            this.logMin = logMin;
        }

        @Override
        public boolean isKept(long index) throws IOException {
            return physicalOffset(index) >= logMin;
        }

        @Override
        public long physicalOffset(long index) throws IOException {
            return get(index).physicalOffset();
        }

        @Override
        public int recordBytes(long index) throws IOException {
            return get(index).recordBytes();
        }

        BatchUnit get(long index) throws IOException {
            if (block == null || index < blockFirst || index >= blockFirst + UNITS_PER_READ) {
                blockFirst = Math.max(0, index - UNITS_PER_READ / 2);
                block = units.get(blockFirst, UNITS_PER_READ);
            }
            return BatchUnit.read(block, (int) (index - blockFirst) * BatchUnit.BYTES);
        }
    }

    @Override
    public boolean beginsBehindBlanks() {
        long min = minOffset();
        try {
            return min > 0 && min < maxOffset() && firstUnit == 0 && units.get(0).base() == min;
        } catch (IOException e) {
            return false; // retention has just taken the file, or readers will report it
        }
    }

    @Override
    public void read(long from, int max, EntryBuffer target) throws IOException {
        if (!readUnits(from, max, target) && hasPlace(from) && compareWithLog(from)) {
            readStored(from, max, target);
        }
    }

    @Override
    public long preload(long from, int count) throws IOException {
        long max = maxOffset();
        long last = endUnit;
        long begin =
                Math.max(
                        firstUnit,
                        units.firstWithout(unit -> unit.base() <= from, firstUnit, last) - 1);
        long end = begin + Math.min(count, MAX_PRELOADED_UNITS);
        units.files().preload(directory(), begin, Math.min(last, end + UNITS_PER_READ));
        return end >= last ? max : units.get(end).base();
    }

    /** An offset that no unit holds has an entry without a message. */
    @Override
    void readStored(long from, int max, EntryBuffer target) throws IOException {
        if (!readUnits(from, max, target) && from < maxOffset()) {
            long physicalOffset = lastPhysicalOffset();
            long count =
                    Math.min(Math.max(1, repair.lostFrom(from)), Math.min(max, target.capacity()));
            while (target.count() < count) {
                target.add(physicalOffset, ConsumeQueueEntry.NO_MESSAGE, 0);
            }
        }
    }

    /** Hot: usually one system call or none. Returns whether a unit holds the offset. */
    private boolean readUnits(long from, int max, EntryBuffer target) throws IOException {
        target.clear();
        int wanted = (int) Math.min(maxOffset() - from, Math.min(max, target.capacity()));
        BatchUnit unplaced = repair.unplacedOrNull(from);
        if (wanted > 0 && unplaced != null) {
            target.add(
                    unplaced.physicalOffset(),
                    unplaced.recordBytes(),
                    ConsumeQueueEntry.TAGS_IN_RECORD);
            return true;
        }
        if (wanted <= 0 || repair.lostFrom(from) > 0) {
            return false;
        }
        for (int slot = 0; slot < CURSORS; slot++) {
            Cursor cursor = cursors[slot];
            if (cursor != null
                    && from >= cursor.base
                    && from <= cursor.end
                    && readAt(
                            from == cursor.end ? cursor.index + 1 : cursor.index,
                            from,
                            wanted,
                            target,
                            slot)) {
                return true;
            }
        }
        long index = units.firstWithout(unit -> unit.base() <= from, firstUnit, endUnit) - 1;
        return readAt(index, from, wanted, target, freeCursor());
    }

    @Override
    void restoreBlank(DispatchRecord record) throws IOException {
        repair.forgetLost();
        EntryBuffer entry = new EntryBuffer(1);
        BatchUnit unit = BatchUnit.of(record);
        // Newer messages may have got its offsets.
        if (hasPlace(unit.end())
                && !readUnits(unit.base(), 1, entry)
                && !readUnits(unit.end() - 1, 1, entry)) {
            repair.keep(unit);
        }
        super.restoreBlank(record);
    }

    private int freeCursor() {
        return nextCursor++ & (CURSORS - 1);
    }

    private boolean readAt(long index, long from, int wanted, EntryBuffer target, int slot)
            throws IOException {
        long rewritesBefore = rewrites.get();
        int count = (int) Math.min(endUnit - index, Math.min(wanted, UNITS_PER_READ));
        if (index < firstUnit || count <= 0) {
            return false;
        }
        ReadAhead known = ahead;
        ahead = null;
        ByteBuffer read =
                known != null && known.index == index && known.rewrites == rewritesBefore
                        ? known.units
                        : units.get(index, count);
        for (int i = 0; i < Math.min(count, read.limit() / BatchUnit.BYTES); i++) {
            BatchUnit unit = BatchUnit.read(read, i * BatchUnit.BYTES);
            if (!unit.holds(from + i)) {
                break;
            }

            target.add(unit.physicalOffset(), unit.recordBytes(), ConsumeQueueEntry.TAGS_IN_RECORD);
            cursors[slot] = new Cursor(index + i, unit.base(), unit.end());
            if (unit.messages() > 1) {
                int used = (i + 1) * BatchUnit.BYTES;
                if (used < read.limit()) {
                    ahead =
                            new ReadAhead(
                                    index + i + 1,
                                    read.slice(used, read.limit() - used),
                                    rewritesBefore);
                }
                break;
            }
        }
        return target.count() > 0;
    }

    @Override
    public boolean compareWithLog(long queueOffset) throws IOException {
        long index = repair.find(queueOffset, this, firstUnit, endUnit);
        rewrites.incrementAndGet();
        if (index >= 0) {
            BatchUnit unit = units.get(index);
            Arrays.fill(cursors, null); // they may be those of damaged units
            cursors[freeCursor()] = new Cursor(index, unit.base(), unit.end());
        }
        return index != UnitRepair.NOT_YET;
    }

    /** Blank entries have no units, so a search ends behind them. */
    @Override
    long blanksOfGapAt(long queueOffset, EntryBuffer entry) throws IOException {
        return blanksFrom(queueOffset - 1, -1, entry);
    }
}
