package io.apogeemq.store.timer;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The timers of one second that are still to be delivered: recalls first, then by due time and in
 * the order of the timer topic. Reused; takes 24 bytes for each.
 *
 * <p>Threads: confined to one thread.
 */
public final class DueTimers {

    private static final int KEPT_CAPACITY = 1 << 16;

    private long second = TimerStore.NONE;
    private int loaded; // so far, of this second
    private int next;
    private long[] order = {}; // rank, then index in the other arrays
    private long[] physicalOffsets = {};
    private int[] recordBytes = {};
    private int[] flags = {};
    private final Set<String> recalled = new HashSet<>();
    private int carriedPolled; // units that pollCarried has passed
    private final Map<Long, Long> newestCopies = new HashMap<>();

    public boolean isEmpty() {
        return next == loaded;
    }

    /** Number of those that are left. */
    public int size() {
        return loaded - next;
    }

    /** Where the record of the n-th one is, 0 for the first. */
    public long physicalOffset(int index) {
        return physicalOffsets[(int) order[next + index]];
    }

    /** When the first one is due. */
    public long dueMillis() {
        return second * 1000 + Math.max(0, (order[next] >>> Integer.SIZE) - 1);
    }

    /** Where the record of the first one is. */
    public long physicalOffset() {
        return physicalOffset(0);
    }

    public int recordBytes() {
        return recordBytes[(int) order[next]];
    }

    /** Whether the first one is to be put in the timer topic again. */
    public boolean isRolled() {
        return (flags[(int) order[next]] & TimerUnit.ROLLED) != 0;
    }

    /** Whether the first one recalls a message of the same second. */
    public boolean isRecall() {
        return (flags[(int) order[next]] & TimerUnit.RECALL) != 0;
    }

    /** Keys of the messages of this second that are recalled, for the caller to fill. */
    public Set<String> recalled() {
        return recalled;
    }

    /** Where the next record is that was carried forward, oldest first; negative if none is left. */
    public long pollCarried() {
        while (carriedPolled < loaded) {
            int index = carriedPolled++;
            if ((flags[index] & TimerUnit.CARRIED) != 0) {
                return physicalOffsets[index];
            }
        }
        return TimerStore.NONE;
    }

    /** Physical offset of the newest carried copy by that of its original, for the caller to fill. */
    public Map<Long, Long> newestCopies() {
        return newestCopies;
    }

    /** Goes on to the next one. */
    public void removeFirst() {
        next++;
    }

    // ---- loading

    long second() {
        return second;
    }

    /** Whether some were delivered. */
    boolean isBegun() {
        return next > 0;
    }

    /** Number of units loaded so far. */
    int loaded() {
        return loaded;
    }

    void begin(long newSecond) {
        second = newSecond;
        loaded = 0;
        next = 0;
        recalled.clear();
        carriedPolled = 0;
        newestCopies.clear();
        if (order.length > KEPT_CAPACITY) {
            resize(0);
        }
    }

    /** Makes room for this many units of the second. */
    void reserve(int count) {
        if (count > order.length) {
            resize(Math.max(count, 2 * order.length));
        }
    }

    private void resize(int capacity) {
        order = Arrays.copyOf(order, capacity);
        physicalOffsets = Arrays.copyOf(physicalOffsets, capacity);
        recordBytes = Arrays.copyOf(recordBytes, capacity);
        flags = Arrays.copyOf(flags, capacity);
    }

    /** Sets the n-th unit of the second. */
    void set(int index, TimerUnit unit) {
        boolean isRecall = (unit.flags() & TimerUnit.RECALL) != 0;
        long rank = isRecall ? 0 : 1 + Math.floorMod(unit.dueMillis(), 1000L);
        order[index] = rank << Integer.SIZE | index;
        physicalOffsets[index] = unit.physicalOffset();
        recordBytes[index] = unit.recordBytes();
        flags[index] = unit.flags();
    }

    /** Ends loading: this many units are set. */
    void loaded(int count) {
        loaded = count;
        Arrays.sort(order, next, count);
    }
}
