package io.apogeemq.store.replica;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Searches a log file backwards for its last intact record below an offset.
 *
 * <p>What it meets first may be a part of a body. So it goes back to a record that its queue has,
 * nearly always that first one, or else as far as the largest record reaches. From there on each
 * record hides those that begin within it.
 *
 * <p>Threads: confined to one.
 */
final class MarkSearch {
    private record Span(int from, int to) {}

    private final RecordProbe probe = RecordProbe.withoutReadAhead(new RecordScanner());
    private final Predicate<RecordScanner> isInItsQueue;
    private final int maxRecordBytes;
    private final long logEnd;

    MarkSearch(Predicate<RecordScanner> isInItsQueue, int maxRecordBytes, long logEnd) {
        this.isInItsQueue = isInItsQueue;
        this.maxRecordBytes = maxRecordBytes;
        this.logEnd = logEnd;
    }

    /** The last record that ends at or below the limit. The caller holds a lease of the file. */
    Optional<RecordMark> last(MappedFile file, long limit) {
        int end = (int) Math.min(file.fileBytes(), limit - file.firstOffset());
        Span last = null;
        for (Span span : validBefore(file, end)) {
            if (last == null || span.from() >= last.to()) {
                last = span;
            }
        }
        if (last == null) {
            return Optional.empty();
        }
        long physicalOffset = file.firstOffset() + last.from();
        if (last.to() > end) {
            return last(file, physicalOffset);
        }
        ByteBuffer record = file.buffer().slice(last.from(), last.to() - last.from());
        return Optional.of(CommonHistory.mark(physicalOffset, record));
    }

    /** The last of all that passes for a record and begins before a position, in the log's order. */
    private Deque<Span> validBefore(MappedFile file, int end) {
        Deque<Span> found = new ArrayDeque<>();
        int least = 0;
        for (int at = end - RecordLayout.MIN_RECORD_BYTES; at >= least; at--) {
            if (isRecord(file, at)) {
                found.addFirst(new Span(at, at + probe.scanner().recordBytes()));
                if (isQueued(probe.scanner())) {
                    break;
                }
                least = Math.max(0, found.getLast().from() - maxRecordBytes);
            }
        }
        return found;
    }

    private boolean isRecord(MappedFile file, int at) {
        if (!probe.canRead(file, at, RecordLayout.BLANK_BYTES)) {
            return false;
        }
        int magic = file.buffer().getInt(at + RecordLayout.MAGIC);
        return RecordLayout.isMessage(magic)
                && probe.inspect(file, file.firstOffset() + at, logEnd) == RecordCheck.VALID;
    }

    private boolean isQueued(RecordScanner record) {
        try {
            return isInItsQueue.test(record);
        } catch (UncheckedIOException e) {
            return false; // the queue only shortens the search
        }
    }
}
