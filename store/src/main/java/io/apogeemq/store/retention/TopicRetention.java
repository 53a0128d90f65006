package io.apogeemq.store.retention;

import io.apogeemq.store.light.LightQueueTable;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.read.MessageReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Moves the start of each queue, also a light one, whose topic has a retention of its own. The space is freed later, with
 * the log file.
 *
 * <p>Nothing is stored: the start follows from the time, on every replica alike.
 *
 * <p>Threads: {@code retention}, and the one that starts a broker's role; one at a time.
 */
public final class TopicRetention {

    /** What the store's user knows of the topics. */
    public interface Rules {
        /** The topics that have a retention of their own. */
        Map<String, Duration> retentions();

        /** Queue offset from which messages stay, whatever their age; 2^63-1 if there is none. */
        long heldFrom(String topic, int queueId);
    }

    /** Two threads read the clock, so their times may arrive slightly out of order. */
    private static final long SET_BACK_MILLIS = 1000;

    private final ConsumeQueueTable queues;
    private final LightQueueTable lightQueues;
    private final MessageReader reader;
    private volatile Rules rules; // null until they are given
    private Map<String, Duration> applied = Map.of(); // guarded by this
    private long appliedMillis; // guarded by this

    public TopicRetention(
            ConsumeQueueTable queues, LightQueueTable lightQueues, MessageReader reader) {
        this.lightQueues = lightQueues;
        this.queues = queues;
        this.reader = reader;
    }

    void follow(Rules given) {
        rules = given;
    }

    long heldFrom(String topic, int queueId) {
        return rules == null ? Long.MAX_VALUE : rules.heldFrom(topic, queueId);
    }

    synchronized void expire(long nowMillis, ClockGrace grace) {
        Map<String, Duration> wanted = rules == null ? Map.of() : Map.copyOf(rules.retentions());
        if (wanted.isEmpty() && applied.isEmpty()) {
            return;
        }
        List<ConsumeQueue> limited = new ArrayList<>();
        applied.keySet().stream()
                .filter(topic -> isLengthened(topic, wanted, nowMillis))
                .forEach(lightQueues::unexpire);
        queues.forEach(
                queue -> {
                    if (isLengthened(queue.topic(), wanted, nowMillis)) {
                        queue.expireBelow(0);
                    }
                    if (wanted.containsKey(queue.topic())) {
                        limited.add(queue);
                    }
                });
        applied = wanted;
        appliedMillis = nowMillis;
        for (ConsumeQueue queue : limited) {
            expire(queue, grace.timeAgo(wanted.get(queue.topic()).toMillis()), nowMillis);
        }
    }

    private boolean isLengthened(String topic, Map<String, Duration> wanted, long nowMillis) {
        Duration before = applied.get(topic);
        Duration now = wanted.get(topic);
        boolean isSetBack = nowMillis < appliedMillis - SET_BACK_MILLIS;
        return before != null && (isSetBack || now == null || now.compareTo(before) > 0);
    }

    private void expire(ConsumeQueue queue, long beforeMillis, long nowMillis) {
        long first = queue.firstReadable();
        long old = reader.endOfOlder(queue, beforeMillis, nowMillis);
        if (old <= first) {
            return;
        }
        long end = Math.min(old, heldFrom(queue.topic(), queue.queueId()));
        // It also hides the archive, which needs a message that is known to be too old.
        if (end > first && reader.storeTimestamp(queue, end - 1, -1) >= 0) {
            // The log is in the order of time, so all before that message is too old as well.
            lightQueues.expireBelow(queue.topic(), reader.physicalOffset(queue, end - 1) + 1);
            queue.expireBelow(end);
        }
    }
}
