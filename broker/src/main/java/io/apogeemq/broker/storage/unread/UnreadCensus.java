package io.apogeemq.broker.storage.unread;

import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import io.apogeemq.store.MessageStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the oldest unread message of each group and topic in the log. It looks at each offset once, and reads one record
 * for each place that has moved, however long the log is.
 *
 * <p>Threads: any that may wait for the disk.
 */
final class UnreadCensus {

    /** A group in a topic, or a topic that waits for its first group. */
    record Holder(String group, String topic, long messages, long oldest) {

        private Holder plus(Holder other) {
            return new Holder(
                    group, topic, messages + other.messages, Math.min(oldest, other.oldest));
        }
    }

    /**
     * @param holders the oldest first
     * @param seenBelow the messages from this physical offset on are not counted
     */
    record Count(List<Holder> holders, long seenBelow) {

        long unreadFrom() {
            return holders.isEmpty() ? seenBelow : Math.min(seenBelow, holders.get(0).oldest);
        }
    }

    private final MessageStore store;
    private final Waiters waiters;
    private final long fileBytes;

    /** The physical offsets of the last count. A map is not changed once it is here. */
    private volatile Map<Place, Long> known = Map.of();

    UnreadCensus(MessageStore store, Waiters waiters) {
        this.store = store;
        this.waiters = waiters;
        this.fileBytes = store.retention().fileBytes();
    }

    Count count() {
        long seenBelow = store.dispatched().value();
        long logStart = store.offsets().min();

        Map<Place, Long> found = new HashMap<>();
        Map<List<String>, Holder> holders = new HashMap<>();
        waiters.forEach(
                (topic, place) -> {
                    String queue = place.topic();
                    var message = new Place(Waiters.NOBODY, queue, place.queueId(), place.offset());
                    long oldest =
                            found.computeIfAbsent(message, it -> physicalOffset(it, logStart));
                    long messages = store.maxOffset(queue, place.queueId()) - place.offset();
                    if (oldest != Long.MAX_VALUE) {
                        holders.merge(
                                List.of(place.group(), topic.topicName()),
                                new Holder(place.group(), topic.topicName(), messages, oldest),
                                Holder::plus);
                    }
                });
        found.values().removeIf(it -> it == Long.MAX_VALUE);
        known = found;
        var oldestFirst = Comparator.comparingLong(Holder::oldest).thenComparing(Holder::group);
        return new Count(holders.values().stream().sorted(oldestFirst).toList(), seenBelow);
    }

    private long physicalOffset(Place message, long logStart) {
        long cached = known.getOrDefault(message, MessageStore.NONE);
        if (cached >= logStart) {
            return cached;
        }
        String topic = message.topic();
        long found = store.physicalOffset(topic, message.queueId(), message.offset());
        long begin = store.logMinOffset(topic, message.queueId());
        // That one message may have expired meanwhile.
        return begin > message.offset()
                ? store.physicalOffset(topic, message.queueId(), begin)
                : found;
    }

    /** Where the file begins that has a physical offset. */
    long fileStart(long physicalOffset) {
        return physicalOffset - physicalOffset % fileBytes;
    }

    long fileEnd(long physicalOffset) {
        return fileStart(physicalOffset) + fileBytes;
    }

    /** As tools get it. */
    LogHolder describe(Holder holder) {
        long stored = store.queues().storeTimestampAt(holder.oldest);
        return new LogHolder(
                holder.group,
                holder.topic,
                holder.messages,
                stored == MessageStore.NONE ? 0 : store.ageMillis(holder.oldest, stored),
                Math.max(0, fileStart(holder.oldest) - store.offsets().min()));
    }
}
