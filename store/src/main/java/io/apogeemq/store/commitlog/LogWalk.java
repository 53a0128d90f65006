package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Reads a log from start to end, one step at a time, and continues behind damaged parts.
 *
 * <pre>
 * at a position is     then
 *   a record           RECORD
 *   a blank filler     on in the next file
 *   anything else      a whole record further on?  DAMAGE, and on with that record
 *                      none?                       END: the rest is the tail
 * between two files is something missing           GAP
 * </pre>
 *
 * Finds the same end of the log as recovery does. Memory: a window of 1 MiB, or the largest record.
 *
 * <p>Threads: confined to one.
 */
public final class LogWalk implements AutoCloseable {

    /** Result of a step. */
    public enum Step {
        /** A valid record: the scanner has its fields. */
        RECORD,
        /** No valid record from {@link #rangeFrom} to {@link #rangeTo}, but one behind. */
        DAMAGE,
        /** No file from {@link #rangeFrom} to {@link #rangeTo}. */
        GAP,
        /** Still searching for the next record behind the damage. */
        SEARCHING,
        /** The end. */
        END
    }

    /** Upper limit for a plausible record size. */
    static final int MAX_RECORD_BYTES = 128 << 20;

    private static final int SEARCH_STEP_BYTES = 1 << 20;

    /**
     * Which part of the log is read, and how its end is detected.
     *
     * @param from a record boundary to begin at
     * @param limit end offset, exclusive; {@link Long#MAX_VALUE}: up to the end of the log
     * @param endsAtZeros whether zeros end the log without a search for later records: after a
     *     clean stop
     * @param zerosAtEnd number of consecutive zero bytes after which the rest of a file counts as
     *     empty
     */
    public record Range(long from, long limit, boolean endsAtZeros, int zerosAtEnd) {

        /** The whole log. */
        public static final Range ALL = upTo(Long.MAX_VALUE);

        /** From a record boundary to the end of the log. */
        public static Range behind(long from) {
            return new Range(from, Long.MAX_VALUE, false, ALL.zerosAtEnd());
        }

        /** From the start of the log to a limit. */
        public static Range upTo(long limit) {
            return new Range(0, limit, false, 32 << 20);
        }
    }

    private final List<LogFile> log;
    private final Range range;
    private final long limit;
    private final RecordScanner scanner;
    private final Predicate<RecordScanner> isStale;
    private final LogWindow window;

    private int index;
    private long at;
    private long recordOffset;

    private boolean searching;
    private int searchIndex;
    private long searchAt;
    private long zeros;
    private boolean sawBytes;
    private long staleRecords;

    private long rangeFrom;
    private long rangeTo;
    private LogFile rangeFile;
    private String why = "";
    private boolean rangeUnreadable;

    /** A walk that takes no record for stale, and counts no bytes. */
    public LogWalk(StoreFiles files, List<LogFile> log, Range range, RecordScanner scanner) {
        this(files, log, range, scanner, stale -> false, bytes -> {});
    }

    /**
     * @param scanner parses the records
     * @param isStale whether a record behind damage is left over from a log that was truncated
     *     there
     * @param meter receives the number of bytes read
     */
    public LogWalk(
            StoreFiles files,
            List<LogFile> log,
            Range range,
            RecordScanner scanner,
            Predicate<RecordScanner> isStale,
            LongConsumer meter) {
        this.log = List.copyOf(log);
        this.range = range;
        this.limit = range.limit();
        this.scanner = scanner;
        this.isStale = isStale;
        this.window = new LogWindow(files, meter);
        this.at = Math.max(range.from(), log.isEmpty() ? 0 : log.get(0).firstOffset());
    }

