package io.apogeemq.broker.copier;

import io.apogeemq.remoting.protocol.redrive.LetterState;

/**
 * Names the job and the source of a copy, in the record's preparedTransactionOffset.
 *
 * <pre>
 * bits 63-62  10: negative, so no SourceOffset; and not -1
 * bits 61-48  slot of the job
 * bits 47-46  the state of a dead letter that a drain carries; else 0
 * bits 45-32  index of the range in the order
 * bit 31      1: no BatchPlace
 * bits 30-0   the low bits of the source's queue offset
 * </pre>
 *
 * <p>Threads: pure functions.
 */
public final class CopyMark {
    private static final long KIND_MASK = 0xC000_0000_8000_0000L;
    private static final long KIND = 0x8000_0000_8000_0000L;

    private CopyMark() {}

    static long of(int slot, int range, long queueOffset) {
        return KIND | (long) slot << 48 | (long) range << 32 | (queueOffset & Integer.MAX_VALUE);
    }

    static long withState(long mark, LetterState state) {
        return mark | (long) state.ordinal() << 46;
    }

    static LetterState state(long mark) {
        return LetterState.values()[(int) (mark >>> 46 & 3)];
    }

    /** Whether the field is the mark of any job. */
    public static boolean isMark(long field) {
        return (field & KIND_MASK) == KIND;
    }

    /** Whether the field is a mark of the job with this slot. */
    static boolean isOf(long field, int slot) {
        return isMark(field) && (field >>> 48 & 0x3FFF) == slot;
    }

    static int range(long mark) {
        return (int) (mark >>> 32 & 0x3FFF);
    }

    /** The queue offset of the source, which is less than 2^30 away from {@code near}. */
    static long queueOffset(long mark, long near) {
        return near + ((int) (mark - near) << 1 >> 1);
    }
}
