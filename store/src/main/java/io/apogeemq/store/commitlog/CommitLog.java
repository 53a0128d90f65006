package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.file.FilePreallocator;
import io.apogeemq.store.file.ForceFailed;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The log of all messages, from which everything else in the store can be rebuilt.
 *
 * <p>An append is all or nothing. The record is encoded first; under the append lock it gets its
 * queue offset, physical offset and store time, and is copied to the write buffer. {@link #publish}
 * writes the buffer with one positional write and advances the end of the log. Readers use the
 * mapped file, up to that end.
 *
 * <p>Why not write through the map: the page fault dirties the inode, and every flush then waits
 * for the file system's journal; measured in docs/performance.md.
 *
 * <p>Threads: any thread appends (guarded by {@code appendLock}), writes (guarded by {@code
 * writeLock}, taken before the append lock) and reads. No I/O under the append lock: an appender
 * that needs blocks, buffer space or the next file releases the lock, gets them, and retries.
 *
 * <p>Errors: a full disk refuses the append, with nothing written; anything worse closes the {@link
 * WriteGate}.
 */
public final class CommitLog implements FilePreallocator.Progress {

    /** A few microseconds, about as long as a batch holds the lock. */
    private static final int LOCK_SPINS = 200;

    private final CommitLogConfig config;
    private final MappedFileQueue files;
    private final FilePreallocator preallocator;
    private final QueueOffsets queueOffsets;
    private final WriteGate gate;
    private final Clock clock;
    private final int largestRecordBytes;

    private final ThreadLocal<Appender> appenders;

    /** What an append may have to wait for. */
    private enum Missing {
        NOTHING,
        OPEN_GATE,
        /** The current file is full: close it and roll over to the next. */
        FILE,
        BLOCKS,
        /** The write buffer is full. */
        WRITE
    }

    /** Why an append is refused. */
    private record Refusal(RefusalReason reason, String detail) {}

    private final ReentrantLock writeLock = new ReentrantLock();
    private WriteBuffer spare = new WriteBuffer(); // guarded by writeLock
    private boolean writeFailed; // guarded by writeLock
    private volatile long writtenOffset; // written under writeLock, after the bytes

    private final ReentrantLock appendLock = new ReentrantLock();
    private final RecentAppends recent = new RecentAppends();
    private final DamagedRanges damagedRanges = new DamagedRanges();
    private WriteBuffer waiting = new WriteBuffer(); // guarded by appendLock, exchanged under both
    private volatile long appendedOffset; // written under appendLock
    private volatile MappedFile current; // written under both locks
    private long lastStoreTimestamp; // guarded by appendLock
    private long behindSinceNanos; // guarded by appendLock; 0: the clock is not behind
    private long behindSinceMillis; // guarded by appendLock
    private long appendedMessages; // guarded by appendLock
    private long appendedBytes; // guarded by appendLock
    private long rollOvers; // guarded by appendLock
    private volatile int maxMessageBytes;
    private volatile int maxBatchBytes;
    private final LongAdder refused = new LongAdder();
    private final LongAdder allocationWaits = new LongAdder();

    /**
     * @param files after recovery; appends go to the last one
     * @param writtenOffset end of the log, in the last file or at its end
     * @param lastStoreTimestamp of the newest record; store times never go back, even if the clock
     *     does
     */
    public CommitLog(
            CommitLogConfig config,
            MappedFileQueue files,
            long writtenOffset,
            long lastStoreTimestamp,
            QueueOffsets queueOffsets,
            WriteGate gate,
            Clock clock,
            Loops loops) {
        this.config = config;
        this.maxMessageBytes = config.maxMessageBytes();
        this.maxBatchBytes = config.maxBatchBytes();
        this.files = files;
        this.writtenOffset = writtenOffset;
        this.appendedOffset = writtenOffset;
        this.waiting.restart(writtenOffset);
        this.lastStoreTimestamp = lastStoreTimestamp;
        this.current = files.last();
        this.queueOffsets = queueOffsets;
        this.gate = gate;
        this.clock = clock;
        boolean withCrc = config.appendPropertyCrc();
        this.appenders = ThreadLocal.withInitial(() -> new Appender(withCrc));
        this.largestRecordBytes = config.fileBytes() - RecordLayout.BLANK_BYTES;
        this.preallocator =
                new FilePreallocator(
                        config.files(),
                        config.directory(),
                        config.fileBytes(),
                        config.preallocateBytes(),
                        config.forcesBlocks(),
                        this,
                        loops);
    }

    /** Starts preallocation. */
    public void start() {
        preallocator.start();
        preallocator.wake();
    }

    // ---- append

    /** Changes the limits of {@link CommitLogConfig}. Any thread. */
    public void limitSizes(int messageBytes, int batchBytes) {
        if (messageBytes <= 0 || batchBytes < messageBytes || batchBytes > largestRecordBytes) {
            throw new IllegalArgumentException(
                    "a log file can't hold a message of '" + messageBytes + "' bytes");
        }
        maxMessageBytes = messageBytes;
        maxBatchBytes = batchBytes;
    }

    /**
     * Appends one message. Hot path: no allocation, one copy under one lock, no system call except
     * the clock. The message is visible and may be acknowledged after {@link #publish}.
     */
    public void stage(AppendRequest request, AppendReceipt receipt) {
        int bodyLength = request.body().remaining();
        QueueOffsets.OfTopic topic = queueOffsets.topic(request.topic());
        RefusalReason bad = check(topic.utf8().length, request.queueId());
        boolean isCopy = request.preparedTransactionOffset() != 0; // the limit may be lower by now
        if (bad == null && bodyLength > maxMessageBytes && !isCopy) {
            bad = RefusalReason.MESSAGE_TOO_LARGE;
        }
        if (bad != null) {
            refuse(receipt, bad, Refusals.text(bad, request, maxMessageBytes));
            return;
        }
        Appender appender = appenders.get();
        RecordWriter writer = appender.record();
        if (!writer.compose(request, topic.utf8())) {
            bad = RefusalReason.PROPERTIES_TOO_LARGE;
            refuse(receipt, bad, Refusals.text(bad, request, maxMessageBytes));
            return;
        }
        int recordBytes = writer.recordBytes();
        boolean isPlain = isPlain(request.sysFlag());
        boolean numbered = SysFlag.isQueued(request.sysFlag());

        Optional<Refusal> refusal =
                lockWithRoom(recordBytes, isCopy || (!gate.isOpen() && isJournal(request.topic())));
        if (refusal.isPresent()) {
            refuse(receipt, refusal.get().reason(), refusal.get().detail());
            return;
        }
        long at;
        long queueOffset;
        long storeTimestamp;
        try {
            at = appendedOffset;
            topic = queueOffsets.current(topic, request.topic());
            queueOffset = numbered ? topic.next(request.queueId()) : 0;
            storeTimestamp = storeTime();
            writer.copyTo(waiting.bytes(), waiting.length(), queueOffset, at, storeTimestamp);
            if (numbered) {
                topic.numbered(request.queueId(), queueOffset + 1, at);
            }
            if (isPlain) {
                recent.add(
                        request.topic(),
                        request.queueId(),
                        queueOffset,
                        at,
                        recordBytes,
                        storeTimestamp,
                        writer.keys());
            }
            appended(recordBytes, 1);
        } finally {
            appendLock.unlock();
        }
        appender.appendedUpTo(at + recordBytes);
        receipt.stored(at, queueOffset, recordBytes, storeTimestamp);
    }

    /** Appends a client batch: all messages contiguously in one file, or none. */
    public BatchOutcome stageBatch(BatchAppendRequest request) {
        QueueOffsets.OfTopic topic = queueOffsets.topic(request.topic());
        RefusalReason bad = check(topic.utf8().length, request.queueId());
        if (bad != null) {
            return refuseBatch(bad, Refusals.text(bad, request.topic(), request.queueId()));
        }
        Appender appender = appenders.get();
        BatchWriter writer = appender.batch();
        int maxBytes = Math.min(largestRecordBytes, maxBatchBytes);
        if (!writer.compose(request, topic.utf8(), maxBytes, largestRecordBytes)) {
            return refuseBatch(writer.problem(), writer.problemText());
        }
        int totalBytes = writer.totalBytes();
        boolean isPlain = isPlain(request.sysFlag());
        int step = SysFlag.isQueued(request.sysFlag()) ? 1 : 0;

        Optional<Refusal> refusal = lockWithRoom(totalBytes, false);
        if (refusal.isPresent()) {
            return refuseBatch(refusal.get().reason(), refusal.get().detail());
        }
        long at;
        long firstQueueOffset;
        long storeTimestamp;
        try {
            at = appendedOffset;
            topic = queueOffsets.current(topic, request.topic());
            firstQueueOffset = step == 0 ? 0 : topic.next(request.queueId());
            storeTimestamp = storeTime();
            writer.copyTo(
                    waiting.bytes(), waiting.length(), firstQueueOffset, step, at, storeTimestamp);
            if (step > 0) {
                topic.numbered(request.queueId(), firstQueueOffset + writer.count(), at);
            }
            if (isPlain) {
                writer.tell(recent, request, firstQueueOffset, at, storeTimestamp);
            }
            appended(totalBytes, writer.count());
        } finally {
            appendLock.unlock();
        }
        appender.appendedUpTo(at + totalBytes);
        return new BatchOutcome.Appended(
                writer.physicalOffsets(at), firstQueueOffset, at + totalBytes, storeTimestamp);
    }

    /**
     * Takes the append lock once there is room for the given bytes; the caller releases it. If
     * there can't be room, returns the reason, without the lock.
     */
    private Optional<Refusal> lockWithRoom(int bytes, boolean isCopy) {
        while (true) {
            Missing missing = Missing.OPEN_GATE;
            lockAppends();
            try {
                missing = missingFor(bytes, isCopy);
            } finally {
                if (missing != Missing.NOTHING) {
                    appendLock.unlock();
                }
            }
            if (missing == Missing.NOTHING) {
                return Optional.empty();
            }
            Optional<Refusal> refusal = makeRoom(missing, bytes);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
    }

    /** Spins for some microseconds before it blocks. */
    private void lockAppends() {
        for (int i = 0; i < LOCK_SPINS; i++) {
            if (appendLock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        appendLock.lock();
    }

    /** What an append of this size has to wait for. Append lock held. */
    private Missing missingFor(int bytes, boolean isCopy) {
        if (!gate.isOpen() && !(isCopy && gate.isOpenToCopies())) {
            return Missing.OPEN_GATE;
        }
        MappedFile file = current;
        int position = (int) (appendedOffset - file.firstOffset());
        int needed = position + bytes + RecordLayout.BLANK_BYTES; // leave room for the filler
        if (needed > config.fileBytes()) {
            return Missing.FILE;
        }
        int allocated = file.allocatedEnd();
        if (needed > allocated) {
            return Missing.BLOCKS;
        }
        if (!waiting.hasRoom(bytes)) {
            return Missing.WRITE;
        }
        if (needed + preallocator.lowWaterBytes() > Math.min(allocated, config.fileBytes())) {
            preallocator.wake();
        }
        return Missing.NOTHING;
    }

    private void appended(int bytes, int messages) {
        waiting.added(bytes);
        appendedMessages += messages;
        appendedBytes += bytes;
        appendedOffset = waiting.end();
    }

    /** Provides what is missing, or returns why that is impossible. Append lock not held. */
    private Optional<Refusal> makeRoom(Missing missing, int bytes) {
        return switch (missing) {
            case NOTHING -> throw new AssertionError("nothing is missing");
            case OPEN_GATE -> gate.closed().map(why -> new Refusal(why.reason(), why.detail()));
            case WRITE -> {
                drain();
                yield Optional.empty();
            }
            case FILE, BLOCKS -> allocate(missing, bytes);
        };
    }

    private Optional<Refusal> allocate(Missing missing, int bytes) {
        allocationWaits.increment();
        try {
            MappedFile file = current;
            int position = (int) Math.max(0, appendedOffset - file.firstOffset());
            if (missing == Missing.FILE) {
                preallocator.require(file, position + RecordLayout.BLANK_BYTES);
                preallocator.prepareNext(file.endOffset());
                rollOver(file, bytes);
            } else {
                preallocator.require(file, position + bytes + RecordLayout.BLANK_BYTES);
            }
            return Optional.empty();
        } catch (ForceFailed e) {
            onForceFailed(e); // closes the gate; the retry then refuses
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    new Refusal(
                            RefusalReason.DISK_FULL,
                            "no room for a record of "
                                    + bytes
                                    + " bytes on the disk of '"
                                    + config.directory()
                                    + "': "
                                    + e.getMessage()
                                    + "; messages are accepted again when there is space: delete"
                                    + " something there, or lower fileReservedTime"));
        }
    }

    /** Closes a file that has no room for this many bytes, and rolls over to the next. */
    private void rollOver(MappedFile full, int bytes) {
        writeLock.lock();
        try {
            writeWaiting();
            appendLock.lock();
            try {
                int position = (int) (appendedOffset - full.firstOffset());
                boolean isStillFull =
                        current == full
                                && waiting.isEmpty()
                                && !writeFailed
                                && position + bytes + RecordLayout.BLANK_BYTES > config.fileBytes()
                                && full.allocatedEnd()
                                        >= Math.min(
                                                position + RecordLayout.BLANK_BYTES,
                                                config.fileBytes());
                Optional<MappedFile> next =
                        isStillFull && closeFile(full, position)
                                ? preallocator.takeNext(full.endOffset())
                                : Optional.empty();
                next.ifPresent(this::continueIn);
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Both locks held; everything before is written. */
    private void continueIn(MappedFile next) {
        files.add(next);
        current = next;
        waiting.restart(next.firstOffset());
        appendedOffset = next.firstOffset();
        writtenOffset = next.firstOffset();
        rollOvers++;
    }

    /**
     * Writes the filler, not through the map, where a disk error would be a SIGBUS instead of an
     * exception.
     */
    private boolean closeFile(MappedFile file, int position) {
        int room = config.fileBytes() - position;
        if (room < RecordLayout.BLANK_BYTES) {
            return true;
        }
        ByteBuffer filler = ByteBuffer.allocate(RecordLayout.BLANK_BYTES);
        filler.putInt(RecordLayout.TOTAL_SIZE, room);
        filler.putInt(RecordLayout.MAGIC, RecordLayout.MAGIC_BLANK);
        try {
            file.write(filler, position);
            return true;
        } catch (IOException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be closed", e);
            return false;
        }
    }

    // ---- write

    /**
     * Writes all staged records, of any thread, and publishes them.
     *
     * @return whether this thread's records are in the log; if not, the gate is closed and none of
     *     them may be acknowledged
     */
    public boolean publish() {
        Appender appender = appenders.get();
        long mine = appender.appendedEnd();
        if (mine <= writtenOffset) {
            return true;
        }
        drain();
        boolean isWritten = mine <= writtenOffset;
        appender.appendedUpTo(0);
        return isWritten;
    }

    private void drain() {
        // An interrupt during the write would close the channel for all threads.
        boolean wasInterrupted = Thread.interrupted();
        writeLock.lock();
        try {
            writeWaiting();
        } finally {
            writeLock.unlock();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Write lock held. */
    private void writeWaiting() {
        WriteBuffer full;
        appendLock.lock();
        try {
            if (waiting.isEmpty() || writeFailed) {
                return;
            }
            full = waiting;
            waiting = spare;
            waiting.restart(full.end());
        } finally {
            appendLock.unlock();
        }
        spare = full;
        MappedFile file = current;
        try {
            file.write(full.content(), (int) (full.start() - file.firstOffset()));
            writtenOffset = full.end();
        } catch (IOException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be written", e);
        }
    }

    // ---- a master's log

    /** The file that takes the next bytes of a master's log, with blocks for this many. */
    MappedFile fileFor(int bytes) throws IOException {
        try {
            MappedFile file = current;
            if (writtenOffset == file.endOffset()) {
                file = fileBehind(file);
            }
            int needed = (int) (writtenOffset - file.firstOffset()) + bytes;
            int allocated = file.allocatedEnd();
            if (needed > allocated) {
                allocationWaits.increment();
                preallocator.require(file, needed);
            } else if (needed + preallocator.lowWaterBytes()
                    > Math.min(allocated, config.fileBytes())) {
                preallocator.wake();
            }
            return file;
        } catch (ForceFailed e) {
            onForceFailed(e);
            throw e;
        }
    }

    private MappedFile fileBehind(MappedFile full) throws IOException {
        preallocator.prepareNext(full.endOffset());
        writeLock.lock();
        try {
            appendLock.lock();
            try {
                MappedFile next =
                        preallocator
                                .takeNext(full.endOffset())
                                .orElseThrow(() -> new IOException("the next log file is missing"));
                continueIn(next);
                return next;
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Checks bytes of a master's log and numbers their records, under the append lock. */
    interface ReceivedBytes {

        /** Returns the number of bytes that belong to the log. */
        int check();
    }

    /**
     * Appends bytes of a master's log as they are; {@link #fileFor} has made room.
     *
     * @return how many were appended
     */
    int appendChecked(ByteBuffer bytes, ReceivedBytes received) throws IOException {
        writeLock.lock();
        try {
            int count;
            appendLock.lock();
            try {
                count = received.check();
                appendedOffset = writtenOffset + count;
                waiting.restart(appendedOffset);
            } finally {
                appendLock.unlock();
            }
            if (count > 0) {
                writeReceived(bytes.position(0).limit(count), appendedOffset);
            }
            return count;
        } finally {
            bytes.clear();
            writeLock.unlock();
        }
    }

    private void writeReceived(ByteBuffer bytes, long end) throws IOException {
        MappedFile file = current;
        try {
            file.write(bytes, (int) (writtenOffset - file.firstOffset()));
            writtenOffset = end;
        } catch (IOException e) {
            writeFailed = true;
            gate.failStop("log file '" + file.path() + "' could not be written", e);
            throw e;
        }
    }

    /** Closes the current file as the master did. */
    void closeCurrent() throws IOException {
        writeLock.lock();
        try {
            MappedFile file = current;
            if (!closeFile(file, (int) (writtenOffset - file.firstOffset()))) {
                throw new IOException("log file '" + file.path() + "' could not be closed");
            }
            appendLock.lock();
            try {
                appendedOffset = file.endOffset();
                waiting.restart(appendedOffset);
                writtenOffset = appendedOffset;
            } finally {
                appendLock.unlock();
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Takes over queue offset and store time of a master's record; append lock held. Hot. */
    void received(RecordScanner record, String topic) {
        lastStoreTimestamp = Math.max(lastStoreTimestamp, record.storeTimestamp());
        int queueId = record.queueId();
        if (record.isQueued() && queueId >= 0 && queueId <= AppendRequest.MAX_QUEUE_ID) {
            queueOffsets
                    .topic(topic)
                    .numbered(
                            queueId,
                            record.queueOffset() + record.messages(),
                            record.physicalOffset());
        }
    }

    /** The same for a record of RocketMQ that belongs to more queues; append lock held. */
    void receivedInLightQueues(RecordScanner record) {
        for (LightQueues.Place place : LightQueues.of(record)) {
            queueOffsets
                    .topic(place.queue())
                    .numbered(0, place.queueOffset() + 1, record.physicalOffset());
        }
    }

    /** Damage that came with a master's log. */
    public DamagedRanges damagedRanges() {
        return damagedRanges;
    }

    // ---- store time

    /**
     * Store times never go back. After the system clock was set back they run a tenth slower than
     * real time until it has caught up, because delays are counted from them.
     */
    private long storeTime() {
        long now = clock.millis();
        if (now >= lastStoreTimestamp) {
            behindSinceNanos = 0;
            lastStoreTimestamp = now;
            return now;
        }
        return slowTime();
    }

    private long slowTime() {
        long nanos = clock.nanoTime();
        if (behindSinceNanos == 0) {
            behindSinceNanos = nanos == 0 ? 1 : nanos;
            behindSinceMillis = lastStoreTimestamp;
        }
        long passed = (nanos - behindSinceNanos) / 1_000_000;
        lastStoreTimestamp = Math.max(lastStoreTimestamp, behindSinceMillis + passed - passed / 10);
        return lastStoreTimestamp;
    }

    /** The store time that a record would get now. */
    public long now() {
        lockAppends();
        try {
            return storeTime();
        } finally {
            appendLock.unlock();
        }
    }

    /** The broker's own small records are accepted as copies are: old files can't go without them. */
    private static boolean isJournal(String topic) {
        return topic.equals(TopicName.TRANSACTION_OP)
                || (topic.startsWith(TopicName.SYSTEM_PREFIX)
                        && !topic.equals(TopicName.TIMER_WHEEL));
    }

    /** Whether {@link RecentAppends} holds all that the dispatch needs for such a record. */
    private static boolean isPlain(int sysFlag) {
        return (sysFlag & (SysFlag.TRANSACTION_MASK | SysFlag.INNER_BATCH)) == 0;
    }

    private static RefusalReason check(int topicBytes, int queueId) {
        boolean good =
                topicBytes > 0
                        && topicBytes <= RecordLayout.MAX_TOPIC_BYTES
                        && queueId >= 0
                        && queueId <= AppendRequest.MAX_QUEUE_ID;
        return good ? null : RefusalReason.BAD_ADDRESS;
    }

    private void refuse(AppendReceipt receipt, RefusalReason reason, String detail) {
        refused.increment();
        receipt.refused(reason, detail);
    }

    private BatchOutcome refuseBatch(RefusalReason reason, String detail) {
        refused.increment();
        return new BatchOutcome.Refused(reason, detail);
    }

    // ---- positions

    @Override
    public MappedFile currentFile() {
        return current;
    }

    /** Nothing is preallocated while space is short: the rest is reserved for small files. */
    @Override
    public boolean mayGrow() {
        return gate.hasSpace();
    }

    @Override
    public boolean grow(WriteGate.Growth step) throws IOException {
        return gate.grow(step);
    }

    /** End of the log: everything below is completely written. */
    public long writtenOffset() {
        return writtenOffset;
    }

    @Override
    public long appendedOffset() {
        return appendedOffset;
    }

    @Override
    public void onForceFailed(ForceFailed cause) {
        gate.failStop("the log could not be flushed to disk", cause);
    }

    /** Why the log can't grow now; empty if it can. */
    public String trouble() {
        return preallocator.trouble();
    }

    /** End of the allocated blocks of the newest file. */
    public long allocatedOffset() {
        MappedFile file = current;
        return file.firstOffset() + file.allocatedEnd();
    }

    /** Start offset of the log. */
    public long minOffset() {
        return files.minOffset();
    }

    public MappedFileQueue files() {
        return files;
    }

    /** The latest appends, for the dispatch. */
    public RecentAppends recent() {
        return recent;
    }

    /**
     * Deletes the oldest file, durably; open slices of it stay valid. Its content must be flushed,
     * dispatched and covered by the checkpoint. One thread at a time.
     *
     * @return the file; the disk gets its space back when the last lease ends
     * @throws IOException if the file could not be deleted; may be retried
     */
    public MappedFile deleteFirst() throws IOException {
        MappedFile first = files.first();
        if (first == current) {
            throw new IllegalStateException("the newest log file is never deleted");
        }
        config.files().delete(first.path());
        config.files().forceDirectory(config.directory()); // before a newer file is deleted
        appendLock.lock();
        try {
            files.removeFirst();
        } finally {
            appendLock.unlock();
        }
        first.release();
        return first;
    }

    /** Queue offset of the next message of a queue. */
    public long nextQueueOffset(String topic, int queueId) {
        appendLock.lock();
        try {
            return queueOffsets.next(topic, queueId);
        } finally {
            appendLock.unlock();
        }
    }

    /** Raises the next queue offset of a queue. */
    public void raiseNextQueueOffset(String topic, int queueId, long next) {
        appendLock.lock();
        try {
            queueOffsets.raise(topic, queueId, next);
        } finally {
            appendLock.unlock();
        }
    }

    /** Physical offset of the last record appended to a topic since the store was opened, or -1. */
    public long lastRecord(String topic) {
        appendLock.lock();
        try {
            return queueOffsets.lastRecord(topic);
        } finally {
            appendLock.unlock();
        }
    }

    /**
     * Forgets the next queue offsets of a topic without queues, unless the log still has a record
     * that may not be dispatched yet.
     *
     * @return whether they are forgotten
     */
    public boolean forgetNumbering(String topic) {
        appendLock.lock();
        try {
            return queueOffsets.forget(topic, files.minOffset());
        } finally {
            appendLock.unlock();
        }
    }

    /** Visits every queue of a topic that has a next offset, under the append lock. */
    public void forEachQueue(String topic, QueueOffsets.Visitor visitor) {
        appendLock.lock();
        try {
            queueOffsets.forEach(topic, visitor);
        } finally {
            appendLock.unlock();
        }
    }

    /** Visits every queue that has a next offset, under the append lock; used on close. */
    public void forEachQueue(QueueOffsets.Visitor visitor) {
        appendLock.lock();
        try {
            queueOffsets.forEach(visitor);
        } finally {
            appendLock.unlock();
        }
    }

    /**
     * Flushes a range of the log, file by file.
     *
     * @throws IOException if the flush failed: what is on disk is then unknown
     */
    public void force(long from, long to) throws IOException {
        long at = from;
        while (at < to) {
            Optional<MappedFile> found = files.find(at);
            if (found.isEmpty()) {
                throw new IOException("log offset '" + at + "' is in no file");
            }
            MappedFile file = found.get();
            if (!file.tryLease()) {
                throw new IOException("log file '" + file.path() + "' is being deleted");
            }
            try {
                int length = (int) (Math.min(to, file.endOffset()) - at);
                file.force((int) (at - file.firstOffset()), length);
                at += length;
            } finally {
                file.release();
            }
        }
    }

    public long appendedMessages() {
        appendLock.lock();
        try {
            return appendedMessages;
        } finally {
            appendLock.unlock();
        }
    }

    public long appendedBytes() {
        appendLock.lock();
        try {
            return appendedBytes;
        } finally {
            appendLock.unlock();
        }
    }

    public long rollOvers() {
        appendLock.lock();
        try {
            return rollOvers;
        } finally {
            appendLock.unlock();
        }
    }

    public long refusedAppends() {
        return refused.sum();
    }

    public long allocationWaits() {
        return allocationWaits.sum();
    }

    /** Writes the buffer and stops preallocation. The files stay open until {@link #closeFiles}. */
    public void stop() {
        drain(); // later appends find the gate closed
        preallocator.close();
    }

    /** Releases the files; open slices stay valid. */
    public void closeFiles() {
        files.close();
    }
}
