package io.apogeemq.store.recovery;

import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogPeek;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.Dispatcher;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.EntryBuffer;
import io.apogeemq.store.repair.Repairer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log from an offset on, verifies and dispatches every record, finds the end of the log,
 * and truncates the rest.
 *
 * <pre>
 * at a position is     then
 *   a record           go on behind it
 *   a blank filler     go on in the next file
 *   anything else      a whole record further on? the range between is damage: repaired, or reported and skipped
 *                      none?                      the end of the log: the rest is zeroed, durably
 * </pre>
 *
 * If the log ends within a client batch, the batch was never acknowledged: the log then ends before
 * it.
 *
 * <p>Only the framing and the checksum of a record are checked, not its content.
 */
final class CommitLogRecovery {

    private static final Logger log = LoggerFactory.getLogger(CommitLogRecovery.class);

    private static final long REPAIRED = -1;

    private final StoreFiles files;
    private final MappedFileQueue segments;
    private final Dispatcher dispatcher;
    private final ConsumeQueueTable queues;
    private final DamageReport damage;
    private final Repairer repairer;
    private final int searchBytes;
    private final long flushedOffset;

    private long records;
    private long resumeAt; // where the reading goes on after a repair
    private long triedBelow; // damage below could not be repaired
    private long queuesFrom;
    private long batchesBelow; // batches that begin below have been checked

    /**
     * @param searchBytes number of consecutive zero bytes after which the rest of a file counts as
     *     empty
     * @param flushedOffset the log was flushed below this
     */
    CommitLogRecovery(
            StoreFiles files,
            MappedFileQueue segments,
            Dispatcher dispatcher,
            ConsumeQueueTable queues,
            DamageReport damage,
            Repairer repairer,
            int searchBytes,
            long flushedOffset) {
        this.files = files;
        this.segments = segments;
        this.dispatcher = dispatcher;
        this.queues = queues;
        this.damage = damage;
        this.repairer = repairer;
        this.searchBytes = searchBytes;
        this.flushedOffset = flushedOffset;
    }

    long recordsScanned() {
        return records;
    }

    /**
     * Finds the end of the log.
     *
     * @param from a record boundary to begin at
     * @param dispatchFrom records from here on are dispatched
     * @param queuesFromOffset records from here on may be missing in the queues
     * @param trustEmptyTail whether zeros end the log without a search for later records: after a
     *     clean stop
     */
    long findEnd(long from, long dispatchFrom, long queuesFromOffset, boolean trustEmptyTail)
            throws IOException {
        queuesFrom = queuesFromOffset;
        batchesBelow = 0;
        long end;
        resumeAt = from;
        do {
            end = read(resumeAt, dispatchFrom, trustEmptyTail);
        } while (end == REPAIRED);
        return beforeGap(end);
    }

    /** A file without records, such as the one made in advance, does not continue the log behind a lost file. */
    private long beforeGap(long end) {
        for (int i = segments.fileCount() - 1; i >= 0; i--) {
            if (segments.file(i).firstOffset() < end) {
                return Math.min(end, segments.file(i).endOffset());
            }
        }
        return end;
    }

