package io.apogeemq.store.timer;

import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Goes through the waiting timers in the order of the CommitLog, to release the oldest records. Their
 * units stay in the wheel. Nothing is stored: after a start the walk begins again.
 *
 * <p>Threads: that of the {@link TimerStore}.
 */
public final class OldestTimers {
    private static final int UNITS_PER_CALL = 1000;

    private final TimerLog log;
    private final TimerWheel wheel;
    private final TimerUnit unit = new TimerUnit();
    private final NavigableMap<Long, Integer> releasedBySecond = new TreeMap<>();
    private long released; // their sum
    private long position; // units before it are delivered or released

    /** Decides about one waiting timer. */
    public interface Release {
        /** Returns whether its record is not needed any more; false ends the walk. */
        boolean tryRelease(long physicalOffset, long dueMillis);
    }

    OldestTimers(TimerLog log, TimerWheel wheel) {
        this.log = log;
        this.wheel = wheel;
    }

    /** Physical offset below which no record is needed; 2^63-1 if none is. Reads the whole wheel. */
    public long firstRecord() throws IOException {
        long first = Math.max(position, wheel.firstUnit(Long.MAX_VALUE));
        if (first >= log.end()) {
            return Long.MAX_VALUE;
        }
        position = first;
        log.write();
        return log.read(position, unit) ? unit.physicalOffset() : 0;
    }

    /** Offers a limited number of timers, oldest first; returns whether there are more to offer. */
    public boolean release(Release release) throws IOException {
        log.write();
        for (int i = 0; i < UNITS_PER_CALL; i++) {
            if (!log.read(position, unit)) {
                return false;
            }
            if (wheel.contains(unit.dueSecond(), position)) {
                if (!release.tryRelease(unit.physicalOffset(), unit.dueMillis())) {
                    return false;
                }
                releasedBySecond.merge(unit.dueSecond(), 1, Integer::sum);
                released++;
            }
            position = log.after(position);
        }
        return true;
    }

    /** Number of released units that are still in the wheel. */
    public long released() {
        return released;
    }

    void deliveredBefore(long second) {
        while (!releasedBySecond.isEmpty() && releasedBySecond.firstKey() < second) {
            released -= releasedBySecond.pollFirstEntry().getValue();
        }
    }
}
