package io.apogeemq.store.timer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Goes through the waiting timers in the order of the CommitLog, to release the oldest records. Their
 * units stay in the wheel. Nothing is stored: after a start the walk begins again.
 *
 * <p>Threads: that of the {@link TimerStore}.
 */
public final class OldestTimers {
    private static final int UNITS_PER_CALL = 1000;
    private static final int UNITS_PER_SEARCH = 10_000;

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

    /** Physical offset below which no record is needed; 2^63-1 if none is. */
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

    /**
     * A part of the timers that wait for some topics.
     *
     * @param physicalOffsets ascending
     * @param nextPosition where the search goes on in the timer log
     */
    public record Matches(List<Long> physicalOffsets, long nextPosition, boolean hasMore) {}

    /**
     * Searches a limited part of the timer log, and reads no record. Released timers are found, too.
     *
     * @param lastRecord physical offset behind which the search ends
     */
    public Matches find(long fromPosition, long lastRecord, IntPredicate isTopicHash)
            throws IOException {
        log.write();
        List<Long> found = new ArrayList<>();
        long first = wheel.firstUnit(Long.MAX_VALUE);
        if (first == Long.MAX_VALUE) {
            return new Matches(found, fromPosition, false);
        }
        long at = Math.max(fromPosition, first);
        for (int i = 0; i < UNITS_PER_SEARCH && at < log.end(); i++) {
            if (!log.read(at, unit)) {
                throw new IOException("timer log can't be read at position " + at);
            }
            if (unit.physicalOffset() > lastRecord) {
                return new Matches(found, at, false);
            }
            if (wheel.contains(unit.dueSecond(), at) && isTopicHash.test(unit.topicHash())) {
                found.add(unit.physicalOffset());
            }
            at = log.after(at);
        }
        return new Matches(found, at, at < log.end());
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
