package io.apogeemq.broker.growth;

import io.apogeemq.broker.delay.Deliveries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import java.time.Duration;
import java.util.Map;

/**
 * Counts the delayed messages that LIST_TIMERS does not show: those in delay levels, and timers that
 * are not taken in yet. It never counts too few: a record that it can't read in time counts.
 *
 * <p>Threads: admin; reads the log.
 */
final class DelayedCount {
    private static final Duration READ_TIME = Duration.ofSeconds(2); // mqadmin waits for 5

    private final MessageStore store;
    private final Clock clock;
    private final Deliveries deliveries;
    private final GrowthPlans plans;

    DelayedCount(FeatureHost host, Deliveries deliveries, GrowthPlans plans) {
        this.store = host.store();
        this.clock = host.clock();
        this.deliveries = deliveries;
        this.plans = plans;
    }

    /** All timers below this queue offset are taken in. */
    long timersFrom() {
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        return Math.max(0, end - deliveries.timers().notTakenIn());
    }

    /** @param topic that they are for; empty: any */
    long count(String topic, long timersFrom) {
        Deadline deadline = Deadline.after(READ_TIME, clock);
        long closedSince = plans.closedSince(topic);
        Map<Integer, Long> delivered = deliveries.progress().offsetTable();
        int levels = store.queueCounts().getOrDefault(TopicName.SCHEDULE, 0);
        long count = 0;
        for (int queueId = 0; queueId < levels; queueId++) {
            long from = delivered.getOrDefault(queueId + 1, 0L);
            count += count(TopicName.SCHEDULE, queueId, from, topic, closedSince, deadline);
        }
        // Last, and also behind the closing: a full disk turns delayed messages into timers.
        return count + count(TopicName.TIMER_WHEEL, 0, timersFrom, topic, Long.MAX_VALUE, deadline);
    }

    private long count(
            String waitingIn,
            int queueId,
            long from,
            String topic,
            long storedUntil,
            Deadline deadline) {
        long end = store.nextOffset(waitingIn, queueId);
        long offset = Math.max(from, store.minOffset(waitingIn, queueId));
        long count = 0;
        for (; offset < end && !topic.isEmpty() && !deadline.hasPassed(); offset++) {
            long physicalOffset = store.physicalOffset(waitingIn, queueId, offset);
            try (MappedSlice slice = store.record(physicalOffset).orElse(null)) {
                if (slice == null) {
                    break;
                }
                SourceRecord message = SourceRecord.of(slice);
                if (message.storeTimestamp() > storedUntil) {
                    return count;
                }
                if (message.property(PropertyKeys.REAL_TOPIC).equals(topic)) {
                    count++;
                }
            }
        }
        return count + Math.max(0, end - offset);
    }
}
