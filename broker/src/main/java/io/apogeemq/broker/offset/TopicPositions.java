package io.apogeemq.broker.offset;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/**
 * The positions of one group in the queues of one topic, by queue id.
 *
 * <p>Threads: safe for any thread; lookups take no lock. Positions are never removed or replaced.
 */
final class TopicPositions {
    private static final int INITIAL_SIZE = 8;

    /** When a commit created these; 0 if they were loaded, copied or reset. */
    volatile long firstCommitMillis;

    private volatile AtomicReferenceArray<QueuePosition> byQueue =
            new AtomicReferenceArray<>(INITIAL_SIZE);

    /** The position, or null if there is none. */
    QueuePosition find(int queueId) {
        AtomicReferenceArray<QueuePosition> now = byQueue;
        return queueId >= 0 && queueId < now.length() ? now.get(queueId) : null;
    }

    /** The position, created if missing. */
    QueuePosition findOrAdd(int queueId) {
        QueuePosition position = find(queueId);
        return position != null ? position : add(queueId);
    }

    /** An upper bound for queue ids with a position. */
    int size() {
        return byQueue.length();
    }

    long used() {
        return IntStream.range(0, size()).filter(queueId -> find(queueId) != null).count();
    }

    private synchronized QueuePosition add(int queueId) {
        AtomicReferenceArray<QueuePosition> now = byQueue;
        if (queueId >= now.length()) {
            AtomicReferenceArray<QueuePosition> larger =
                    new AtomicReferenceArray<>(Math.max(queueId + 1, now.length() * 2));
            for (int i = 0; i < now.length(); i++) {
                larger.set(i, now.get(i));
            }
            now = larger;
            byQueue = larger;
        }
        QueuePosition position = now.get(queueId);
        if (position == null) {
            position = new QueuePosition();
            now.set(queueId, position);
        }
        return position;
    }
}
