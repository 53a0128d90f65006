package io.apogeemq.broker.lag;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.MessageStore;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * Remembers where and when the messages were stored at which one group stands in one topic. So a
 * backlog that stands still is read once, however often somebody looks. An offset never names another
 * message while a role lasts. What is not in the log is not kept.
 *
 * <p>Threads: any that may block on the disk. A race only repeats a read.
 */
final class KnownMessages {
    private static final long NONE = MessageStore.NONE;
    private static final Known ABSENT = new Known(NONE, NONE, NONE);
    private static final Known[] EMPTY = {};

    /** @param storeMillis NONE until it is needed */
    private record Known(long queueOffset, long physicalOffset, long storeMillis) {}

    private final MessageStore store;
    private final Clock clock;
    private final String topic;
    private final LongAdder reads;

    /** Two for each queue, for its oldest message and its first ready one. The last used is first. */
    private volatile Known[] slots = EMPTY;

    /** @param reads counts what was not known */
    KnownMessages(MessageStore store, Clock clock, String topic, LongAdder reads) {
        this.store = store;
        this.clock = clock;
        this.topic = topic;
        this.reads = reads;
    }

    /** NONE if the log lacks the message. Reads only the queue. */
    long physicalOffset(int queueId, long queueOffset) {
        return find(queueId, queueOffset, false).physicalOffset;
    }

    /** As {@link MessageStore#storeTimestamp}. */
    long storeTimestamp(int queueId, long queueOffset) {
        long millis = find(queueId, queueOffset, true).storeMillis;
        return millis == NONE ? store.storeTimestamp(topic, queueId, queueOffset) : millis;
    }

    /** NONE unless the log has the message. */
    long ageMillis(int queueId, long queueOffset) {
        Known it = find(queueId, queueOffset, true);
        if (it.storeMillis == NONE) {
            return NONE;
        }
        return store.hasClockSteppedSince(it.physicalOffset)
                ? store.ageMillis(it.physicalOffset, it.storeMillis)
                : Math.max(0, clock.millis() - it.storeMillis);
    }

    private Known find(int queueId, long queueOffset, boolean needsTime) {
        if (queueOffset < store.logMinOffset(topic, queueId)) {
            return ABSENT;
        }
        int first = 2 * queueId;
        Known[] all = slots;
        if (first >= all.length) {
            all = Arrays.copyOf(all, Math.max(first + 2, 2 * all.length));
            slots = all;
        }
        Known found = all[first];
        if (found == null || found.queueOffset != queueOffset) {
            found = all[first + 1];
            all[first + 1] = all[first];
        }
        if (found == null || found.queueOffset != queueOffset) {
            reads.increment();
            long at = store.queues().entryTarget(topic, queueId, queueOffset);
            found = at == NONE ? ABSENT : new Known(queueOffset, at, NONE);
        }
        if (needsTime && found.storeMillis == NONE && found.physicalOffset != NONE) {
            reads.increment();
            found =
                    new Known(
                            queueOffset,
                            found.physicalOffset,
                            store.queues().storeTimestampAt(found.physicalOffset));
        }
        all[first] = found;
        return found;
    }
}
