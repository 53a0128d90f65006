package io.apogeemq.store.retention;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps log files in which messages wait for their delivery. When such a file has expired, or a full
 * disk needs it back, its holders are asked to carry their messages forward to the end of the log.
 *
 * <p>That frees nothing if most of the log waits. So a pass over the log that mostly copied is
 * followed by a pause.
 *
 * <p>Threads: public methods from any; the others on the thread {@code retention}.
 */
public final class LogHolds {
    private static final long NOTHING = Long.MAX_VALUE;
    private static final Runnable NO_CARRIER = () -> {};
    private static final long PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

    private final LongSupplier logEnd;
    private final LongSupplier safeBelow;
    private final Clock clock;
    private final Map<String, Holder> holders = new ConcurrentSkipListMap<>();
    private final AtomicLong carriedInPass = new AtomicLong();
    private volatile long wantedBelow; // written by: retention
    private volatile long carryBelow; // written by: retention
    private volatile long dueEnd; // written by: retention
    private volatile List<String> blockers = List.of(); // written by: retention
    private volatile Map<String, Long> immovable = Map.of(); // written by: retention

    // confined to retention
    private long keptFrom = NOTHING;
    private Release pending = new Release(NOTHING, 0);
    private long passStart;
    private long passEnd;
    private long lastWantedNanos;

    private record Holder(String name, LongSupplier oldestNeeded, Runnable wake) {}

    /** Nothing below {@code keptFrom} is needed once the log is safe up to {@code copiesEnd}. */
    private record Release(long keptFrom, long copiesEnd) {}

    /** @param safeBelow end of the log that is flushed, and confirmed by the replicas */
    public LogHolds(LongSupplier logEnd, LongSupplier safeBelow, Clock clock) {
        this.logEnd = logEnd;
        this.safeBelow = safeBelow;
        this.clock = clock;
    }

    /**
     * Adds a holder, in place of one with the same name.
     *
     * @param name what waits, for operators
     * @param oldestNeeded physical offset of the oldest such message; 2^63-1 if there is none
     * @param wake has the holder look at {@link #wantedBelow}; must not block
     */
    public void add(String name, LongSupplier oldestNeeded, Runnable wake) {
        holders.put(name, new Holder(name, oldestNeeded, wake));
    }

    /** The same for messages that can't be carried forward. */
    public void add(String name, LongSupplier oldestNeeded) {
        add(name, oldestNeeded, NO_CARRIER);
    }

    /** The oldest message of each such holder, as of the last check. */
    public Map<String, Long> immovable() {
        return immovable;
    }

    void removeAll() {
        holders.clear();
    }

    /** As {@link #wantedBelow}, but also while the disk has room: for those to whom a copy does no harm. */
    public long carryBelow() {
        return carryBelow;
    }

    /** The disk needs the files below this physical offset, so their waiting messages are to be carried forward. */
    public long wantedBelow() {
        return wantedBelow;
    }

    /** End of the files that only a holder keeps, also if the disk does not need them yet; 0 if there are none. */
    public long dueBelow() {
        return dueEnd;
    }

    /** Counts a record that was carried forward. */
    public void carried(int recordBytes) {
        carriedInPass.addAndGet(recordBytes);
    }

    /** Ends a pause, since messages that the last pass has copied may not be needed any more. */
    public void endPause() {
        carriedInPass.set(0);
    }

    /** Names of those that hold a file which is due for deletion; empty if nobody does. */
    public List<String> blockers() {
        return blockers;
    }

    /** Start of what must stay. A message stays until a crash can't take its copy any more. */
    long keptFrom() {
        long oldest = NOTHING;
        Map<String, Long> staying = new TreeMap<>();
        for (Holder holder : holders.values()) {
            long needed = holder.oldestNeeded.getAsLong();
            oldest = Math.min(oldest, needed);
            if (holder.wake == NO_CARRIER) {
                staying.put(holder.name, needed);
            }
        }
        immovable = staying;
        Release now = new Release(oldest, logEnd.getAsLong());
        long safe = safeBelow.getAsLong();
        if (pending.copiesEnd <= safe) {
            keptFrom = now.copiesEnd <= safe ? oldest : pending.keptFrom;
            pending = now;
        } else if (oldest < pending.keptFrom) {
            pending = new Release(oldest, pending.copiesEnd);
        }
        keptFrom = Math.min(keptFrom, oldest);
        return keptFrom;
    }

    /**
     * Notes what retention would delete if nobody held it.
     *
     * @param dueBelow end of those files; 0 if there are none
     * @param isUrgent whether the disk needs their space
     */
    void due(long logStart, long dueBelow, boolean isUrgent) {
        dueEnd = dueBelow;
        List<Holder> holding =
                dueBelow <= keptFrom
                        ? List.of()
                        : holders.values().stream()
                                .filter(it -> it.oldestNeeded.getAsLong() < dueBelow)
                                .toList();
        blockers = holding.stream().map(Holder::name).toList();
        boolean isPassOver = keptFrom >= passEnd;
        if (holding.isEmpty() || (isPassOver && !isNewPassUseful())) {
            wantedBelow = 0;
            carryBelow = 0;
            return;
        }
        if (isPassOver) {
            passStart = logStart;
            passEnd = logEnd.getAsLong();
            carriedInPass.set(0);
        }
        wantedBelow = isUrgent ? dueBelow : 0;
        carryBelow = dueBelow;
        lastWantedNanos = clock.nanoTime();
        holding.forEach(holder -> holder.wake.run());
    }

    private boolean isNewPassUseful() {
        return carriedInPass.get() <= (passEnd - passStart) * 3 / 4
                || clock.nanoTime() - lastWantedNanos > PAUSE_NANOS;
    }
}
