package io.apogeemq.broker.delay;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The retries that wait in one delay level, by retry topic. A level delivers in order, so one cursor
 * adds what has arrived and another subtracts what was delivered: memory grows with the groups, not
 * with the retries.
 *
 * <p>Threads: guarded by the lock of {@link WaitingRetries}.
 */
final class LevelTally {
    private final MessageStore store;
    private final int queueId;
    private final Map<String, Long> counts = new HashMap<>(); // between the cursors
    private final RetryCursor arrivals;
    private final RetryCursor departures;

    LevelTally(MessageStore store, int level) {
        this.store = store;
        this.queueId = level - 1;
        this.arrivals = cursorAdding(1);
        this.departures = cursorAdding(-1);
    }

    private RetryCursor cursorAdding(long change) {
        return new RetryCursor(
                store,
                TopicName.SCHEDULE,
                queueId,
                (topic, record) -> counts.merge(topic, change, Long::sum));
    }

    long count(String retryTopic) {
        return Math.max(0, counts.getOrDefault(retryTopic, 0L));
    }

    /**
     * Returns whether the counts are up to date.
     *
     * @param deliveredBelow queue offset of the first message that waits
     */
    boolean update(long deliveredBelow, BooleanSupplier hasTime) {
        long first = Math.max(deliveredBelow, store.minOffset(TopicName.SCHEDULE, queueId));
        long toSubtract = first - departures.offset();
        long toCountAgain = arrivals.offset() - first;
        if (toSubtract > toCountAgain || toSubtract < 0) {
            restartAt(first);
        }
        boolean isSubtracted = departures.readUpTo(first, hasTime);
        if (departures.hasMissed()) {
            restartAt(first);
        } else if (!isSubtracted) {
            return false;
        }
        return arrivals.readUpTo(store.maxOffset(TopicName.SCHEDULE, queueId), hasTime);
    }

    private void restartAt(long queueOffset) {
        counts.clear();
        arrivals.seek(queueOffset);
        departures.seek(queueOffset);
    }
}
