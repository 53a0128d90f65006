package io.apogeemq.store.read;

import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.EntryBuffer;
import java.io.IOException;

/**
 * A read-ahead cache of one queue's entries: a sequential reader gets many entries with one system
 * call.
 *
 * <p>Visible entries never change, so the copy is never stale, except for damaged entries, which
 * are restored.
 *
 * <p>Threads: confined to the thread that reads.
 */
final class EntryWindow {

    private final EntryBuffer entries;
    private Object queue; // its identity; null: nothing read yet
    private long first; // queue offset of the first entry

    EntryWindow(int capacity) {
        this.entries = new EntryBuffer(capacity);
    }

    /** The entries found by {@link #seek}, valid until the next call. */
    EntryBuffer entries() {
        return entries;
    }

    /**
     * Finds an entry, reading it from the queue if it is not cached.
     *
     * @param wanted number of entries that the caller needs from there on
     * @return its index in {@link #entries}, equal to their count at the end of the queue
     */
    int seek(ConsumeQueue wantedQueue, long queueOffset, int wanted) throws IOException {
        if (isCached(wantedQueue, queueOffset)) {
            return (int) (queueOffset - first);
        }
        boolean readsOn = queue == wantedQueue.identity() && queueOffset == first + entries.count();
        queue = null; // invalid if the read fails
        wantedQueue.read(queueOffset, readsOn ? entries.capacity() : wanted, entries);
        queue = wantedQueue.identity();
        first = queueOffset;
        return 0;
    }

    /** Clears the cache. */
    void forget() {
        queue = null;
    }

    private boolean isCached(ConsumeQueue wantedQueue, long queueOffset) {
        return queue == wantedQueue.identity()
                && queueOffset >= first
                && queueOffset < first + entries.count();
    }
}
