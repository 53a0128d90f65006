package io.apogeemq.broker.replication;

import java.time.Duration;

/**
 * Tells one pause of a slave from a sickness. A slave that was well and has stood still gets 5 s to recover, and more
 * while it gains on the log. If it catches up in that time, the pause is no evidence against it.
 *
 * <p>Threads: its owner guards it.
 */
final class SlavePause {
    /** A pause is noticed within this time, also while the log is idle. */
    static final long NOTICED_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /** A slave that is steadily late copies as much as the log grows. One that gains copies so much more. */
    private static final double GAIN = 1.1;

    /** Connecting again can look like one more standstill. A slow disk causes one after the other. */
    private static final int MAX_RELAPSES = 1;

    /** Where the two logs ended when a time to recover began. */
    private record Recovery(long sinceNanos, long end, long logEnd) {}

    private long lastEnd;
    private int stillChecks;
    private boolean standsStill;
    private long stillSinceNanos;
    private boolean wasWell; // when it came to stand still
    private long excusedNanos; // the length of the pause from which it recovers
    private Recovery recovery; // null: none
    private boolean isCatchingUp;
    private int relapses; // standstills during the recovery

    /**
     * Call at each check. Returns whether the slave has just caught up after a pause.
     *
     * @param isWell false if it was slow before a pause that is noticed now
     */
    boolean note(long now, SlowSlaves.Progress slave, long logEnd, boolean isLate, boolean isWell) {
        var here = new Recovery(now, slave.end(), logEnd);
        stillChecks = isLate && here.end == lastEnd ? stillChecks + 1 : 0;
        lastEnd = here.end;
        boolean stoodStill = standsStill;
        standsStill =
                stillChecks >= Lateness.LONG_CHECKS || now - slave.heardNanos() >= NOTICED_NANOS;
        if (standsStill && !stoodStill) {
            stillSinceNanos = now;
            wasWell = isWell;
            relapses++;
        } else if (stoodStill && !standsStill && wasWell) {
            beginRecovery(here, now - stillSinceNanos);
        }
        if (recovery != null && now - recovery.sinceNanos >= RECOVERY_NANOS) {
            boolean gains = here.end - recovery.end > GAIN * (logEnd - recovery.logEnd);
            isCatchingUp &= gains && relapses == 0;
            recovery = isCatchingUp ? here : null;
        }
        boolean hasCaughtUp = isCatchingUp && !isLate;
        isCatchingUp &= isLate;
        return hasCaughtUp;
    }

    /** A stutter gets no more time, but a hiccup must not use up that of a far longer pause. */
    private void beginRecovery(Recovery here, long pauseNanos) {
        if (recovery == null || pauseNanos > 2 * excusedNanos + NOTICED_NANOS) {
            recovery = here;
            excusedNanos = pauseNanos;
            relapses = 0;
            isCatchingUp = true;
        }
    }

    /** Whether it recovers, or has stood still for less than the operator allows. */
    boolean excuses(long now, Duration silence) {
        return (recovery != null && relapses <= MAX_RELAPSES)
                || (standsStill && wasWell && now - stillSinceNanos < silence.toNanos());
    }
}
