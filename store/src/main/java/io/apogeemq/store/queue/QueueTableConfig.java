package io.apogeemq.store.queue;

import java.time.Duration;

/**
 * Limits on memory, open files and flush time for all queues together.
 *
 * @param fileBytes size of a queue file, a multiple of the entry size
 * @param openFiles maximum number of open files
 * @param mostTailBytes maximum memory for the newest entries of all stores in the process
 * @param unforcedLogBytes while messages arrive, a few queues are flushed when the log is this far ahead of them; see {@link FlushPace}
 * @param mostUnforcedLogBytes beyond this lag, they are flushed without pauses
 * @param busyForce maximum duration of a flush round while messages arrive
 * @param idleForce the same while none arrive
 * @param lastForce maximum duration of the flush when the store is closed
 */
public record QueueTableConfig(
        int fileBytes,
        int openFiles,
        long mostTailBytes,
        long unforcedLogBytes,
        long mostUnforcedLogBytes,
        Duration busyForce,
        Duration idleForce,
        Duration lastForce) {

    private static final long MAX_TAIL_BYTES = 64 << 20;
    private static final int TAILS_HEAP_DIVISOR = 8;

    /** A log file stays until the queues are flushed beyond it, so they lag by only a part of one. */
    private static final int FORCES_PER_LOG_FILE = 16;

    /** Default limits: the tails take at most an eighth of the heap. */
    public static QueueTableConfig of(int fileBytes, int openFiles, int logFileBytes) {
        return new QueueTableConfig(
                fileBytes,
                openFiles,
                Math.min(MAX_TAIL_BYTES, Runtime.getRuntime().maxMemory() / TAILS_HEAP_DIVISOR),
                logFileBytes / FORCES_PER_LOG_FILE,
                2L * logFileBytes / FORCES_PER_LOG_FILE,
                Duration.ofMillis(100),
                Duration.ofMillis(30),
                Duration.ofSeconds(1));
    }
}
