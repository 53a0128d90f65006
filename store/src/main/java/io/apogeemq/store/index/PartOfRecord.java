package io.apogeemq.store.index;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Keys of the last record that are already in the index. After a restart the record is added again,
 * because some of its keys may be missing.
 *
 * <p>Threads: confined to the dispatch thread.
 */
final class PartOfRecord {

    static final PartOfRecord NONE = new PartOfRecord(-1, new int[0]);

    private final long physicalOffset;
    private final int[] hashes;
    private int count;

    private PartOfRecord(long physicalOffset, int[] hashes) {
        this.physicalOffset = physicalOffset;
        this.hashes = hashes;
        this.count = hashes.length;
    }

    /** Finds the entries of the record at an offset; they may be in two files. */
    static PartOfRecord atEndOf(List<IndexFile> files, long physicalOffset) throws IOException {
        int[] hashes = {};
        for (int i = files.size() - 1; i >= 0; i--) {
            IndexFile file = files.get(i);
            int[] more = file.hashesAtEnd(physicalOffset);
            int had = hashes.length;
            hashes = Arrays.copyOf(hashes, had + more.length);
            System.arraycopy(more, 0, hashes, had, more.length);
            if (more.length < file.nextEntry() - 1) {
                break;
            }
        }
        return hashes.length == 0 ? NONE : new PartOfRecord(physicalOffset, hashes);
    }

    long physicalOffset() {
        return physicalOffset;
    }

    /** Removes one entry with this hash; returns whether there was one. */
    boolean remove(int hash) {
        for (int i = 0; i < count; i++) {
            if (hashes[i] == hash) {
                hashes[i] = hashes[--count];
                return true;
            }
        }
        return false;
    }
}
