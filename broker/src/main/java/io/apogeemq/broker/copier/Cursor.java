package io.apogeemq.broker.copier;

import io.apogeemq.remoting.protocol.copyjob.QueueProgress;
import java.util.BitSet;

/**
 * The position of a running job in one source queue. It steps over messages that an earlier process has copied. These need not
 * be contiguous: a power cut can leave holes in the unflushed end of the log.
 *
 * <p>Threads: confined to {@code copy}.
 */
final class Cursor {
    private final int range;
    private final int queueId;
    private final long start;
    private final BitSet earlier = new BitSet(0); // bit n: start + n has a copy
    private final LetterChanges letters;
    private long first;
    private long next;
    private long end;
    private long copied;

    /** @param range its index in the order */
    Cursor(int range, QueueProgress recorded, LetterChanges letters) {
        this.letters = letters;
        this.range = range;
        this.queueId = recorded.queueId();
        this.start = recorded.nextOffset();
        this.first = recorded.firstOffset();
        this.next = start;
        this.end = recorded.endOffset();
        this.copied = recorded.copied();
    }

    int range() {
        return range;
    }

    int queueId() {
        return queueId;
    }

    long next() {
        return next;
    }

    long remaining() {
        return Math.max(0, end - next);
    }

    boolean hasCopied() {
        return copied > 0;
    }

    /** Notes a copy that the recorded progress may not count. */
    void foundCopyOf(long queueOffset) {
        if (queueOffset >= start && queueOffset - start < Integer.MAX_VALUE) {
            earlier.set((int) (queueOffset - start));
        }
    }

    boolean hasEarlierCopiesAhead() {
        return next - start < earlier.length();
    }

    /** Whether the next message has a copy already. */
    boolean isCopied() {
        return hasEarlierCopiesAhead() && earlier.get((int) (next - start));
    }

    /** Counts the next message as copied. */
    void count() {
        if (copied++ == 0) {
            first = next;
        }
        letters.counted(queueId, next);
        next++;
    }

    /** Goes on without copying, at most to the end of the range. */
    void skipTo(long queueOffset) {
        long to = Math.min(queueOffset, end);
        while (next < to && hasEarlierCopiesAhead()) {
            if (isCopied()) {
                count();
            } else {
                next++;
            }
        }
        next = Math.max(next, to);
    }

    /** The queue has grown, and so has an open range. */
    void extendTo(long endOffset) {
        end = Math.max(end, endOffset);
    }

    QueueProgress progress() {
        return new QueueProgress(
                queueId, copied == 0 ? next : first, next, Math.max(end, next), copied);
    }
}
