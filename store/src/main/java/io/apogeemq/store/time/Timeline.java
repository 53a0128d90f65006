package io.apogeemq.store.time;

import io.apogeemq.store.commitlog.CommitLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Translates store times across the steps of a log's clock. The log does not tell whether the clock was
 * wrong before a step back or after it, so two rules serve both cases:
 *
 * <ul>
 *   <li>A record was stored no later than the next step. That mends times that were ahead.
 *   <li>A later step forward undoes a step back, and moves the records between the two along. That mends
 *       times that were behind.
 * </ul>
 *
 * A long stop looks like a step forward. Records then count as younger than they are, which keeps them
 * longer and makes searches begin earlier.
 *
 * <p>Immutable.
 */
public final class Timeline {
    /** Of a log whose times never went back. */
    public static final Timeline STRAIGHT = new Timeline(List.of(), 0);

    private static final int MAX_STEPS = 1000;

    /** A clock that is years behind may be corrected in several steps. */
    private static final long ALWAYS_UNDOES_MILLIS = Duration.ofDays(1).toMillis();

    /** A step back may overshoot, as by a time zone. A step forward of this size within this time mends that. */
    private static final long OVERSHOOT_MILLIS = Duration.ofMinutes(30).toMillis();

    /**
     * @param physicalOffset of the first record after the step
     * @param beforeMillis store time of the record before it
     * @param afterMillis its own store time
     * @param jumpMillis their difference, less the time that is known to have passed
     */
    record Step(long physicalOffset, long beforeMillis, long afterMillis, long jumpMillis) {}

    // Stretch i of the log ends at step i; the last one is open.
    private final List<Step> steps;
    private final long logStart;
    private final long[] shifts; // by stretch: what later steps forward add to its times
    private final long[] ends; // by stretch: the latest time at which it can have ended
    private final long[] owed; // by step: how much of a step back is not undone
    private final long leastForwardMillis;

    /** @param logStart steps below it have stood for a whole retention, and count as corrections */
    Timeline(List<Step> steps, long logStart) {
        this.steps = List.copyOf(steps);
        this.logStart = logStart;
        int count = steps.size();
        shifts = new long[count + 1];
        ends = new long[count + 1];
        owed = new long[count];
        for (int i = 0; i < count; i++) {
            owed[i] = Math.max(0, -steps.get(i).jumpMillis);
            undoStepsBefore(i);
        }
        ends[count] = Long.MAX_VALUE;
        long least = Long.MAX_VALUE;
        for (int i = count - 1; i >= 0; i--) {
            Step step = steps.get(i);
            ends[i] = Math.min(step.beforeMillis + step.jumpMillis + shifts[i + 1], ends[i + 1]);
            if (step.physicalOffset < logStart) {
                owed[i] = 0;
            }
            least = Math.min(least, leastToUndo(i));
        }
        leastForwardMillis = least;
    }

    private void undoStepsBefore(int forward) {
        long left = steps.get(forward).jumpMillis;
        for (int back = forward - 1; back >= 0 && left > 0; back--) {
            if (left >= leastToUndo(back)
                    || (back == forward - 1
                            && mendsOvershoot(back, steps.get(forward).beforeMillis, left))) {
                // A step back during a stop was larger than the log shows.
                long shift = Math.min(left, 2 * owed[back]);
                for (int stretch = back + 1; stretch <= forward; stretch++) {
                    shifts[stretch] += shift;
                }
                long undone = Math.min(left, owed[back]);
                owed[back] -= undone;
                left -= undone;
            }
        }
    }

    private boolean mendsOvershoot(int step, long beforeMillis, long jumpMillis) {
        return jumpMillis >= OVERSHOOT_MILLIS
                && step >= 0
                && owed[step] > 0
                && beforeMillis - steps.get(step).afterMillis < OVERSHOOT_MILLIS;
    }

    private long leastToUndo(int step) {
        long half = Math.max(owed[step], CommitLog.SMOOTHED_MILLIS) / 2;
        return owed[step] == 0 ? Long.MAX_VALUE : Math.min(half, ALWAYS_UNDOES_MILLIS);
    }

    /**
     * With the step between two adjacent records; this one, without any allocation, if there is none.
     *
     * @param physicalOffset of the second record
     * @param passedMillis at least so much time has really passed between them
     */
    public Timeline seeing(
            long physicalOffset, long beforeMillis, long afterMillis, long passedMillis) {
        long jump = afterMillis - beforeMillis - passedMillis;
        boolean isBack = afterMillis < beforeMillis || jump < -CommitLog.SMOOTHED_MILLIS;
        boolean isForward =
                (jump >= leastForwardMillis || mendsOvershoot(steps.size() - 1, beforeMillis, jump))
                        && !hasStepAfter(physicalOffset);
        if (!(isBack || isForward) || hasStepBetween(physicalOffset - 1, physicalOffset)) {
            return this;
        }
        List<Step> more = new ArrayList<>(steps);
        more.add(new Step(physicalOffset, beforeMillis, afterMillis, jump));
        more.sort(Comparator.comparingLong(Step::physicalOffset));
        return new Timeline(
                more.subList(Math.max(0, more.size() - MAX_STEPS), more.size()), logStart);
    }

    /** A record's time for searches and retention. It never decreases along the log. */
    public long orderedTime(long physicalOffset, long storeTimestamp) {
        int stretch = stretchOf(physicalOffset);
        return Math.min(storeTimestamp + shifts[stretch], ends[stretch]);
    }

    /** A record's time for delays and windows: what it had waited before a step still counts. */
    long waitsSince(long physicalOffset, long storeTimestamp) {
        int stretch = stretchOf(physicalOffset);
        long shifted = storeTimestamp + shifts[stretch];
        return shifted <= ends[stretch]
                ? shifted
                : ends[stretch] - (steps.get(stretch).beforeMillis - storeTimestamp);
    }

    /** A record's time if every step back before it was a mistake; for what can't be revised later. */
    public long latestTime(long physicalOffset, long storeTimestamp) {
        int stretch = stretchOf(physicalOffset);
        long latest = storeTimestamp + shifts[stretch];
        for (int step = 0; step < stretch; step++) {
            latest += owed[step];
        }
        return latest;
    }

    /** Whether the store times of two records may be of different clocks. */
    public boolean hasStepBetween(long physicalOffset, long laterPhysicalOffset) {
        return stretchOf(physicalOffset) != stretchOf(laterPhysicalOffset);
    }

    /** Whether the clock has stepped since a record was stored. */
    public boolean hasStepAfter(long physicalOffset) {
        return stretchOf(physicalOffset) < steps.size();
    }

    List<Step> steps() {
        return steps;
    }

    private int stretchOf(long physicalOffset) {
        int stretch = steps.size();
        while (stretch > 0 && physicalOffset < steps.get(stretch - 1).physicalOffset) {
            stretch--;
        }
        return stretch;
    }
}
