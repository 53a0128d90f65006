package io.apogeemq.broker.storage;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Counts the messages of a topic that a change would take from their readers. Reads the disk.
 *
 * @param queues the beginnings of the queues whose messages all count if no group reads them
 */
record UnconsumedCount(Core core, TopicConfig config, List<Place> queues) {
    private static final int NAMES_SHOWN = 5;

    /** Of the topic's own queues. */
    UnconsumedCount(Core core, TopicConfig config) {
        this(
                core,
                config,
                IntStream.range(0, config.maxQueueNums())
                        .mapToObj(id -> beginning(config.topicName(), id))
                        .toList());
    }

    static Place beginning(String topic, int queueId) {
        return new Place("", topic, queueId, 0);
    }

    /**
     * @param change the start of a sentence, with a place for the topic
     * @param lostBelow the offset below which the change takes the messages of a queue
     */
    void requireNone(String change, ToLongFunction<Place> lostBelow) {
        SortedMap<String, Long> byGroup = new TreeMap<>();
        Map<Place, Long> byQueue = new HashMap<>();
        Iterable<Place> places =
                core.progress().placesIn(config).filter(it -> !GroupName.isSystem(it.group()))
                        ::iterator;
        for (Place place : places) {
            long lost = lost(place, lostBelow);
            if (lost > 0) {
                byGroup.merge(place.group(), lost, Long::sum);
            }
            byQueue.merge(beginning(place.topic(), place.queueId()), lost, Math::max);
        }
        long inQueues = 0;
        for (Place queue : queues) {
            inQueues += byQueue.computeIfAbsent(queue, it -> lost(it, lostBelow));
        }
        // Other queues lead to the same messages, so the numbers must not be added.
        long messages = byGroup.values().stream().reduce(inQueues, Math::max);
        if (messages > 0) {
            String start = change.formatted(config.topicName());
            throw refusal(
                    "%s %d unconsumed messages (%s)".formatted(start, messages, whose(byGroup)));
        }
    }

    /** A group that has caught up costs no search on the disk. */
    private long lost(Place place, ToLongFunction<Place> lostBelow) {
        MessageStore store = core.host().store();
        long aside = core.progress().aside(place.group(), place.topic(), place.queueId()).first();
        long stored = store.minOffset(place.topic(), place.queueId());
        long first = Math.max(stored, Math.min(place.offset(), aside));
        boolean hasCaughtUp = first >= store.nextOffset(place.topic(), place.queueId());
        return hasCaughtUp ? 0 : Math.max(0, lostBelow.applyAsLong(place) - first);
    }

    static RequestRefused refusal(String loss) {
        return RequestRefused.invalid(
                loss
                        + "; nothing was changed. To go on, add --dropUnconsumed, an option of ApogeeMQ's tool, or dropUnconsumed=true where the console offers it");
    }

    private static String whose(SortedMap<String, Long> byGroup) {
        if (byGroup.isEmpty()) {
            return "no group reads it";
        }
        String shown =
                byGroup.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMES_SHOWN)
                        .map(it -> it.getValue() + " of group '" + it.getKey() + "'")
                        .collect(Collectors.joining(", "));
        return byGroup.size() > NAMES_SHOWN ? shown + ", and more groups" : shown;
    }
}
