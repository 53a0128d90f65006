package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.DamageReports;
import java.util.concurrent.CompletableFuture;

/**
 * The outcome of reading a queue of any kind. A read ends before a message that it can't give, so only
 * the filter leaves messages out. The next read then says why: {@link Later} or {@link Lost}.
 */
public sealed interface QueueRead
        permits ReadResult.Found,
                ReadResult.NothingYet,
                ReadResult.OutOfRange,
                ReadResult.NoSuchQueue,
                QueueRead.Passed,
                QueueRead.Later {

    /** Where to go on after a read from an offset. It is the same offset if the reader has to wait. */
    default long behind(long from) {
        if (this instanceof ReadResult.Found found) {
            return found.nextOffset();
        }
        if (this instanceof Passed passed) {
            return passed.nextOffset();
        }
        return this instanceof ReadResult.OutOfRange range
                ? Math.max(from, range.minOffset())
                : from;
    }

    /** Whether the message at the offset of this read is lost or has expired. */
    default boolean isGone(long from) {
        return this instanceof Lost
                || (this instanceof ReadResult.OutOfRange range && from < range.minOffset());
    }

    /** No messages, but the reader has moved on. */
    sealed interface Passed extends QueueRead {
        long nextOffset();

        long minOffset();

        long maxOffset();
    }

    /** The filter wants none of the messages before {@code nextOffset}. */
    record Filtered(long nextOffset, long minOffset, long maxOffset) implements Passed {}

    /**
     * The messages before {@code nextOffset} can't be read, and no repair is under way.
     *
     * @param physicalOffset of their damaged record; negative if the queue names none
     */
    record Lost(long nextOffset, long minOffset, long maxOffset, long physicalOffset)
            implements Passed {
        public Lost(long nextOffset, long minOffset, long maxOffset) {
            this(nextOffset, minOffset, maxOffset, DamageReports.NONE);
        }
    }

    /**
     * The message is there, but not now: read again from the same offset.
     *
     * @param fetched ends with a fetch, and is done for the other causes. Readers share it, so don't complete it
     * @param physicalOffset of the record that is being repaired; else negative
     */
    record Later(Cause cause, CompletableFuture<?> fetched, long physicalOffset)
            implements QueueRead {
        private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

        public static final Later ON_DISK = new Later(Cause.DISK, DONE, DamageReports.NONE);
        public static final Later FOR_ANOTHER_READER =
                new Later(Cause.READER, DONE, DamageReports.NONE);
        static final Later RESTORING = new Later(Cause.ENTRIES, DONE, DamageReports.NONE);

        /** The shortest wait comes first. */
        public enum Cause {
            /** A thread that may block can read it at once. */
            DISK(0, "the message has to be read from the disk"),
            /** Each read restores some more. */
            ENTRIES(0, "the entries of the queue are being restored"),
            FETCH(100, ArchiveNotReady.SLOW),
            REPAIR(100, "a damaged message is being repaired"),
            /** The broker keeps it from this reader. */
            READER(100, "the next message waits for a member that subscribes to it");

            /** For a reader that polls. */
            public final long pauseMillis;

            /** For a reader that waits no longer. */
            public final String why;

            Cause(long pauseMillis, String why) {
                this.pauseMillis = pauseMillis;
                this.why = why;
            }
        }

        public static Later after(CompletableFuture<?> fetched) {
            return new Later(Cause.FETCH, fetched, DamageReports.NONE);
        }

        public static Later afterRepairOf(long physicalOffset) {
            return new Later(Cause.REPAIR, DONE, physicalOffset);
        }

        /** Whether its messages are likely to come before those of another read. */
        public boolean endsBefore(Later other) {
            return !hasFailed() && (other.hasFailed() || cause.compareTo(other.cause) < 0);
        }

        /** The same wait, which a failure only ends. */
        public Later withoutFailure() {
            return cause == Cause.FETCH ? after(fetched.exceptionally(failure -> null)) : this;
        }

        public boolean hasFailed() {
            return fetched.isCompletedExceptionally();
        }

        public void throwIfFailed() {
            if (hasFailed()) {
                ArchiveNotReady.resultOf(fetched);
            }
        }
    }
}
