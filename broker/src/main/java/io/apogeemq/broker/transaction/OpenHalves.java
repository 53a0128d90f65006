package io.apogeemq.broker.transaction;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor.Step;
import java.util.HashMap;
import java.util.Map;

/**
 * The open transactions at one moment. Only their records name their topics, so those beyond the
 * first 10,000 are counted for the half topic.
 */
public final class OpenHalves {
    private static final int MOST_READ = 10_000;

    private final Map<String, Integer> byTopic = new HashMap<>();
    private long oldestMillis;

    /** May wait for the disk. */
    OpenHalves(HalfMessages halves, HalfReader reader, MessageStore store) {
        long next = halves.nextOpen(0);
        int read = 0;
        for (; next != HalfMessages.NONE && read < MOST_READ; read++) {
            if (reader.read(next, half -> add(half, store)) != Step.FOUND) {
                byTopic.merge(TopicName.TRANSACTION_HALF, 1, Integer::sum);
            }
            next = halves.nextOpen(next + 1);
        }
        if (next != HalfMessages.NONE) {
            int rest = Math.max(0, halves.openCount() - read);
            byTopic.merge(TopicName.TRANSACTION_HALF, rest, Integer::sum);
        }
    }

    private void add(HalfRecord half, MessageStore store) {
        byTopic.merge(half.record().property(PropertyKeys.REAL_TOPIC), 1, Integer::sum);
        oldestMillis = Math.max(oldestMillis, half.ageMillis(store));
    }

    public Map<String, Integer> byTopic() {
        return Map.copyOf(byTopic);
    }

    /** Age of the oldest; 0 if there is none. */
    public long oldestMillis() {
        return oldestMillis;
    }
}
