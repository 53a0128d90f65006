package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Where all who find the log damaged report it, and learn whether to wait for a repair.
 *
 * <pre>
 * reported ──▶ pending ──▶ repaired: the next read succeeds
 *                 └──────▶ lost: readers go on after it, and the repair is tried again now and then
 * </pre>
 *
 * <p>A range is also <em>awaited</em> while a member that may have it does not answer. Consumers stay before it then, even if it is lost.
 *
 * <p>Threads: any reports, without waiting; the thread {@code repair} settles the reports.
 */
public final class DamageReports {

    /** In place of a physical offset. */
    public static final long NONE = -1;

    private static final int MAX_PENDING = 1000;
    private static final int MAX_LOST = 1000;
    private static final int MAX_PASSED = 100;

    /** A range of the log that could not be repaired. */
    public record Lost(long from, long to, String why) {}

    /** A damaged message that a reader has gone past, or waits at. */
    public record Passed(String topic, int queueId, long queueOffset, long physicalOffset) {}

    /** A damaged range, and the silent members that may have it. */
    public record Awaited(long from, long to, List<String> members) {}

    private final Clock clock;
    private final ConcurrentNavigableMap<Long, Long> pending =
            new ConcurrentSkipListMap<>(); // since when
    private final ConcurrentNavigableMap<Long, Lost> lost = new ConcurrentSkipListMap<>();
    private final ConcurrentNavigableMap<Long, Awaited> awaited = new ConcurrentSkipListMap<>();
    private final Set<Passed> held = ConcurrentHashMap.newKeySet();
    private final Set<Long> withinRecords = ConcurrentHashMap.newKeySet();
    private final Set<Passed> passed = ConcurrentHashMap.newKeySet();
    private final Set<Long> sightings = ConcurrentHashMap.newKeySet();
    private final AtomicLong repairs = new AtomicLong();
    private volatile BooleanSupplier hasCopies = () -> false;
    private volatile BooleanSupplier holdsConsumers = () -> false;
    private volatile Runnable onReport = () -> {};

    DamageReports(Clock clock) {
        this.clock = clock;
    }

    /**
     * Names who repairs. While no other copy can exist, nobody waits.
     *
     * @param holds whether consumers wait for an awaited range beyond the timeout
     */
    public void repairedBy(BooleanSupplier copiesMayExist, BooleanSupplier holds, Runnable wake) {
        holdsConsumers = holds;
        onReport = wake;
        hasCopies = copiesMayExist;
    }

    // ---- finders

    /** Whether a report can lead to a repair. */
    public boolean isRepairable() {
        return hasCopies.getAsBoolean();
    }

    /**
     * Reports that the log has no valid record at an offset.
     *
     * @return whether a repair is under way, so that the caller should wait and read again
     */
    public boolean report(long physicalOffset) {
        if (!isRepairable()) {
            sighted(physicalOffset);
            return false;
        }
        if (behindLost(physicalOffset) > physicalOffset || withinRecords.contains(physicalOffset)) {
            return false;
        }
        if (pending.size() < MAX_PENDING
                && pending.putIfAbsent(physicalOffset, clock.nanoTime()) == null) {
            onReport.run();
        }
        return true;
    }

    /** The end of the lost range at an offset; the offset itself if there is none. */
    public long behindLost(long physicalOffset) {
        Map.Entry<Long, Lost> before = lost.floorEntry(physicalOffset);
        return before == null ? physicalOffset : Math.max(physicalOffset, before.getValue().to());
    }

    /** The lowest offset that awaits a repair, or {@link #NONE}. */
    public long firstPending() {
        Map.Entry<Long, Long> first = pending.firstEntry();
        return first == null ? NONE : first.getKey();
    }

    /** The first offset between these two, both included, at which consumers wait for a member; or {@link #NONE}. */
    public long firstAwaited(long from, long to) {
        if (awaited.isEmpty() || from > to || !holdsConsumers.getAsBoolean()) {
            return NONE;
        }
        Map.Entry<Long, Awaited> before = awaited.floorEntry(from);
        if (before != null && before.getValue().to() > from) {
            return from;
        }
        Long next = awaited.higherKey(from);
        return next != null && next <= to ? next : NONE;
    }

