package io.apogeemq.store.light;

import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * What memory has of one light queue. With its name and its places in {@link QueueDirectory} that is
 * about 300 bytes.
 */
final class LightQueue {

    /** The first offset whose record lies at a physical offset or behind it. */
    record Min(long floor, long offset) {}

    final String name;
    final QueueDirectory.Parent parent;

    volatile LightEntry last; // written by: dispatch
    volatile Min min; // a cache, any thread; null until a part of the queue has expired
    volatile NavigableMap<Long, LightEntry> late; // of repairs, by offset; usually null
    LightQueue older; // guarded by parent
    LightQueue newer; // guarded by parent

    LightQueue(String name, QueueDirectory.Parent parent, LightEntry last) {
        this.name = name;
        this.parent = parent;
        this.last = last;
    }

    /** Fills a gap, in memory only; on the dispatch thread. */
    void addLate(LightEntry entry) {
        if (late == null) {
            late = new ConcurrentSkipListMap<>();
        }
        late.put(entry.queueOffset, entry);
    }

    LightQueueState state() {
        LightEntry entry = last;
        return new LightQueueState(
                name, parent.name, entry.queueOffset + 1, entry.storeTimestamp, entry.createdAt);
    }
}
