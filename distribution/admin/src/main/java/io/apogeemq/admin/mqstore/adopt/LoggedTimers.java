package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.broker.delay.Timers;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.timer.Delivered;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The timers that still wait, as the log shows them. Each is a record in the timer topic, whichever
 * engine has indexed it. RocketMQ's delivered copy keeps its id, birth time, body and due time. So
 * does a timer that it has stored again, of which only the newest counts.
 *
 * <p>Takes about 100 bytes for each timer that waits at the same time, and for each recall.
 * Threads: confined to one.
 */
final class LoggedTimers {
    private static final byte[] DUE = PropertyKeys.TIMER_OUT_MS.getBytes(StandardCharsets.US_ASCII);

    private final Map<UUID, Long> waiting = new HashMap<>(); // physical offsets

    /** Takes the records in the order of the log. */
    void add(RecordScanner record, LogWalk walk) {
        if (record.hasTopic(TopicName.TIMER_WHEEL)) {
            waiting.put(identity(SourceRecord.at(walk.record(), 0)), record.physicalOffset());
        } else if (!waiting.isEmpty() && record.isQueued() && !record.property(DUE).isEmpty()) {
            waiting.remove(identity(SourceRecord.at(walk.record(), 0)));
        }
    }

    private static UUID identity(SourceRecord message) {
        boolean isTimer = message.topic().equals(TopicName.TIMER_WHEEL);
        String text =
                String.join(
                        " ",
                        isTimer ? message.property(PropertyKeys.REAL_TOPIC) : message.topic(),
                        message.property(PropertyKeys.UNIQUE_KEY),
                        message.property(PropertyKeys.TIMER_OUT_MS),
                        message.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY),
                        message.bornTimestamp() + " " + message.bodyCrc());
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Writes the timer files of a store that has none. A recalled timer is among them with its recall.
     *
     * @return their number
     */
    int writeTo(MessageStore store, TimerConfig config) throws IOException {
        long[] offsets = waiting.values().stream().mapToLong(it -> it).sorted().toArray();
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        long logEnd = store.offsets().max();
        // Nothing counts as delivered by its time, and the broker need not search the log for
        // copies.
        store.closedTimers().markDelivered(new Delivered(0, store.now() / 1000, logEnd), logEnd);
        try (TimerStore timers = store.openTimers(TopicName.TIMER_WHEEL, config)) {
            for (long offset : offsets) {
                try (var slice = store.record(offset).orElse(null)) {
                    if (slice != null) {
                        Timers.add(SourceRecord.of(slice), timers);
                    }
                }
            }
            timers.skip(end - 1, logEnd);
            timers.finish(logEnd);
        }
        return offsets.length;
    }
}
