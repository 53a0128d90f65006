package io.apogeemq.store.light;

import io.apogeemq.store.time.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One light queue at one moment. It finds entries by following links back from the newest one, which is
 * in memory.
 *
 * <p>Threads: confined to one. Errors: {@link UncheckedIOException} if an entry can't be read.
 */
public final class LightQueueView {

    private final LightQueue queue;
    private final LightEntry last;
    private final long floor;
    private final EntryLog entries;
    private final Consumer<IOException> onDamage;
    private boolean readsFiles = true;

    /** @param floor records below this physical offset have expired or are deleted */
    LightQueueView(LightQueue queue, long floor, EntryLog entries, Consumer<IOException> onDamage) {
        this.queue = queue;
        this.last = queue.last;
        this.floor = floor;
        this.entries = entries;
        this.onDamage = onDamage;
    }

    /** A view for a {@link #read} that leaves out the entries for which it would need a file. */
    public LightQueueView inMemory() {
        LightQueueView view = new LightQueueView(queue, floor, entries, onDamage);
        view.readsFiles = false;
        return view;
    }

    public long maxOffset() {
        return last.queueOffset + 1;
    }

    public boolean isExpired() {
        return last.physicalOffset < floor;
    }

    /** Offset of the first message that the log still has; {@link #maxOffset} if there is none. */
    public long minOffset() {
        long linked = firstLinked();
        if (queue.late != null) {
            for (LightEntry entry : queue.late.headMap(linked).values()) {
                if (entry.physicalOffset >= floor) {
                    return entry.queueOffset;
                }
            }
        }
        return linked;
    }

    private long firstLinked() {
        if (last.createdAt >= floor) {
            return last.firstOffset;
        }
        if (isExpired()) {
            return maxOffset();
        }
        LightQueue.Min known = queue.min;
        if (known == null || known.floor() != floor) {
            known = new LightQueue.Min(floor, oldest(entry -> true, last.skips.length).queueOffset);
            queue.min = known;
        }
        return known.offset();
    }

    /** No record from an offset on lies before this physical offset. Reads no file. */
    public long earliestRecord(long queueOffset) {
        return queueOffset >= last.queueOffset ? last.physicalOffset : last.createdAt;
    }

    /** The entries from one offset up to another, in order. Those of lost records are missing. */
    public List<LightEntry> read(long from, long to) {
        if (from >= to || from > last.queueOffset || isExpired()) {
            return List.of();
        }
        long distance = Math.max(1, last.queueOffset - (to - 1));
        int level = (63 - Long.numberOfLeadingZeros(distance)) / LightEntry.BITS_PER_LEVEL;
        LightEntry entry =
                last.queueOffset < to ? last : oldest(it -> it.queueOffset >= to - 1, level);
        List<LightEntry> found = new ArrayList<>();
        while (entry != null && entry.queueOffset >= from) {
            if (entry.queueOffset < to) {
                found.add(entry);
            }
            entry = entry.queueOffset == from ? null : followOrNull(entry, 0);
        }
        Collections.reverse(found);
        return queue.late == null ? found : withLate(found, from, Math.min(to, maxOffset()));
    }

    private List<LightEntry> withLate(List<LightEntry> linked, long from, long to) {
        Map<Long, LightEntry> all = new TreeMap<>(queue.late.subMap(from, to));
        linked.forEach(entry -> all.put(entry.queueOffset, entry));
        return all.values().stream().filter(entry -> entry.physicalOffset >= floor).toList();
    }

    boolean lacks(long queueOffset, long physicalOffset) {
        return physicalOffset >= floor
                && read(queueOffset, queueOffset + 1).stream()
                        .noneMatch(it -> it.physicalOffset == physicalOffset);
    }

    /** @param queueOffset at most that of the newest entry */
    LightEntry lastBelowOrNull(long queueOffset) {
        return followOrNull(oldest(it -> it.queueOffset >= queueOffset, last.skips.length), 0);
    }

    /** Offset of the first message stored at a time or later; {@link #maxOffset} if there is none. */
    public long firstSince(long timestamp, Timeline times) {
        return isExpired() || last.timeIn(times) < timestamp
                ? maxOffset()
                : oldest(entry -> entry.timeIn(times) >= timestamp, last.skips.length).queueOffset;
    }

    /** Offset of the first message whose record lies at a physical offset or behind it, else {@link #maxOffset}. */
    public long firstFrom(long physicalOffset) {
        if (last.physicalOffset < Math.max(floor, physicalOffset)) {
            return maxOffset();
        }
        return last.createdAt >= physicalOffset
                ? last.firstOffset
                : oldest(entry -> entry.physicalOffset >= physicalOffset, last.skips.length)
                        .queueOffset;
    }

    /** @param isLateEnough true of the newest entry, and of all back to the wanted one */
    private LightEntry oldest(Predicate<LightEntry> isLateEnough, int highestLevel) {
        LightEntry found = last;
        int level = highestLevel;
        while (level >= 0) {
            LightEntry earlier = followOrNull(found, level);
            if (earlier != null && isLateEnough.test(earlier)) {
                found = earlier;
            } else {
                level--;
            }
        }
        return found;
    }

    private LightEntry followOrNull(LightEntry from, int level) {
        if (!readsFiles && !entries.isInMemory(from.link(level))) {
            return null;
        }
        try {
            LightEntry entry = entries.readOrNull(from.link(level));
            return entry == null || entry.physicalOffset < floor ? null : entry;
        } catch (IOException e) {
            onDamage.accept(e);
            throw new UncheckedIOException(
                    "light queue '" + queue.name + "' can't be read; a restart rebuilds it", e);
        }
    }
}