    /** Returns the end of the log, or {@link #REPAIRED}. */
    private long read(long from, long dispatchFrom, boolean trustEmptyTail) throws IOException {
        LogWalk.Range range = new LogWalk.Range(from, Long.MAX_VALUE, trustEmptyTail, searchBytes);
        try (LogWalk walk = walk(range, dispatcher.scanner());
                LogPeek peek =
                        new LogPeek(
                                files, logFiles(), dispatcher.scanner().another(), bytes -> {})) {
            LogWalk.Step step = walk.next();
            while (step != LogWalk.Step.END) {
                boolean isDamage = step == LogWalk.Step.DAMAGE;
                if (isDamage && isRepaired(walk)) {
                    return REPAIRED;
                }
                if (isDamage || step == LogWalk.Step.RECORD) {
                    long at = isDamage ? walk.rangeTo() : walk.recordOffset();
                    if (!trustEmptyTail && isTornBatch(at, isDamage, peek)) {
                        long end = isDamage ? walk.rangeFrom() : at;
                        log.info("log ended within a batch, dropping the batch logEnd={}", end);
                        return end;
                    }
                }
                if (step == LogWalk.Step.RECORD) {
                    if (walk.recordOffset() >= dispatchFrom) {
                        dispatcher.dispatch();
                    }
                    records++;
                } else if (isDamage) {
                    report(walk);
                }
                step = walk.next();
            }
            return walk.position();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Repairs the damage before the dispatch passes it. */
    private boolean isRepaired(LogWalk walk) throws IOException {
        if (walk.rangeFrom() < triedBelow) {
            return false;
        }
        resumeAt = walk.rangeFrom();
        triedBelow = walk.rangeTo();
        return repairer.repair(resumeAt, resumeAt, Long.MAX_VALUE, dispatcher.scanner().another())
                > 0;
    }

    private LogWalk walk(LogWalk.Range range, RecordScanner scanner) {
        return new LogWalk(files, logFiles(), range, scanner, this::isStale, bytes -> {});
    }

    /**
     * Whether the record belongs to an incomplete batch at the end of the log. If the log continues
     * behind the batch, or the batch was flushed, that is ordinary damage.
     *
     * @param isBehindDamage whether the record follows a damaged part
     */
    private boolean isTornBatch(long physicalOffset, boolean isBehindDamage, LogPeek peek)
            throws IOException {
        RecordScanner found = dispatcher.scanner();
        long end = endOfBatch(found, physicalOffset);
        if (physicalOffset < batchesBelow || end <= flushedOffset) {
            return false;
        }
        batchesBelow = end;
        return !isWhole(found, physicalOffset, isBehindDamage, peek) && !isLogGoingOn(end, peek);
    }

    private static long endOfBatch(RecordScanner record, long physicalOffset) {
        return physicalOffset + record.recordBytes() + record.batchBytesBehind();
    }

    /** Whether the batch of a record is complete. A single message always is. */
    private static boolean isWhole(
            RecordScanner record, long physicalOffset, boolean isBehindDamage, LogPeek peek)
            throws IOException {
        if (isBehindDamage && record.batchBytesBefore() > 0) {
            return false;
        }
        long at = physicalOffset + record.recordBytes();
        long end = endOfBatch(record, physicalOffset);
        while (at < end) {
            if (!peek.isRecord(at)) {
                return false;
            }
            at += peek.scanner().recordBytes();
            if (peek.scanner().batchBytesBehind() != end - at) {
                return true; // not one of our batches
            }
        }
        return true;
    }

    /** Whether a complete message or batch begins there or later. */
    private boolean isLogGoingOn(long physicalOffset, LogPeek peek) throws IOException {
        LogWalk.Range range = new LogWalk.Range(physicalOffset, Long.MAX_VALUE, false, searchBytes);
        RecordScanner scanner = dispatcher.scanner().another();
        try (LogWalk walk = walk(range, scanner)) {
            long lookedBelow = 0;
            boolean isBehindDamage = false;
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD && walk.recordOffset() >= lookedBelow) {
                    if (isWhole(scanner, walk.recordOffset(), isBehindDamage, peek)) {
                        return true;
                    }
                    lookedBelow = endOfBatch(scanner, walk.recordOffset());
                }
                isBehindDamage = step == LogWalk.Step.DAMAGE;
            }
            return false;
        }
    }

    private List<LogFile> logFiles() {
        return segments.snapshot().stream()
                .map(file -> new LogFile(file.path(), file.firstOffset(), file.fileBytes()))
                .toList();
    }

    /** Reports the skipped range, file by file. */
    private void report(LogWalk walk) throws IOException {
        String topic = walk.lostTopic();
        for (LogFile part : logFiles()) {
            long begin = Math.max(walk.rangeFrom(), part.firstOffset());
            long end = Math.min(walk.rangeTo(), part.endOffset());
            if (begin < end) {
                log.error(
                        "log is damaged, skipping to the next valid record file={} from={} to={}"
                                + " topic={} why={}",
                        part.path(),
                        begin,
                        end,
                        topic,
                        walk.why());
                damage.skipped(part.path(), begin, end, topic);
                topic = "";
            }
        }
    }

    /**
     * Remains of a log that was cut here once: their queue has other messages with these numbers already.
     */
    private boolean isStale(RecordScanner scanner) {
        if (scanner.physicalOffset() < queuesFrom || !scanner.isQueued()) {
            return false;
        }
        Optional<ConsumeQueue> queue = queues.find(scanner.topic(), scanner.queueId());
        if (queue.isEmpty() || scanner.queueOffset() >= queue.get().maxOffset()) {
            return false;
        }
        if (scanner.queueOffset() < queue.get().minOffset()) {
            return true;
        }
        EntryBuffer entry = new EntryBuffer(1);
        try {
            queue.get().readOne(scanner.queueOffset(), entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return entry.count() == 0 || entry.physicalOffset(0) != scanner.physicalOffset();
    }

    /** Removes everything behind the end; durable when it returns. */
    void cut(long end) throws IOException {
        if (beginsRecord(end)) {
            damage.tornEnd();
        }
        while (segments.fileCount() > 1 && segments.last().firstOffset() >= end) {
            MappedFile file = segments.removeLast();
            file.release();
            files.delete(file.path());
            // One by one: a power cut must not leave a later file without the one before it.
            files.forceDirectory(file.path().toAbsolutePath().getParent());
            log.info("log file behind the end removed file={}", file.path());
        }
        MappedFile last = segments.last();
        if (end < last.endOffset()) {
            last.cut((int) (end - last.firstOffset()));
        }
    }

    private boolean beginsRecord(long physicalOffset) throws IOException {
        Optional<MappedFile> segment = segments.find(physicalOffset);
        if (segment.isEmpty()) {
            return false;
        }
        ByteBuffer lengthAndMagic = ByteBuffer.allocate(Long.BYTES);
        try (StoreFile file = files.open(segment.get().path())) {
            file.read(lengthAndMagic, physicalOffset - segment.get().firstOffset());
        }
        return lengthAndMagic.getLong(0) != 0;
    }
}
