package io.apogeemq.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A file mapped into memory for reading and writing. */
public interface FileMap {

    /** The mapped bytes: direct, big-endian, page aligned; use absolute access only. */
    ByteBuffer buffer();

    /** Whether the page of a position is in memory. Only a hint; true if that is not known. */
    default boolean isCached(int position) {
        return true;
    }

    /** Whether all pages of a range are in memory, so that it can be touched without a read. */
    default boolean isCached(int from, int to) {
        for (int at = from; at < to; at = (at | (MappedFile.PAGE_BYTES - 1)) + 1) {
            if (!isCached(at)) {
                return false;
            }
        }
        return true;
    }

    /** Flushes a range of the map. */
    void force(int from, int length) throws IOException;

    /** Removes the map. Touching the buffer afterwards may end the process. */
    void unmap();
}
