package io.apogeemq.store.crash;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.crash.StoreModel.QueueName;
import io.apogeemq.store.light.LightQueueState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The light queues of a store have exactly what the messages in its other queues ask for. */
final class LightCheck {

    private LightCheck() {}

    /** @param present the messages of all ordinary queues */
    static void check(MessageStore store, List<StoreView.Message> present) {
        List<StoreView.Message> log = new ArrayList<>(present);
        log.addAll(StoreView.of(store, new QueueName(LightQueues.DELETIONS, 0), 1).messages());
        log.sort(Comparator.comparingLong(StoreView.Message::physicalOffset));
        Map<String, TreeMap<Long, Long>> expected = new TreeMap<>();
        log.forEach(message -> apply(message, expected));
        for (LightQueueState queue : store.lightQueues().list("", "", Integer.MAX_VALUE)) {
            expected.putIfAbsent(queue.name(), new TreeMap<>());
        }
        expected.forEach((name, entries) -> compare(store, name, entries));
    }

    private static void apply(StoreView.Message stored, Map<String, TreeMap<Long, Long>> queues) {
        MessageExt message = RecordDecoder.decode(stored.record().duplicate());
        List<String> names = values(message, PropertyKeys.INNER_MULTI_DISPATCH);
        if (message.topic().equals(LightQueues.DELETIONS)) {
            names.forEach(name -> queues.put(name, new TreeMap<>()));
            return;
        }
        List<String> offsets = values(message, PropertyKeys.INNER_MULTI_QUEUE_OFFSET);
        for (int i = 0; i < names.size(); i++) {
            var entries = queues.computeIfAbsent(names.get(i), name -> new TreeMap<>());
            long offset = Long.parseLong(offsets.get(i));
            // An offset comes again if a power cut has taken a deletion. Those below it stay.
            entries.tailMap(offset).clear();
            entries.put(offset, stored.physicalOffset());
        }
    }

    private static List<String> values(MessageExt message, String name) {
        return message.properties().get(name).map(it -> List.of(it.split(","))).orElse(List.of());
    }

    private static void compare(MessageStore store, String name, TreeMap<Long, Long> expected) {
        QueueName queue = new QueueName(name, 0);
        long max = store.maxOffset(name, 0);
        Map<Long, Long> found = new TreeMap<>();
        for (long at = store.minOffset(name, 0); at < max; ) {
            List<StoreView.Message> read = new ArrayList<>();
            at = StoreView.read(store, queue, at, 7, read, new ArrayList<>());
            for (int i = 0; i < read.size(); i++) {
                found.put(at - read.size() + i, read.get(i).physicalOffset());
            }
        }
        Broken.unless(found.equals(expected), name + " has " + found + ", not " + expected);
        Broken.unless(
                expected.isEmpty() || max == expected.lastKey() + 1,
                name + " ends at " + max + " with " + expected);
        Broken.unless(store.nextOffset(name, 0) == max, name + " does not go on at " + max);
    }
}
