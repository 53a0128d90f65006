package io.apogeemq.store.queue;

import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.RecordRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One queue: a dense array of entries ({@link ConsumeQueueEntry}) in files of equal size; the
 * newest entries are also in memory.
 *
 * <p>Entries are indexed by queue offset. Gaps are filled with entries that have no message; adding
 * an entry twice has no effect.
 *
 * <p>The queues of packed topics keep their entries in another form: {@link BatchQueue}.
 *
 * <p>Derived data: losing it costs a rebuild, never a message.
 *
 * <p>Threads: the holder of the dispatch lock adds entries; the dispatch and checkpoint threads write them to the
 * files, possibly the same bytes twice; any thread reads without a lock. Everything below {@link
 * #maxOffset} is in the tail buffer or in a file. The lock is held for a few instructions, never
 * during I/O.
 */
public sealed class ConsumeQueue permits BatchQueue {

    private static final Logger logger = LoggerFactory.getLogger(ConsumeQueue.class);

    /** A record that leaves a larger gap is damaged. */
    static final long MAX_GAP_ENTRIES = 10_000_000;

    /** No queue reaches this offset; larger ones come from damaged records. */
    static final long MAX_QUEUE_OFFSET = 1L << 48;

    /** Result of adding an entry. */
    public enum Added {
        NEW,
        /** The queue has an entry with this offset; nothing changed. */
        ALREADY_THERE,
        /** The queue offset is impossible. */
        INVALID
    }

    private final String topic;
    private final int queueId;
    private final Path directory;
    private final QueueFiles files;
    private final DirtyQueues dirtyQueues;
    private final Tails tails;
    private final LogView log;
    private final EntryRepair repair;

    private final Object identity = new Object();
    private final ReentrantLock lock;
    private volatile long minOffset; // written under lock; right for a log that begins at minFor
    private volatile long minFor; // written under lock, after minOffset
    private volatile long maxOffset; // written under lock, after the entry
    private volatile long expiredBelow; // written by: retention
    private volatile long replacedBelow; // written by: the store's user
    private volatile TailBuffer tail; // written under lock
    private volatile boolean deleted; // written under lock
    private long
            restingLast; // guarded by lock: physical offset of the last entry if the tail is empty
    private boolean endIsUnsure; // written by: the opener
    private boolean dirty; // guarded by lock: listed since the last flush began
    private long dirtyFrom; // guarded by lock: the physical offset it is listed with
    private long writtenOffset; // guarded by lock: entries below are in files
    private long forcedOffset; // guarded by lock: entries below are on disk
    private long knownFiles; // guarded by lock: files below this number have been written
    private long namedFiles; // guarded by lock: names of files below this number are on disk
    private long numberedBelow; // numbers below were given before the start; written by: the opener
    private volatile First first = First.UNKNOWN; // any thread; a cache
    private volatile Compared compared = Compared.NONE; // the range last compared; any thread
    private boolean hasListedTail; // confined to the dispatch thread
    private long deadFilesBelow; // confined to whoever deletes dead files

    /** A cached physical offset of the first entry. */
    private record First(long queueOffset, long physicalOffset) {
        static final First UNKNOWN = new First(-1, 0);
    }

    /** A range of entries already compared with the log. */
    private record Compared(long from, long to) {
        static final Compared NONE = new Compared(0, 0);
    }

    ConsumeQueue(
            String topic,
            int queueId,
            Path directory,
            QueueFiles files,
            DirtyQueues dirtyQueues,
            Tails tails,
            LogView log,
            EntryRepair repair) {
        this.topic = topic;
        this.queueId = queueId;
        this.directory = directory;
        this.files = files;
        this.dirtyQueues = dirtyQueues;
        this.tails = tails;
        this.lock = tails.lockOf(topic, queueId);
        this.log = log;
        this.repair = repair;
        this.minFor = log.minOffset();
        this.tail = TailBuffer.empty(0);
    }

    /**
     * Initialises the queue with the entries found on disk, before any other thread uses it.
     *
     * @param isSure whether the messages found are trusted; if not, they are replayed from the log
     */
    void load(QueueLoader.Loaded found, boolean isSure) {
        minOffset = isSure ? found.minOffset() : found.maxOffset();
        maxOffset = found.maxOffset();
        tail = TailBuffer.empty(maxOffset);
        restingLast = found.lastPhysicalOffset();
        writtenOffset = maxOffset;
        forcedOffset = found.forcedOffset();
        endIsUnsure = !isSure;
        knownFiles = maxOffset == 0 ? 0 : files.fileOf(maxOffset - 1) + 1;
        namedFiles = knownFiles;
        if (!found.isOnDisk()) {
            dirty = true;
            dirtyFrom = found.dirtyFrom();
            namedFiles = -1;
        }
    }

    /** Stands for this queue in a cache, which must not keep a deleted one in memory. */
    public Object identity() {
        return identity;
    }

    public String topic() {
        return topic;
    }

    public int queueId() {
        return queueId;
    }

    /**
     * Offset of the first entry whose message the log still has; {@link #maxOffset} if there is
     * none. Recomputed on the first call after log files were deleted.
     */
    public long minOffset() {
        long logMin = log.minOffset();
        if (logMin > minFor) {
            correctMinOffset(logMin);
        }
        return minOffset;
    }

    /** Offset of the first entry that readers get: the log has its message, which has not expired. */
    public long firstReadable() {
        return Math.max(minOffset(), Math.max(expiredBelow, replacedBelow));
    }

    /** Whether the queue was started above 0, and the log still has its first message. Reads a file. */
    public boolean beginsBehindBlanks() {
        long min = minOffset();
        if (min % files.entriesPerFile() == 0 || min == maxOffset) {
            return false;
        }
        try {
            EntryBuffer before = new EntryBuffer(1);
            readStored(min - 1, 1, before);
            return before.physicalOffset(0) == 0
                    && before.recordBytes(0) == ConsumeQueueEntry.NO_MESSAGE;
        } catch (IOException e) {
            return false; // retention has just taken the file, or readers will report it
        }
    }

    /** Entries below this offset have expired by their age; usually 0. */
    public long expiredBelow() {
        return expiredBelow;
    }

    /** Hides the entries below an offset from readers, until the store is closed. */
    public void expireBelow(long queueOffset) {
        expiredBelow = queueOffset;
    }

    public long replacedBelow() {
        return replacedBelow;
    }

    /** As {@link #expireBelow}, for entries whose messages have copies further on. */
    public void replaceBelow(long queueOffset) {
        replacedBelow = Math.min(queueOffset, maxOffset);
    }

    private void correctMinOffset(long logMin) {
        long first;
        try {
            long min = minOffset;
            First known = this.first;
            boolean isUntouched =
                    known.queueOffset() == min
                            && known.physicalOffset() >= logMin
                            && known.physicalOffset() <= lastPhysicalOffset();
            first = isUntouched ? min : firstKeptNearBegin(logMin, min, maxOffset);
        } catch (IOException e) {
            if (logMin <= minFor) {
                return; // somebody else was faster, and the dead files are gone already
            }
            logger.warn(
                    "first entry of a queue can't be read, will retry topic={} queueId={}",
                    topic,
                    queueId,
                    e);
            return;
        }
        lock.lock();
        try {
            if (!deleted && logMin > minFor) {
                minOffset = Math.max(minOffset, first);
                minFor = logMin;
            }
        } finally {
            lock.unlock();
        }
    }

    /** The first offset of a range whose record lies at a physical offset or behind it. */
    public long firstKept(long physicalOffset, long from, long to) throws IOException {
        return FirstKept.in(new EntriesOfLog(physicalOffset), from, to);
    }

    long firstKeptNearBegin(long physicalOffset, long from, long to) throws IOException {
        EntriesOfLog entries = new EntriesOfLog(physicalOffset);
        long found = FirstKept.nearBegin(entries, from, to);
        // An entry that points behind the log would end every later search too.
        boolean isDamaged = found < to && entries.physicalOffset(found) > lastPhysicalOffset();
        return isDamaged ? FirstKept.in(entries, from, to) : found;
    }

    long firstKeptNearEnd(long physicalOffset, long from, long to) throws IOException {
        return FirstKept.nearEnd(new EntriesOfLog(physicalOffset), from, to);
    }

    private long storedPhysicalOffset(long queueOffset) throws IOException {
        EntryBuffer entry = new EntryBuffer(1);
        readStored(queueOffset, 1, entry);
        return entry.physicalOffset(0);
    }

    /** Reads entries in small blocks, for a log that begins at a given offset. */
    private final class EntriesOfLog implements FirstKept.Entries {
        private static final int BLOCK_ENTRIES = 64;

        private final EntryBuffer block = new EntryBuffer(BLOCK_ENTRIES);
        private final long logMin;
        private long blockFirst;

        EntriesOfLog(long logMin) {
            this.logMin = logMin;
        }

        @Override
        public boolean isKept(long queueOffset) throws IOException {
            return physicalOffset(queueOffset) >= logMin;
        }

        @Override
        public long physicalOffset(long queueOffset) throws IOException {
            return block.physicalOffset(load(queueOffset));
        }

        @Override
        public int recordBytes(long queueOffset) throws IOException {
            return block.recordBytes(load(queueOffset));
        }

        /** Returns the index in the block. An entry that is in memory costs no read. */
        private int load(long queueOffset) throws IOException {
            if (queueOffset < blockFirst || queueOffset >= blockFirst + block.count()) {
                long inMemory = tail.firstOffset();
                long lowest =
                        queueOffset >= inMemory
                                ? inMemory
                                : files.fileOf(queueOffset) * files.entriesPerFile();
                blockFirst = Math.max(lowest, queueOffset - BLOCK_ENTRIES / 2);
                readStored(blockFirst, BLOCK_ENTRIES, block);
            }
            return (int) (queueOffset - blockFirst);
        }

        @Override
        public void onDamage() {
            logger.warn("queue has damaged entries topic={} queueId={}", topic, queueId);
        }
    }

    /** End offset, exclusive. */
    public long maxOffset() {
        return maxOffset;
    }

    // ---- writing

    /** Adds the entries of a record, from a queue offset on. */
    Added add(DispatchRecord record, long queueOffset, int messages) throws IOException {
        long tagsCode = RecordPlaces.tagsCode(record);
        Added added = Added.ALREADY_THERE;
        for (int i = 0; i < messages && added != Added.INVALID; i++) {
            added = add(queueOffset + i, record.physicalOffset(), record.recordBytes(), tagsCode);
        }
        return added;
    }

    /** Publishes messages whose entries the subclass has written to its files. */
    final void written(long from, long to, long physicalOffset) {
        lock.lock();
        try {
            if (maxOffset <= minOffset) {
                first = new First(from, physicalOffset);
                minOffset = from;
            }
            tail = TailBuffer.empty(to);
            restingLast = physicalOffset;
            writtenOffset = to;
            maxOffset = to;
            if (!dirty) {
                becomeDirty(physicalOffset);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds the entry of one record. Hot: one uncontended lock; allocates only when the tail buffer is replaced
     * or the queue becomes dirty.
     */
    Added add(long queueOffset, long physicalOffset, int recordBytes, long tagsCode)
            throws IOException {
        while (true) {
            lock.lock();
            try {
                long max = maxOffset;
                if (queueOffset < max && !isEndUnsure(queueOffset)) {
                    return queueOffset < 0 ? Added.INVALID : Added.ALREADY_THERE;
                }
                if (deleted) {
                    return Added.ALREADY_THERE;
                }
                if (putIfNext(queueOffset, physicalOffset, recordBytes, tagsCode)) {
                    return Added.NEW;
                }
            } finally {
                lock.unlock();
            }
            if (!makeRoom(queueOffset, physicalOffset)) {
                return Added.INVALID;
            }
        }
    }

    /** Adds an entry if it is the next one and the tail buffer has room. Touches no file. */
    boolean addInMemory(long queueOffset, long physicalOffset, int recordBytes, long tagsCode) {
        lock.lock();
        try {
            return !deleted && putIfNext(queueOffset, physicalOffset, recordBytes, tagsCode);
        } finally {
            lock.unlock();
        }
    }

    /** The same for the start of a run. Returns how many entries were added. */
    int addInMemory(long queueOffset, RecordRun run, int count) {
        lock.lock();
        try {
            if (deleted
                    || !putIfNext(
                            queueOffset,
                            run.physicalOffset(0),
                            run.recordBytes(0),
                            run.tagsCode(0))) {
                return 0;
            }
            TailBuffer buffer = tail;
            int i = 1;
            for (; i < count && buffer.hasRoom(queueOffset + i); i++) {
                buffer.put(
                        queueOffset + i,
                        run.physicalOffset(i),
                        run.recordBytes(i),
                        run.tagsCode(i));
            }
            maxOffset = queueOffset + i;
            return i;
        } finally {
            lock.unlock();
        }
    }

    private boolean putIfNext(
            long queueOffset, long physicalOffset, int recordBytes, long tagsCode) {
        TailBuffer buffer = tail;
        if (queueOffset != maxOffset || !buffer.hasRoom(queueOffset)) {
            return false;
        }
        buffer.put(queueOffset, physicalOffset, recordBytes, tagsCode);
        maxOffset = queueOffset + 1;
        if (!dirty) {
            becomeDirty(physicalOffset);
        }
        return true;
    }

    /** Whether the files are not trusted and the queue has no messages yet. */
    final boolean isEndUnsure(long queueOffset) {
        return endIsUnsure && queueOffset >= 0 && maxOffset <= minOffset;
    }

    private void becomeDirty(long physicalOffset) {
        dirty = true;
        dirtyFrom = physicalOffset;
        dirtyQueues.add(this, physicalOffset);
    }

    /**
     * Fills the gap up to an offset and makes room for one entry; false if the offset is
     * impossible.
     */
    private boolean makeRoom(long queueOffset, long physicalOffset) throws IOException {
        long max = maxOffset; // only this thread moves it
        if (queueOffset > MAX_QUEUE_OFFSET) {
            return false;
        }
        if (max <= minOffset) {
            first = new First(queueOffset, physicalOffset);
        }
        if (queueOffset == max) {
            growTail();
            return true;
        }
        if (max <= minOffset) {
            startAt(queueOffset);
            return true;
        }
        if (queueOffset - max > MAX_GAP_ENTRIES) {
            return false;
        }
        for (long at = max; at < queueOffset; at++) {
            add(at, physicalOffset, ConsumeQueueEntry.NO_MESSAGE, 0);
        }
        return true;
    }

    /** Starts an empty queue at an offset above 0, e.g. when a deleted topic is created again. */
    private void startAt(long queueOffset) throws IOException {
        long firstOfFile = files.fileOf(queueOffset) * files.entriesPerFile();
        if (firstOfFile < queueOffset) {
            int blanks = (int) (queueOffset - firstOfFile);
            byte[] entries = new byte[blanks * ConsumeQueueEntry.BYTES];
            for (int i = 0; i < blanks; i++) {
                EntryBuffer.put(entries, i, 0, ConsumeQueueEntry.NO_MESSAGE, 0);
            }
            files.write(directory, firstOfFile, entries, 0, blanks);
        }
        lock.lock();
        try {
            replaceTail(TailBuffer.empty(queueOffset));
            restingLast = 0;
            writtenOffset = queueOffset;
            forcedOffset = firstOfFile;
            minOffset = queueOffset;
            maxOffset = queueOffset;
        } finally {
            lock.unlock();
        }
    }

    private void growTail() throws IOException {
        if (!hasListedTail) {
            hasListedTail = true;
            tails.list(this);
        }
        boolean isFull;
        lock.lock();
        try {
            isFull = tail.mustBeWritten(writtenOffset);
        } finally {
            lock.unlock();
        }
        if (isFull) {
            writeOut();
        }
        lock.lock();
        try {
            if (!tail.hasRoom(maxOffset)) {
                replaceTail(tail.withRoom(writtenOffset));
            }
        } finally {
            lock.unlock();
        }
    }

    private void replaceTail(TailBuffer replacement) {
        restingLast = lastPhysicalOffset(); // the replacement may be empty
        tails.resized(replacement.memoryBytes() - tail.memoryBytes());
        tail = replacement;
    }

    /**
     * Writes the entries that are only in memory, without flushing. Holds no lock while writing.
     */
    void writeOut() throws IOException {
        long from;
        long to;
        TailBuffer buffer;
        lock.lock();
        try {
            from = writtenOffset;
            to = maxOffset;
            buffer = tail;
            if (deleted || from >= to) {
                return;
            }
        } finally {
            lock.unlock();
        }
        int index = (int) (from - buffer.firstOffset());
        files.write(directory, from, buffer.entries(), index, (int) (to - from));
        lock.lock();
        try {
            writtenOffset = Math.max(writtenOffset, to);
            knownFiles = Math.max(knownFiles, files.fileOf(to - 1) + 1);
        } finally {
            lock.unlock();
        }
    }

    /** Writes the entries that are only in memory, and frees the buffer; on the dispatch thread. */
    void letGoOfTail() throws IOException {
        writeOut();
        lock.lock();
        try {
            replaceTail(TailBuffer.empty(maxOffset));
        } finally {
            lock.unlock();
        }
        hasListedTail = false;
    }

    /**
     * Writes and flushes all entries added before, and the names of their files. The next entry
     * makes the queue dirty again. Runs on the checkpoint thread while no files are deleted.
     */
    void forceOut(Set<Path> forcedParents) throws IOException {
        lock.lock();
        try {
            if (deleted) {
                return;
            }
            dirty = false;
        } finally {
            lock.unlock();
        }
        writeOut();
        long from;
        long to;
        long known;
        boolean hasNewNames;
        lock.lock();
        try {
            from = Math.max(forcedOffset, minOffset); // files below may be gone
            to = writtenOffset;
            known = knownFiles;
            hasNewNames = namedFiles < known;
        } finally {
            lock.unlock();
        }
        force(from, to, hasNewNames, forcedParents);
        lock.lock();
        try {
            forcedOffset = Math.max(forcedOffset, to);
            namedFiles = Math.max(namedFiles, known);
        } finally {
            lock.unlock();
        }
    }

    void force(long from, long to, boolean hasNewNames, Set<Path> forcedParents)
            throws IOException {
        files.force(directory, from, to);
        if (hasNewNames) {
            files.forceNames(directory, forcedParents);
        }
    }

    /** A flush has failed: the queue stays dirty. */
    void isDirtyFrom(long physicalOffset) {
        lock.lock();
        try {
            dirty = true;
            dirtyFrom = physicalOffset;
        } finally {
            lock.unlock();
        }
    }

    /** Frees the tail buffer if no entry was added since it was written. */
    void releaseTailIfIdle() {
        lock.lock();
        try {
            if (!dirty && writtenOffset == maxOffset) {
                replaceTail(TailBuffer.empty(maxOffset));
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sets the offset below which queue offsets have been used, even if the queue has no entries
     * for them any more.
     */
    public void isNumberedBelow(long queueOffset) {
        numberedBelow = queueOffset;
    }

    /**
     * Extends the queue to its registered length: the log still has the messages of the missing
     * entries, which are restored on read. Called before any other thread uses the queue.
     */
    void hadMore(QueueRegistry.Queue known) throws IOException {
        letGoOfTail();
        long end = known.maxOffset();
        lock.lock();
        try {
            if (known.lastPhysicalOffset() < log.minOffset()) {
                minOffset = end; // all of them have expired
            } else if (maxOffset == 0) {
                minOffset = known.minOffset();
            }
            replaceTail(TailBuffer.empty(end));
            restingLast = known.lastPhysicalOffset();
            maxOffset = end;
            writtenOffset = end;
            forcedOffset = end;
        } finally {
            lock.unlock();
        }
    }

    /** The registry entry of the queue, for a clean stop. No other thread uses the queue. */
    public QueueRegistry.Queue registered(long nextOffset) throws IOException {
        long firstPhysicalOffset = firstPhysicalOffset(minOffset);
        lock.lock();
        try {
            return new QueueRegistry.Queue(
                    topic,
                    queueId,
                    minOffset,
                    firstPhysicalOffset,
                    maxOffset,
                    lastPhysicalOffset(),
                    dirty ? forcedOffset : maxOffset,
                    dirty ? dirtyFrom : QueueRegistry.Queue.ON_DISK,
                    nextOffset);
        } finally {
            lock.unlock();
        }
    }

    /**
     * The registry entry of the queue for a log that ends at this physical offset, below which all
     * entries are on disk.
     *
     * @param deletedBelow the records below are left out, or a start would restore their entries
     */
    QueueRegistry.Queue registeredBelow(long physicalOffset, long deletedBelow) throws IOException {
        long min = minOffset;
        long end = maxOffset;
        if (deletedBelow > 0 && firstPhysicalOffset(min) < deletedBelow) {
            min = firstKept(deletedBelow, min, end);
        }
        long last = lastPhysicalOffset();
        if (last >= physicalOffset) {
            end = firstKeptNearEnd(physicalOffset, min, end);
            if (end == min) {
                return QueueRegistry.Queue.without(topic, queueId, Math.max(min, numberedBelow));
            }
            last = storedPhysicalOffset(end - 1);
        }
        return new QueueRegistry.Queue(
                topic,
                queueId,
                min,
                firstPhysicalOffset(min),
                end,
                last,
                end,
                QueueRegistry.Queue.ON_DISK,
                Math.max(end, numberedBelow));
    }

    /** Caches the physical offset of the first entry, to avoid reading it. */
    void beginsAs(QueueRegistry.Queue known) {
        first = new First(known.minOffset(), known.firstPhysicalOffset());
    }

    /** Physical offset in the first entry; read from a file only if it has changed. */
    private long firstPhysicalOffset(long min) throws IOException {
        if (first.queueOffset() != min) {
            first = new First(min, min == maxOffset ? 0 : storedPhysicalOffset(min));
        }
        return first.physicalOffset();
    }

    /** Physical offset of the first or the last entry if that is in memory, or else -1. */
    public long knownPhysicalOffset(long queueOffset) {
        if (isPacked() || !hasPlace(queueOffset)) {
            return -1;
        }
        First known = first;
        if (known.queueOffset() == queueOffset && known.physicalOffset() > 0) {
            return known.physicalOffset();
        }
        long last = lastPhysicalOffset(); // before maxOffset, which only grows
        return queueOffset == maxOffset - 1 && last > 0 ? last : -1;
    }

    /** Physical offset of the last entry. */
    public long lastPhysicalOffset() {
        lock.lock();
        try {
            TailBuffer buffer = tail;
            int index = (int) (maxOffset - 1 - buffer.firstOffset());
            return index < 0 ? restingLast : EntryBuffer.physicalOffset(buffer.entries(), index);
        } finally {
            lock.unlock();
        }
    }

    /** Drops the entries of records below a physical offset; their files are deleted later. */
    void beginAt(long physicalOffset) throws IOException {
        long begin = firstKept(physicalOffset, minOffset, maxOffset);
        lock.lock();
        try {
            minOffset = Math.max(minOffset, begin);
        } finally {
            lock.unlock();
        }
    }

    /** Durably removes the entries from an offset on. On the dispatch thread, while no flush runs, and right before it adds one. */
    void endAt(long queueOffset) throws IOException {
        long end = maxOffset;
        forgetFrom(queueOffset);
        files.erase(directory, queueOffset, end);
    }

    final void forgetFrom(long queueOffset) throws IOException {
        writeOut();
        lock.lock();
        try {
            replaceTail(TailBuffer.empty(queueOffset));
            maxOffset = queueOffset;
            writtenOffset = queueOffset;
            forcedOffset = Math.min(forcedOffset, queueOffset);
            compared = Compared.NONE;
        } finally {
            lock.unlock();
        }
    }

    boolean isDeleted() {
        return deleted;
    }

    /** Deletes the files; readers then find nothing. */
    void delete() throws IOException {
        lock.lock();
        try {
            deleted = true;
            minOffset = maxOffset;
            replaceTail(TailBuffer.empty(maxOffset));
        } finally {
            lock.unlock();
        }
        files.delete(directory);
    }

    /**
     * Deletes the files whose messages are gone, oldest first, each durably before the next. The
     * newest file always stays, to keep the next offset. Returns the number of deleted files. One
     * thread at a time.
     */
    int deleteDeadFiles() throws IOException {
        long newest = files.fileOf(Math.max(0, maxOffset - 1));
        if (deleted || newest == 0) {
            return 0;
        }
        long keepFrom = Math.min(files.fileOf(minOffset()), newest);
        if (keepFrom <= deadFilesBelow) {
            return 0;
        }
        int count = files.deleteBelow(directory, keepFrom);
        deadFilesBelow = keepFrom;
        return count;
    }

    // ---- reading

    /**
     * Reads as many entries from an offset on as exist and fit. Hot: from memory, or one system
     * call per file.
     *
     * <p>Damaged entries are first restored from the log. If that takes long, fewer entries are
     * returned: read again.
     *
     * @param from at least minOffset
     * @param max maximum number of entries
     */
    public void read(long from, int max, EntryBuffer target) throws IOException {
        long inMemory = tail.firstOffset();
        readStored(from, max, target);
        int inFiles = (int) Math.min(target.count(), inMemory - from);
        if (inFiles <= 0) {
            return;
        }
        long newest = lastPhysicalOffset();
        if (target.areAscending(newest)) {
            return;
        }
        long comparedBelow = from;
        for (int i = 0; i < inFiles; i++) {
            if (from + i >= comparedBelow && target.isSuspicious(i, newest)) {
                comparedBelow = compare(from + i);
                if (comparedBelow == from + i) {
                    target.cut(i);
                    return;
                }
                readStored(from, max, target);
            }
        }
    }

    /** Whether the entries from an offset on are read without a file. */
    public boolean isInMemory(long queueOffset) {
        return queueOffset >= tail.firstOffset();
    }

    /** Brings about so many entries into the page cache, and returns the queue offset behind them. */
    public long preload(long from, int count) throws IOException {
        long end = Math.min(from + count, tail.firstOffset());
        files.preload(directory, from, end);
        return isInMemory(end) ? maxOffset : end;
    }

    /** Reads one entry, however long it takes to restore it; none if it was deleted. */
    public void readOne(long queueOffset, EntryBuffer target) throws IOException {
        do {
            read(queueOffset, 1, target);
        } while (target.count() == 0 && hasPlace(queueOffset));
    }

    /**
     * Restores an entry that does not match its record.
     *
     * @return whether the entry now agrees with the log; if not, more of the log must be read: call
     *     again
     */
    public boolean compareWithLog(long queueOffset) throws IOException {
        return compare(queueOffset) > queueOffset;
    }

    /**
     * Compares an entry and the following ones with the log, only once: where the log is damaged
     * they stay suspicious.
     *
     * @return end of the entries that agree with the log
     */
    private long compare(long queueOffset) throws IOException {
        Compared before = compared;
        if (queueOffset >= before.from() && queueOffset < before.to()) {
            return before.to();
        }
        long below = repair.repair(this, queueOffset);
        if (below > queueOffset) {
            boolean goesOn = queueOffset == before.to();
            compared = new Compared(goesOn ? before.from() : queueOffset, below);
        }
        return below;
    }

    /** Whether the stored entry at an offset points to a record. */
    boolean pointsTo(long queueOffset, long physicalOffset) throws IOException {
        EntryBuffer entry = new EntryBuffer(1);
        readStored(queueOffset, 1, entry);
        return entry.count() > 0
                && entry.hasMessage(0)
                && entry.physicalOffset(0) == physicalOffset;
    }

    /** Restores an entry without a message, whose record was repaired; on the dispatch thread. */
    void restoreBlank(DispatchRecord record) throws IOException {
        long queueOffset = record.queueOffset();
        EntryBuffer entry = new EntryBuffer(1);
        readStored(queueOffset, 1, entry);
        if (entry.count() > 0 && !entry.hasMessage(0)) {
            letGoOfTail(); // only entries in files are restored
            compared = Compared.NONE;
            readOne(queueOffset, entry);
        }
    }

    /** Reads entries from memory and files without checking them. */
    void readStored(long from, int max, EntryBuffer target) throws IOException {
        target.clear();
        long end = Math.min(maxOffset, from + Math.min(max, target.capacity()));
        TailBuffer buffer = tail; // after maxOffset: whatever is not in this buffer is in a file
        long at = Math.max(0, from);
        long inFiles = Math.min(end, buffer.firstOffset());
        if (at < inFiles) {
            files.read(directory, at, inFiles, target);
            at = inFiles;
        }
        if (at < end) {
            target.copyFrom(buffer.entries(), (int) (at - buffer.firstOffset()), (int) (end - at));
        }
    }

    /** Counts the blank entries where a search in the log has ended. They point to the record behind them. */
    long blanksOfGapAt(long queueOffset, EntryBuffer entry) throws IOException {
        return blanksFrom(queueOffset, 1, entry);
    }

    final long blanksFrom(long queueOffset, int step, EntryBuffer entry) throws IOException {
        long blanks = 0;
        for (long at = queueOffset; hasPlace(at); at += step, blanks++) {
            readStored(at, 1, entry);
            if (entry.count() == 0 || entry.hasMessage(0)) {
                break;
            }
        }
        return blanks;
    }

    /** Whether it has a unit for each record, and not an entry for each message. */
    public final boolean isPacked() {
        return this instanceof BatchQueue;
    }

    /** Whether a record belongs to this queue, or may belong to several. Hot: allocates nothing. */
    public boolean mayHold(RecordScanner record) {
        return record.queueId() == queueId && record.hasTopic(topic)
                || RecordPlaces.mayHaveOthers(record, topic);
    }

    Path directory() {
        return directory;
    }

    /** The last known {@link #minOffset}, without recomputing it. */
    long firstKnown() {
        return minOffset;
    }

    /** Whether there is an entry at an offset, valid or not. */
    boolean hasPlace(long queueOffset) {
        return !deleted && queueOffset >= minOffset && queueOffset < maxOffset;
    }
}
