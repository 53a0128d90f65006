package io.apogeemq.store.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Queues with unflushed entries, ordered by the first of these: the head tells up to which record
 * all queues are on disk. A flush round takes as many queues as its time allows, however many there
 * are.
 *
 * <p>Threads: safe for any thread.
 */
final class DirtyQueues {

    /**
     * A queue with unflushed entries.
     *
     * @param physicalOffset of the first unflushed entry, or lower
     */
    record Listed(ConsumeQueue queue, long physicalOffset) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Listed> oldestFirst = new ArrayDeque<>(); // guarded by lock

    /** Appends a queue: the dispatch runs in log order. */
    void add(ConsumeQueue queue, long physicalOffset) {
        lock.lock();
        try {
            oldestFirst.add(new Listed(queue, physicalOffset));
        } finally {
            lock.unlock();
        }
    }

    /** Removes the oldest queue. If flushing it fails, the caller puts it back. */
    Optional<Listed> poll() {
        lock.lock();
        try {
            return Optional.ofNullable(oldestFirst.poll());
        } finally {
            lock.unlock();
        }
    }

    /** The oldest queues, which stay listed. */
    List<Listed> oldest(int count) {
        lock.lock();
        try {
            return oldestFirst.stream().limit(count).toList();
        } finally {
            lock.unlock();
        }
    }

    void putBack(Listed listed) {
        lock.lock();
        try {
            oldestFirst.addFirst(listed);
        } finally {
            lock.unlock();
        }
    }

    /** Everything below this physical offset is on disk; {@code ifNone} if nothing is listed. */
    long completeBelow(long ifNone) {
        lock.lock();
        try {
            Listed oldest = oldestFirst.peek();
            return oldest == null ? ifNone : Math.min(ifNone, oldest.physicalOffset());
        } finally {
            lock.unlock();
        }
    }

    /** Sorts the queues, after they were loaded from disk in any order. */
    void sort() {
        lock.lock();
        try {
            List<Listed> sorted = new ArrayList<>(oldestFirst);
            sorted.sort(Comparator.comparingLong(Listed::physicalOffset));
            oldestFirst.clear();
            oldestFirst.addAll(sorted);
        } finally {
            lock.unlock();
        }
    }

    int size() {
        lock.lock();
        try {
            return oldestFirst.size();
        } finally {
            lock.unlock();
        }
    }

    void clear() {
        lock.lock();
        try {
            oldestFirst.clear();
        } finally {
            lock.unlock();
        }
    }
}
