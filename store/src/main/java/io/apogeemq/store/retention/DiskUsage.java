package io.apogeemq.store.retention;

import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Usage of the disk of a directory.
 *
 * @param path the directory
 * @param totalBytes used and free bytes, as {@code df} counts
 * @param usableBytes free bytes for this process
 */
public record DiskUsage(Path path, long totalBytes, long usableBytes) {

    /** Measures the current usage. */
    public static DiskUsage of(StoreFiles files, Path path) throws IOException {
        return new DiskUsage(path, files.totalBytes(path), files.usableBytes(path));
    }

    /** The used share, 0 to 1. */
    public double usedRatio() {
        return totalBytes <= 0 ? 0 : 1.0 - (double) usableBytes / totalBytes;
    }

    /** The used share as a whole percentage. */
    public String percentText() {
        return Math.round(usedRatio() * 100) + " %";
    }

    /** Whether this is most likely the same disk, measured a moment apart. */
    boolean isSameDiskAs(DiskUsage other) {
        return totalBytes == other.totalBytes
                && Math.abs(usableBytes - other.usableBytes) <= totalBytes / 100;
    }

    /** The usage after this many bytes have been freed. */
    DiskUsage withFreed(long bytes) {
        return new DiskUsage(path, totalBytes, Math.min(totalBytes, usableBytes + bytes));
    }
}
