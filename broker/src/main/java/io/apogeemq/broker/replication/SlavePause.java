package io.apogeemq.broker.replication;

import java.time.Duration;

/**
 * Tells one pause of a slave from a sickness. A standstill is a pause while it outweighs all other lateness around it,
 * apart from the catch-up. The slave then gets 5 s to recover, and more while it gains on the log.
 *
 * <p>Threads: its owner guards it.
 */
final class SlavePause {
    /** A pause is noticed within this time, also while the log is idle. */
    static final long NOTICED_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /** A slave that is steadily late copies as much as the log grows. One that gains copies so much more. */
    private static final double GAIN = 1.1;

    /** Where the two logs ended when a time to recover began. */
    private record Recovery(long sinceNanos, long end, long logEnd) {}

    private long lastEnd;
    private int stillChecks;
    private long standstill; // the length of the present one, in checks; 0: none
    private long stillSinceNanos;
    private boolean wasWell; // before the present standstill
    private long longest; // the standstill that may be a pause, in checks
    private long total; // that one and the other lateness around it, in checks
    private Recovery recovery; // null: no pause
    private boolean isCatchingUp;

    /**
     * Call at each check, after {@code lateness} has noted it.
     *
     * @param isWell false if it was slow before a pause that is noticed now
     */
    void note(
            long now,
            SlowSlaves.Progress slave,
            long logEnd,
            Lateness lateness,
            boolean isWell,
            Duration silence) {
        var here = new Recovery(now, slave.end(), logEnd);
        long before = standstill;
        measureStandstill(now, slave, lateness.isLate());
        if (standstill > 0 && before == 0) {
            stillSinceNanos = now;
            wasWell = isWell;
            if (recovery == null && isWell) {
                recovery = here;
                longest = 0;
                total = Math.max(0, lateness.recentFaults(now) - stillChecks);
            }
        }
        if (recovery == null) {
            return;
        }
        if (standstill > 0) {
            total += standstill - before;
        } else if (lateness.isLate() && !isCatchingUp) {
            total++;
        }
        if (standstill > longest && !wasWell && hasOutlasted(silence, now)) {
            recovery = null; // on a slow disk, each catch-up takes longer than the last
        } else if (standstill > longest) {
            longest = standstill;
            isCatchingUp = true;
        } else if (standstill == 0) {
            recovery = before == longest ? here : recovery;
            recover(here, lateness);
        }
    }

    private void measureStandstill(long now, SlowSlaves.Progress slave, boolean isLate) {
        long end = slave.end();
        stillChecks = isLate && end == lastEnd ? stillChecks + 1 : 0;
        lastEnd = end;
        long silentNanos = now - slave.heardNanos();
        boolean standsStill = stillChecks >= Lateness.LONG_CHECKS || silentNanos >= NOTICED_NANOS;
        long checks = Math.max(stillChecks, silentNanos / SlowSlaves.CHECK_INTERVAL.toNanos());
        standstill = standsStill ? Math.max(standstill, checks) : 0;
    }

    private void recover(Recovery here, Lateness lateness) {
        if (!outweighsTheRest()) {
            recovery = null;
        } else if (isCatchingUp && !lateness.isLate()) {
            isCatchingUp = false;
            lateness.excuseSpell(stillSinceNanos);
        } else if (here.sinceNanos - recovery.sinceNanos >= RECOVERY_NANOS) {
            boolean gains = here.end - recovery.end > GAIN * (here.logEnd - recovery.logEnd);
            recovery = isCatchingUp && gains ? here : null;
        }
    }

    private boolean outweighsTheRest() {
        return longest > total - longest;
    }

    /** Whether it recovers, or has stood still for less than the operator allows. */
    boolean excuses(long now, Duration silence) {
        return recovery != null
                && outweighsTheRest()
                && (standstill < longest || !hasOutlasted(silence, now));
    }

    private boolean hasOutlasted(Duration silence, long now) {
        return now - stillSinceNanos >= silence.toNanos();
    }
}
