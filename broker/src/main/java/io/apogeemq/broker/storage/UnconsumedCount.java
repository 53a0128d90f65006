package io.apogeemq.broker.storage;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The messages of a topic that a change would take from their readers. In a queue that no group reads, all count. */
record UnconsumedCount(long messages, SortedMap<String, Long> byGroup) {
    private static final int NAMES_SHOWN = 5;
    static final String BY_COMMAND = "add --dropUnconsumed, an option of ApogeeMQ's tool";
    static final String BY_COMMAND_OR_CONSOLE =
            BY_COMMAND + ", or dropUnconsumed=true in the console";

    /**
     * Reads the disk.
     *
     * @param queues the beginnings of the queues that count also without a reader
     * @param lostBelow the offset below which the change takes the messages of a queue
     */
    static UnconsumedCount of(
            Core core, TopicConfig config, List<Place> queues, ToLongFunction<Place> lostBelow) {
        SortedMap<String, Long> byGroup = new TreeMap<>();
        Map<Place, Long> byQueue = new HashMap<>();
        Iterable<Place> places =
                core.progress().placesIn(config).filter(it -> !GroupName.isSystem(it.group()))
                        ::iterator;
        for (Place place : places) {
            long lost = lost(core, place, lostBelow);
            if (lost > 0) {
                byGroup.merge(place.group(), lost, Long::sum);
            }
            byQueue.merge(beginning(place.topic(), place.queueId()), lost, Math::max);
        }
        long inQueues = 0;
        for (Place queue : queues) {
            inQueues += byQueue.computeIfAbsent(queue, it -> lost(core, it, lostBelow));
        }
        // Other queues lead to the same messages, so the numbers must not be added.
        return new UnconsumedCount(byGroup.values().stream().reduce(inQueues, Math::max), byGroup);
    }

    private static long lost(Core core, Place place, ToLongFunction<Place> lostBelow) {
        long aside = core.progress().aside(place.group(), place.topic(), place.queueId()).first();
        long stored = core.host().store().minOffset(place.topic(), place.queueId());
        return Math.max(
                0,
                lostBelow.applyAsLong(place) - Math.max(stored, Math.min(place.offset(), aside)));
    }

    static Place beginning(String topic, int queueId) {
        return new Place("", topic, queueId, 0);
    }

    static List<Place> queuesOf(TopicConfig config) {
        return IntStream.range(0, Math.max(config.readQueueNums(), config.writeQueueNums()))
                .mapToObj(id -> beginning(config.topicName(), id))
                .toList();
    }

    /**
     * @param change the start of a sentence, such as "the deletion would drop"
     * @param way how the operator consents
     */
    void requireNone(String change, String way) {
        if (messages > 0) {
            throw refusal(
                    "%s %d unconsumed messages (%s)".formatted(change, messages, whose()), way);
        }
    }

    static RequestRefused refusal(String loss, String way) {
        return RequestRefused.invalid(loss + "; nothing was changed. To go on, " + way);
    }

    private String whose() {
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
