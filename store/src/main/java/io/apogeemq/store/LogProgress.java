package io.apogeemq.store;

import io.apogeemq.common.concurrent.OffsetWatermark;
import java.util.concurrent.CompletableFuture;

/** The part of the store that says how far the log is written, flushed and confirmed. Safe for any thread. */
public interface LogProgress {

    LogOffsets offsets();

    /** Everything below is on disk. */
    OffsetWatermark flushed();

    /** Completes when all that is written now is on disk, without waiting for the flush interval. */
    CompletableFuture<Void> flush();

    /** Everything below is visible to consumers. */
    OffsetWatermark dispatched();

    /**
     * Everything below is persisted here and confirmed by replication. Acknowledgements wait here,
     * and consumers see nothing beyond.
     */
    OffsetWatermark confirmed();

    /** End of the log that this broker keeps: flushed if it flushes first, else written. */
    long persistedOffset();

    /**
     * Sets a limit for {@link #confirmed}: on a master what its in-sync replicas have, on a replica
     * what its master has confirmed. {@link Long#MAX_VALUE}, the default, is no limit. What was
     * confirmed stays so.
     */
    void confirmUpTo(long bound);

    /** Only sets the limit, so that the caller can hold a lock; {@link #confirm} must follow. */
    void limitConfirmed(long bound);

    /** Confirms what is persisted and within the limit, and completes all who wait for it. */
    void confirm();
}
