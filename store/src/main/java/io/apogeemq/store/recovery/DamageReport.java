package io.apogeemq.store.recovery;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Damage found by recovery: parts of the log without valid records, flushed records that are
 * missing at its end, and derived files that had to be rebuilt.
 *
 * <p>Threads: filled by the opening thread, then read by any. The dispatch thread may add a rebuilt
 * index later.
 */
public final class DamageReport {

    /**
     * A skipped range of a log file.
     *
     * @param topic of the record that began there, empty if unknown
     */
    public record Range(Path file, long fromPhysicalOffset, long toPhysicalOffset, String topic) {

        private boolean isWithin(Range other) {
            return fromPhysicalOffset >= other.fromPhysicalOffset
                    && toPhysicalOffset <= other.toPhysicalOffset;
        }

        public long bytes() {
            return toPhysicalOffset - fromPhysicalOffset;
        }
    }

    private final List<Range> missing = new ArrayList<>(); // whole parts of files
    private final List<Range> skipped = new ArrayList<>(); // found by reading
    private long lostBytes;
    private boolean hasTornEnd;
    private final Map<Path, Long> rebuilt = new ConcurrentSkipListMap<>();

    void skipped(Path file, long from, long to, String topic) {
        skipped.add(new Range(file, from, to, topic));
    }

    /** Reports a missing part of a file, or a missing file. */
    void missing(Path file, long from, long to) {
        missing.add(new Range(file, from, to, ""));
    }

    /** Clears the skipped ranges before the log is read again. */
    void startAgain() {
        skipped.clear();
    }

    void tornEnd() {
        hasTornEnd = true;
    }

    void lost(long bytes) {
        lostBytes = bytes;
    }

    void rebuilt(Path path, long nowMillis) {
        rebuilt.put(path, nowMillis);
    }

    /** When the checkpoint, the list of queues or the index was found lost or damaged, by path. */
    public Map<Path, Long> rebuiltMillis() {
        return Collections.unmodifiableMap(rebuilt);
    }

    /**
     * Start of the first skipped range that ends behind an offset; {@link Long#MAX_VALUE} if there
     * is none.
     */
    long firstOffset(long behind) {
        for (Range range : skipped) {
            if (range.toPhysicalOffset() > behind) {
                return range.fromPhysicalOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Damaged ranges before the end of the log, in log order. */
    public List<Range> skippedRanges() {
        List<Range> all = new ArrayList<>(missing);
        for (Range range : skipped) {
            if (missing.stream().noneMatch(range::isWithin)) {
                all.add(range);
            }
        }
        all.sort(Comparator.comparingLong(Range::fromPhysicalOffset));
        return List.copyOf(all);
    }

    /** Number of damaged bytes before the end of the log. */
    public long skippedBytes() {
        return skippedRanges().stream().mapToLong(Range::bytes).sum();
    }

    /** Whether the log ended in a record that was incomplete or damaged. Recovery can't tell which. */
    public boolean hasTornEnd() {
        return hasTornEnd;
    }

    /** Number of flushed bytes that are missing at the end of the log. */
    public long lostBytes() {
        return lostBytes;
    }
}
