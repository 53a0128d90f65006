package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.commitlog.BatchPlace;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.time.Timeline;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * Fills an empty {@link RecentKeys} with the messages that are still in their windows. It reads the
 * queues of their topics, and those in which messages wait, backwards and in the order of the log:
 * if there is no room for all, the newest are kept.
 *
 * <p>Threads: the thread {@code dedup}, while no send to these topics is stored.
 */
final class KeyLoader {
    private static final List<String> WAITING_TOPICS =
            List.of(TopicName.SCHEDULE, TopicName.TIMER_WHEEL, TopicName.TRANSACTION_HALF);
    private static final int MIN_CHUNK = 8; // most queues have few recent messages
    private static final int MAX_CHUNK = 256;

    /** For all repairs, during which sends wait. Then a damaged first copy does not count. */
    private static final long REPAIR_NANOS = Duration.ofSeconds(10).toNanos();

    private final MessageStore store;
    private final Map<String, TopicRule> rules;
    private final long nowMillis;
    private final Timeline times;
    private final Clock clock;
    private final BooleanSupplier isStopped;

    private Long waitsSinceNanos; // null until it meets a repair
    private boolean hasSkipped;

    /** A record; its fingerprint is absent if it is nobody's first copy. */
    private record Key(long physicalOffset, long fingerprint, long expiryMillis) {}

    /**
     * @param rules by topic
     */
    KeyLoader(
            MessageStore store,
            Map<String, TopicRule> rules,
            Clock clock,
            BooleanSupplier isStopped) {
        this.clock = clock;
        this.isStopped = isStopped;
        this.store = store;
        this.rules = rules;
        this.nowMillis = store.now();
        this.times = store.timeline();
    }

    /**
     * Returns whether all keys were loaded.
     *
     * @param maxRecords bounds the time, if most records are copies or wait for other topics
     */
    boolean load(RecentKeys keys, long maxRecords) {
        PriorityQueue<Tail> newestFirst = openTails();
        for (long records = 0; !newestFirst.isEmpty(); records++) {
            if (records == maxRecords || isStopped.getAsBoolean()) {
                return false;
            }
            Tail tail = newestFirst.remove();
            Key key = tail.chunk.removeLast();
            if (key.fingerprint != Fingerprint.ABSENT
                    && !keys.addOlder(key.fingerprint, key.physicalOffset, key.expiryMillis)) {
                return false;
            }
            if (tail.hasMore()) {
                newestFirst.add(tail);
            }
        }
        return !hasSkipped;
    }

    private boolean mayWait() {
        if (waitsSinceNanos == null) {
            waitsSinceNanos = clock.nanoTime();
        }
        return clock.nanoTime() - waitsSinceNanos < REPAIR_NANOS && !isStopped.getAsBoolean();
    }

    private PriorityQueue<Tail> openTails() {
        long longest = rules.values().stream().mapToLong(TopicRule::windowMillis).max().orElse(0);
        var tails = new PriorityQueue<>(Comparator.comparingLong(Tail::newestOffset).reversed());
        for (Map.Entry<String, Integer> queues : store.queueCounts().entrySet()) {
            String topic = queues.getKey();
            boolean waits = WAITING_TOPICS.contains(topic);
            if (!waits && !rules.containsKey(topic)) {
                continue;
            }
            long since = nowMillis - (waits ? longest : rules.get(topic).windowMillis());
            for (int queueId = 0; queueId < queues.getValue(); queueId++) {
                Tail tail = new Tail(topic, queueId, since);
                if (tail.hasMore()) {
                    tails.add(tail);
                }
            }
        }
        return tails;
    }

    /** @param wasSent false for copies: deliveries, commits, retries, redriven and moved messages */
    private Key keyOf(SourceRecord record, boolean wasSent) {
        TopicRule rule = wasSent ? rules.get(FirstCopies.sentTo(record)) : null;
        if (rule == null || timeOf(record) + rule.windowMillis() < nowMillis) {
            return new Key(record.physicalOffset(), Fingerprint.ABSENT, 0);
        }
        byte[] properties = record.encodedProperties();
        ByteBuffer body = record.body();
        boolean isHalf = record.topic().equals(TopicName.TRANSACTION_HALF);
        return new Key(
                record.physicalOffset(),
                rule.within(FirstCopies.scopeOf(record))
                        .fingerprint(properties, properties.length, body, 0, body.limit(), isHalf),
                timeOf(record) + rule.windowMillis());
    }

    private long timeOf(SourceRecord record) {
        return times.orderedTime(record.physicalOffset(), record.storeTimestamp());
    }

    /** The recent part of one queue, read in chunks from its end. */
    private final class Tail {
        private final String topic;
        private final int queueId;
        private final long sinceMillis;
        private final Deque<Key> chunk = new ArrayDeque<>(); // oldest first
        private int chunkSize = MIN_CHUNK;
        private long unreadBelow; // queue offset

        Tail(String topic, int queueId, long sinceMillis) {
            this.topic = topic;
            this.queueId = queueId;
            this.sinceMillis = sinceMillis;
            this.unreadBelow = store.maxOffset(topic, queueId);
        }

        long newestOffset() {
            return chunk.getLast().physicalOffset;
        }

        boolean hasMore() {
            while (chunk.isEmpty() && unreadBelow > store.logMinOffset(topic, queueId)) {
                long end = unreadBelow;
                unreadBelow = Math.max(store.logMinOffset(topic, queueId), end - chunkSize);
                chunkSize = Math.min(MAX_CHUNK, 2 * chunkSize);
                read(unreadBelow, end);
            }
            return !chunk.isEmpty();
        }

        private void read(long from, long end) {
            for (long at = from; at < end; at++) {
                QueueCursor cursor = store.queues().cursor(topic, queueId, at);
                try {
                    if (cursor.readTo(
                            end, KeyLoader.this::mayWait, it -> it.slices().forEach(this::take))) {
                        return;
                    }
                } catch (MqException e) {
                    // It has no copy that can be read either, which the operator is told.
                }
                hasSkipped = true;
                at = cursor.offset();
            }
        }

        private void take(MappedSlice slice) {
            ByteBuffer bytes = slice.buffer();
            for (SourceRecord record : SourceRecord.allOf(slice)) {
                int position = (int) (record.physicalOffset() - slice.physicalOffset());
                if (timeOf(record) < sinceMillis) {
                    unreadBelow = 0;
                } else {
                    chunk.addLast(keyOf(record, BatchPlace.wasSent(bytes, position)));
                }
            }
        }
    }
}