    /** Takes the next step. Reads at most about 1 MiB, or one record. */
    public Step next() throws IOException {
        if (searching) {
            return search();
        }
        while (index < log.size() && at < limit) {
            LogFile file = log.get(index);
            if (at < file.firstOffset()) {
                return gap(file);
            }
            if (file.endOffset() - at < RecordLayout.BLANK_BYTES) {
                at = Math.max(at, file.endOffset());
                index++;
                continue;
            }
            RecordCheck check = inspect(file, at);
            if (check == RecordCheck.VALID) {
                recordOffset = at;
                at += scanner.recordBytes();
                return Step.RECORD;
            }
            if (check == RecordCheck.BLANK) {
                at = file.endOffset();
                index++;
            } else if (check == RecordCheck.EMPTY && range.endsAtZeros()) {
                break;
            } else {
                beginSearch(file, check);
                return search();
            }
        }
        rangeFrom = at;
        sawBytes = false; // no search behind this end
        return Step.END;
    }

    private Step gap(LogFile next) {
        rangeFrom = at;
        rangeTo = next.firstOffset();
        rangeFile = next;
        at = next.firstOffset();
        return Step.GAP;
    }

    private RecordCheck inspect(LogFile file, long offset) throws IOException {
        long position = offset - file.firstOffset();
        long readable = readable(file);
        if (position + RecordLayout.BLANK_BYTES > readable) {
            return RecordCheck.DAMAGED;
        }
        need(file, position, RecordLayout.BLANK_BYTES);
        int i = window.index(position);
        int size = window.bytes().getInt(i + RecordLayout.TOTAL_SIZE);
        int magic = window.bytes().getInt(i + RecordLayout.MAGIC);
        if (magic == RecordLayout.MAGIC_BLANK) {
            return size == file.bytes() - position ? RecordCheck.BLANK : RecordCheck.DAMAGED;
        }
        if (size == 0 && magic == 0) {
            return RecordCheck.EMPTY;
        }
        if (!RecordLayout.isMessage(magic)
                || size < RecordLayout.MIN_RECORD_BYTES
                || size > Math.min(readable - position, MAX_RECORD_BYTES)) {
            return RecordCheck.DAMAGED;
        }
        need(file, position, size);
        i = window.index(position);
        return scanner.inspect(window.bytes(), i, i + size, offset, true);
    }

    private long readable(LogFile file) {
        return Math.min(file.bytes(), limit - file.firstOffset());
    }

    private void need(LogFile file, long position, int length) throws IOException {
        try {
            window.need(file, position, length, readable(file));
        } catch (NoSuchFileException e) {
            throw new LogFileGone(file, e);
        }
    }

    private void beginSearch(LogFile file, RecordCheck check) throws IOException {
        searching = true;
        rangeFrom = at;
        rangeFile = file;
        searchIndex = index;
        zeros = 0;
        staleRecords = 0;
        sawBytes = check != RecordCheck.EMPTY;
        rangeUnreadable = window.hasUnreadable();
        why = rangeUnreadable ? "read error: " + window.readProblem() : diagnosis(file);
        searchAt = behind(file, at);
    }

    private String diagnosis(LogFile file) {
        if (limit - at < RecordLayout.BLANK_BYTES) { // the window does not have them
            return "too few bytes for a record";
        }
        return RecordDiagnosis.of(
                window.bytes(),
                window.index(at - file.firstOffset()),
                window.index(window.end()),
                at,
                file.endOffset() - at);
    }

    /** Where the search goes on behind a place that was just inspected, see {@link RecordExtent}. */
    private long behind(LogFile file, long offset) throws IOException {
        long position = offset - file.firstOffset();
        long room = readable(file) - position;
        if (room < RecordLayout.MIN_RECORD_BYTES) {
            return offset + 1;
        }
        need(file, position, (int) Math.min(room, RecordExtent.MAX_HEADER_BYTES));
        int extent =
                RecordExtent.of(
                        window.bytes(), window.index(position), window.index(window.end()), offset);
        return offset + Math.min(extent, room);
    }

