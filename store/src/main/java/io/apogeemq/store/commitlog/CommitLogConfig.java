package io.apogeemq.store.commitlog;

import io.apogeemq.store.file.StoreFiles;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Settings of the CommitLog.
 *
 * @param maxMessageBytes largest body of a single message
 * @param maxBatchBytes largest total size of the records of a client batch
 * @param preallocateBytes blocks allocated ahead of the write position
 * @param forcesBlocks whether those blocks are flushed too, so that a flush of the log writes data
 *     only
 * @param appendPropertyCrc whether each record ends with a checksum of the whole record
 */
public record CommitLogConfig(
        StoreFiles files,
        Path directory,
        int fileBytes,
        int maxMessageBytes,
        int maxBatchBytes,
        int preallocateBytes,
        BooleanSupplier forcesBlocks,
        boolean appendPropertyCrc) {}
