package io.apogeemq.store.dispatch;

import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.commitlog.TopicNames;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Rereads records of the log to rebuild derived data. Skips damaged and deleted parts.
 *
 * <pre>
 * while (at &lt; end) {
 *     if (replay.read(at, end)) {
 *         use(replay.record());
 *     }
 *     at = replay.next();
 * }
 * </pre>
 *
 * <p>Threads: confined to one thread at a time; log files may be added and deleted meanwhile.
 */
public final class LogReplay {

    /** Bytes that one call searches for the next record behind a damaged one. */
    private static final int SEARCH_BYTES = 4 << 20;

    private static final int PAGE_BYTES = 4096;

    private final MappedFileQueue log;
    private final RecordProbe probe;
    private final TagsCodes tagsCodes;
    private final DispatchRecord record;
    private final TopicNames topics = new TopicNames();
    private LongConsumer awaitRepair; // null: damage is skipped at once
    private long next;

    /**
     * @param checksumsFrom from this physical offset on a record without a checksum of the whole is damaged
     */
    public LogReplay(MappedFileQueue log, List<Duration> delayLevels, LongSupplier checksumsFrom) {
        this(log, new TagsCodes(delayLevels), new RecordScanner(checksumsFrom));
    }

    /** A replay of an empty log. */
    public static LogReplay ofNothing() {
        return new LogReplay(new MappedFileQueue(), List.of(), () -> Long.MAX_VALUE);
    }

    LogReplay(MappedFileQueue log, TagsCodes tagsCodes, RecordScanner scanner) {
        this.log = log;
        this.tagsCodes = tagsCodes;
        this.probe = new RecordProbe(scanner);
        this.record = new DispatchRecord(scanner);
    }

    /** Lets reads call this at a damaged offset, and try once more before they skip it. */
    public LogReplay waitingWith(LongConsumer repair) {
        awaitRepair = repair;
        return this;
    }

    /**
     * Reads the record at an offset.
     *
     * @param limit end of the readable log, exclusive
     * @return whether there is a valid record
     */
    public boolean read(long at, long limit) {
        boolean isValid = readOnce(at, limit);
        if (isValid || awaitRepair == null) {
            return isValid;
        }
        awaitRepair.accept(at);
        return readOnce(at, limit);
    }

    private boolean readOnce(long at, long limit) {
        Optional<MappedFile> found = log.find(at);
        if (found.isEmpty() || !found.get().tryLease()) {
            next = nextFile(at, limit);
            return false;
        }
        MappedFile file = found.get();
        try {
            long end = Math.min(file.endOffset(), limit);
            RecordCheck check = probe.inspect(file, at, end);
            if (check == RecordCheck.VALID) {
                RecordScanner scanner = probe.scanner();
                record.readScanned(topics.of(scanner.topicArray(), scanner.topicBytes()));
                if (tagsCodes.isByDelay(record.topic())) {
                    record.setTagsCode(tagsCodes.of(scanner));
                }
                next = at + record.recordBytes();
                return true;
            }
            boolean isFileEnd = check == RecordCheck.BLANK || end - at < Long.BYTES;
            next = isFileEnd ? end : nextRecord(file, probe.behindDamage(file, at, end), end);
            return false;
        } finally {
            file.release();
        }
    }

    /** The record found by {@link #read}, valid until the next call. */
    public DispatchRecord record() {
        return record;
    }

    /** Offset for the next read, always higher than the last one. */
    public long next() {
        return next;
    }

    /** Start of the next file behind a gap. */
    private long nextFile(long at, long limit) {
        for (MappedFile file : log.snapshot()) {
            if (file.firstOffset() > at) {
                return Math.min(file.firstOffset(), limit);
            }
        }
        return limit;
    }

    /** Offset of the next valid record in a file, or of the end of the search. */
    private long nextRecord(MappedFile file, long from, long fileLimit) {
        long limit = Math.min(fileLimit, from + SEARCH_BYTES);
        long at = from;
        while (at < limit) {
            int position = (int) (at - file.firstOffset());
            if (!probe.canRead(file, position, 1)) {
                at = (at | (PAGE_BYTES - 1)) + 1; // the whole page is unreadable
            } else if (probe.inspect(file, at, fileLimit) == RecordCheck.VALID) {
                return at;
            } else {
                at = probe.behindZeros(file, probe.behindDamage(file, at, fileLimit));
            }
        }
        return Math.min(at, fileLimit);
    }
}
