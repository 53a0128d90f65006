package io.apogeemq.store.queue;

import io.apogeemq.store.file.Neighbours;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the memory of all in-memory tails: above the limit, the oldest are written to their files,
 * unflushed, and dropped.
 *
 * <p>Threads: the dispatch thread adds and evicts; the checkpoint thread calls {@link #resized}
 * too.
 */
final class Tails {

    private static final int LOCKS = 64;

    private final long limitBytes;
    private final Neighbours neighbours;
    private final ReentrantLock[] locks = new ReentrantLock[LOCKS];
    private final AtomicLong bytes = new AtomicLong();
    private final ArrayDeque<ConsumeQueue> oldestFirst = new ArrayDeque<>(); // dispatch thread

    /** @param limitBytes for the store and its neighbours together */
    Tails(long limitBytes, Neighbours neighbours) {
        this.neighbours = neighbours;
        this.limitBytes = limitBytes;
        Arrays.setAll(locks, any -> new ReentrantLock());
    }

    /**
     * The lock of a queue's tail. Queues share a few, which stay in the CPU's cache; nobody holds two
     * at a time.
     */
    ReentrantLock lockOf(String topic, int queueId) {
        return locks[Math.floorMod(topic.hashCode() + queueId, LOCKS)];
    }

    /** Adds a queue that has a new tail. */
    void list(ConsumeQueue queue) {
        oldestFirst.add(queue);
    }

    /** O(number of tails). */
    void forgetDeleted() {
        oldestFirst.removeIf(ConsumeQueue::isDeleted);
    }

    /** Updates the total size. */
    void resized(long byBytes) {
        bytes.addAndGet(byBytes);
    }

    long bytes() {
        return bytes.get();
    }

    /** Evicts tails while they exceed the limit. Hot: a few reads if they don't. */
    void shrink() throws IOException {
        while (bytes.get() * neighbours.stores() > limitBytes && !oldestFirst.isEmpty()) {
            oldestFirst.peek().letGoOfTail();
            oldestFirst.remove();
        }
    }

    /** Forgets all queues. */
    void clear() {
        oldestFirst.clear();
        bytes.set(0);
    }
}
