package io.apogeemq.broker.delay;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How many messages wait for each topic, where each is due in a known second.
 *
 * <p>There is a counter for each topic and slot of time. Slots are one second long, and double
 * whenever the counters exceed their limit. A message counts until its whole slot is over.
 *
 * <p>Threads: confined to its owner.
 */
final class DueCounts {
    private static final int MAX_SHIFT = 20; // slots of twelve days

    private final int maxCounters;
    private final Map<String, Total> totals = new HashMap<>();
    private NavigableMap<Long, Map<Total, Long>> bySlot = new TreeMap<>();
    private int shift; // a slot has 2^shift seconds
    private int counters;
    private long removedBefore;

    /** The count of one topic in all slots; compared by identity. */
    private static final class Total {
        private long count;
    }

    DueCounts(int maxCounters) {
        this.maxCounters = maxCounters;
    }

    long count(String topic) {
        Total total = totals.get(topic);
        return total == null ? 0 : total.count;
    }

    void add(String topic, long dueSecond) {
        if (dueSecond < removedBefore) {
            return;
        }
        Total total = totals.computeIfAbsent(topic, name -> new Total());
        total.count++;
        addTo(dueSecond >> shift, total, 1);
        if (counters > maxCounters && shift < MAX_SHIFT) {
            doubleSlots();
        }
    }

    /** Forgets the messages that were due before a second. */
    void removeBefore(long second) {
        removedBefore = second;
        Map<Long, Map<Total, Long>> over = bySlot.headMap(second >> shift);
        for (Map<Total, Long> slot : over.values()) {
            slot.forEach((total, count) -> total.count -= count);
            counters -= slot.size();
        }
        over.clear();
        if (bySlot.isEmpty()) {
            totals.clear();
            shift = 0;
        }
    }

    private void addTo(long slot, Total total, long count) {
        if (bySlot.computeIfAbsent(slot, it -> new HashMap<>()).merge(total, count, Long::sum)
                == count) {
            counters++;
        }
    }

    private void doubleSlots() {
        Map<Long, Map<Total, Long>> before = bySlot;
        bySlot = new TreeMap<>();
        counters = 0;
        shift++;
        before.forEach(
                (slot, counts) -> counts.forEach((total, count) -> addTo(slot >> 1, total, count)));
    }
}