    /** Notes a message at which a consumer waits for a member. Only the first ones are kept. */
    public void held(String topic, int queueId, long queueOffset, long physicalOffset) {
        if (held.size() < MAX_PASSED) {
            held.add(new Passed(topic, queueId, queueOffset, physicalOffset));
        }
    }

    /** Grows with each repair, before its report is settled. Hot: one read. */
    public long repairs() {
        return repairs.get();
    }

    /** Notes a message that a reader does not get. Only the first ones are kept. */
    public void passed(Passed message) {
        if (passed.size() < MAX_PASSED) {
            passed.add(message);
        }
    }

    /** Notes damage for which nobody waits any more, so that its messages are counted as lost. */
    public void sighted(long physicalOffset) {
        if (sightings.size() < MAX_LOST) {
            sightings.add(physicalOffset);
        }
    }

    // ---- the repair

    /** The offsets that await a repair, each with the {@code nanoTime} of its report. */
    public SortedMap<Long, Long> pending() {
        return new TreeMap<>(pending);
    }

    /** Bytes were repaired: what readers have remembered of the damage is outdated. */
    public void repaired() {
        repairs.incrementAndGet();
    }

    /** Lets those who wait at an offset read again. */
    public void settle(long physicalOffset) {
        pending.remove(physicalOffset);
    }

    /** An offset lies within an intact record, so it is the queue entry that is wrong. */
    public void isWithinRecord(long physicalOffset) {
        if (withinRecords.size() >= MAX_LOST) {
            withinRecords.clear();
        }
        withinRecords.add(physicalOffset);
    }

    /** Makes all that is lost pending again. */
    public void reportLostAgain() {
        for (Lost range : lost()) {
            lost.remove(range.from());
            report(range.from());
        }
    }

    /** Replaces what is known to be lost between two offsets. */
    public void replaceLost(long from, long to, List<Lost> ranges) {
        ranges.forEach(range -> lost.put(range.from(), range));
        ranges.forEach(range -> sighted(range.from()));
        lost.subMap(from, to).values().retainAll(ranges);
        while (lost.size() > MAX_LOST && lost.firstKey() < from) {
            lost.pollFirstEntry();
        }
        while (lost.size() > MAX_LOST && lost.lastKey() >= to) {
            lost.pollLastEntry();
        }
    }

    /** Replaces what is awaited between two offsets. */
    public void replaceAwaited(long from, long to, List<Awaited> ranges) {
        ranges.forEach(range -> awaited.put(range.from(), range));
        awaited.subMap(from, to).values().retainAll(ranges);
    }

    /** Forgets the ranges that have left the log. */
    public void forgetAwaitedBelow(long logStart) {
        awaited.values().removeIf(it -> it.to() <= logStart);
    }

    // ---- for operators

    /** The silent members for which consumers wait. */
    public List<String> awaitedMembers() {
        return awaited.values().stream()
                .filter(any -> holdsConsumers.getAsBoolean())
                .flatMap(it -> it.members().stream())
                .distinct()
                .toList();
    }

    /** The messages at which consumers were {@link #held}, and would still be. */
    public List<Passed> held() {
        held.removeIf(it -> firstAwaited(it.physicalOffset(), it.physicalOffset()) == NONE);
        return held.stream().sorted(Comparator.comparingLong(Passed::physicalOffset)).toList();
    }

    /** The offsets that were {@link #sighted}, in the order of the log. */
    public List<Long> sightings() {
        return sightings.stream().sorted().toList();
    }

    public void forgetSighting(long physicalOffset) {
        sightings.remove(physicalOffset);
    }

    /** What no copy could repair, in the order of the log. */
    public List<Lost> lost() {
        return List.copyOf(lost.values());
    }

    public long lostBytes() {
        return lost.values().stream().mapToLong(it -> it.to() - it.from()).sum();
    }

    /** Messages that readers have gone past since the store was opened, in the order of the log. */
    public List<Passed> passed() {
        return passed.stream().sorted(Comparator.comparingLong(Passed::physicalOffset)).toList();
    }
}