    private Step search() throws IOException {
        long stop = Math.min(limit, searchAt + SEARCH_STEP_BYTES);
        while (searchIndex < log.size() && searchAt < limit) {
            LogFile file = log.get(searchIndex);
            searchAt = Math.max(searchAt, file.firstOffset());
            long last = readable(file) - RecordLayout.MIN_RECORD_BYTES;
            if (searchAt - file.firstOffset() > last || zeros >= range.zerosAtEnd()) {
                searchIndex++;
                searchAt = file.endOffset();
                zeros = 0;
                stop = Math.min(limit, searchAt + SEARCH_STEP_BYTES);
                continue;
            }
            if (searchAt >= stop) {
                return Step.SEARCHING;
            }
            if (isNextRecord(file)) {
                searching = false;
                at = searchAt;
                index = searchIndex;
                rangeTo = searchAt;
                return Step.DAMAGE;
            }
        }
        searching = false;
        index = log.size();
        if (limit != Long.MAX_VALUE && !log.isEmpty()) {
            at = limit;
            rangeTo = limit; // everything below a limit is known to be written
            return Step.DAMAGE;
        }
        at = rangeFrom;
        return Step.END;
    }

    /** Advances {@code searchAt}; true when a record begins there. */
    private boolean isNextRecord(LogFile file) throws IOException {
        long position = searchAt - file.firstOffset();
        need(file, position, RecordLayout.MIN_RECORD_BYTES);
        rangeUnreadable |= window.hasUnreadable();
        ByteBuffer bytes = window.bytes();
        int i = window.index(position);
        int end = Math.min(window.index(window.end()), i + SEARCH_STEP_BYTES) - 8;
        while (i <= end && zeros < range.zerosAtEnd()) {
            if (bytes.getLong(i) == 0) {
                // The magic of a record has no zero byte, so only its size can lie in the zeros.
                int skipped = (window.zerosAt(i) - 4) / 4 * 4;
                i += skipped;
                zeros += skipped;
                continue;
            }
            zeros = 0;
            sawBytes = true;
            int magic = bytes.getInt(i + RecordLayout.MAGIC);
            if (RecordLayout.isMessage(magic)) {
                searchAt = file.firstOffset() + position + (i - window.index(position));
                if (inspect(file, searchAt) == RecordCheck.VALID) {
                    if (!isStale.test(scanner)) {
                        return true;
                    }
                    staleRecords++;
                }
                searchAt = behind(file, searchAt);
                return false; // the window may have moved
            }
            i++;
        }
        searchAt = file.firstOffset() + position + (i - window.index(position));
        return false;
    }

    /** Skips a file that was deleted during the walk. */
    public void passByFile(LogFile file) {
        searching = false;
        at = file.endOffset();
        index = log.indexOf(file) + 1;
    }

    // ---- where it is

    /** Physical offset of the record of this step. */
    public long recordOffset() {
        return recordOffset;
    }

    /** The record of this step, position 0 to limit; valid until the next one. */
    public ByteBuffer record() {
        LogFile file = log.get(index);
        int i = window.index(recordOffset - file.firstOffset());
        return window.bytes().slice(i, scanner.recordBytes());
    }

    /** Current offset: everything before it has been read. */
    public long position() {
        return searching ? searchAt : at;
    }

    /** First byte of a damage, a gap or the tail. */
    public long rangeFrom() {
        return rangeFrom;
    }

    /** End of a damage or a gap, exclusive. */
    public long rangeTo() {
        return rangeTo;
    }

    /** The file a damage or the tail begins in, or the one behind a gap. */
    public LogFile rangeFile() {
        return rangeFile;
    }

    /** Describes the problem at the start of a damage or the tail. */
    public String why() {
        return why;
    }

    /** Topic of the damaged record, empty if unknown. */
    public String lostTopic() throws IOException {
        return LostTopic.at(window, rangeFile, rangeFrom - rangeFile.firstOffset());
    }

    /** Whether part of the range had read errors. */
    public boolean isUnreadable() {
        return rangeUnreadable;
    }

    /** Whether there are non-zero bytes behind the end; known at the end. */
    public boolean hasTail() {
        return sawBytes;
    }

    /** Number of valid records behind the end that are left over from a truncated log. */
    public long staleRecords() {
        return staleRecords;
    }

    @Override
    public void close() throws IOException {
        window.close();
    }
}
