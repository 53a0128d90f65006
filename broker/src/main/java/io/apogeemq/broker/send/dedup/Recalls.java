package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;

/**
 * Knows which timed messages were recalled. A recall is a later record in the timer topic, which is
 * read only when a timed message seems to be repeated, and each part of it once.
 *
 * <p>Recalls are kept among the recent keys. They get there after their messages, so they are
 * forgotten after them.
 *
 * <p>Threads: the thread {@code dedup}.
 */
final class Recalls {
    private static final String TIMERS = TopicName.TIMER_WHEEL;

    private final MessageStore store;
    private final RecentKeys keys;
    private final TopicRules rules;
    private final long seed;
    private long next; // queue offset of the first unread record

    Recalls(MessageStore store, RecentKeys keys, TopicRules rules, long seed) {
        this.store = store;
        this.keys = keys;
        this.rules = rules;
        this.seed = seed;
    }

    /** Also true if the recall came too late. */
    boolean isRecalled(SourceRecord timed) {
        catchUp();
        String id = timed.property(PropertyKeys.UNIQUE_KEY);
        String withTopic = timed.property(PropertyKeys.REAL_TOPIC) + '+' + id;
        return Math.max(lastRecall(withTopic), lastRecall(id)) > timed.physicalOffset();
    }

    private long lastRecall(String name) {
        return keys.find(Fingerprint.of(seed, name));
    }

    private void catchUp() {
        if (next >= store.maxOffset(TIMERS, 0)) {
            return;
        }
        long since = store.now() - rules.longestWindowMillis();
        next = Math.max(next, store.offsetByTime(TIMERS, 0, since, TimeBoundary.LOWER));
        store.readToEnd(TIMERS, 0, next, slice -> SourceRecord.allOf(slice).forEach(this::take));
    }

    private void take(SourceRecord record) {
        String name = record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY);
        if (!name.isEmpty()) {
            keys.add(
                    Fingerprint.of(seed, name),
                    record.physicalOffset(),
                    store.now() - record.ageMillis(store) + rules.longestWindowMillis());
        }
        next = record.queueOffset() + 1;
    }
}
