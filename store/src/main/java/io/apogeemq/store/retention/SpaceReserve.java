package io.apogeemq.store.retention;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file of zeros that is deleted on a full disk to make space for small files.
 *
 * <p>Threads: one at a time; guarded by the {@link DiskSpaceGuard}.
 */
final class SpaceReserve {

    private static final int CHUNK_BYTES = 1 << 20;

    private final StoreFiles files;
    private final Path path;

    SpaceReserve(StoreFiles files, Path path) {
        this.files = files;
        this.path = path;
    }

    /** Whether the reserve has its full size. A larger one is cut back, since its share has fallen. */
    boolean isThere(int bytes) {
        if (bytes == 0) {
            try {
                if (files.exists(path)) {
                    giveUp();
                }
            } catch (IOException e) {
                // The next check tries again, and no message needs the file.
            }
            return true;
        }
        if (!files.exists(path)) {
            return false;
        }
        try (StoreFile file = files.open(path)) {
            if (file.length() > bytes) {
                file.setLength(bytes);
            }
            return file.length() == bytes;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Allocates the space by writing zeros, since a hole would reserve nothing. Not flushed: a
     * crash may lose it.
     */
    void make(int bytes) throws IOException {
        try (StoreFile file = files.create(path)) {
            ByteBuffer zeros = ByteBuffer.allocate(Math.min(bytes, CHUNK_BYTES));
            for (long at = file.length(); at < bytes; at += zeros.limit()) {
                zeros.position(0).limit((int) Math.min(zeros.capacity(), bytes - at));
                file.write(zeros, at);
            }
        } catch (IOException e) {
            giveUp();
            throw e;
        }
    }

    /** Deletes the file, durably, so that its space is really free. */
    void giveUp() throws IOException {
        files.deleteDurably(path);
    }
}
