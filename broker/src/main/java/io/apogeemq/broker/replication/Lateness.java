package io.apogeemq.broker.replication;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checks of the last minute at which one slave was late. Consecutive ones form a <em>spell</em>.
 *
 * <p>It counts checks and not time, so a master that stands still blames nobody for that time.
 *
 * <p>Threads: its owner guards it.
 */
final class Lateness {
    private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

    /** A single pause and the hiccups that follow it are over by then. */
    static final long SETTLING_NANOS = Duration.ofSeconds(2).toNanos();

    private static final int SPELLS = 3;
    private static final int LONG_SPELLS = 2;
    private static final int RARE_SPELLS = 4;
    private static final int RARE_CHECKS = 3;
    static final int LONG_CHECKS = 5;
    static final int UNBROKEN_CHECKS = 20;

    /** Two slaves that are equally late seldom differ by this factor. */
    private static final int MARGIN = 4;

    /** Small counts do so by chance, as three against none, so it takes so many checks on top. */
    private static final int CHANCE_CHECKS = 8;

    private static final int SUSPICIOUS_CHECKS = 3;

    /** @param inSpell its number in its spell, from 1 */
    private record Check(long nanos, int inSpell, boolean isAtFault) {}

    private final Deque<Check> late = new ArrayDeque<>();
    private int spell; // the length of the present one; 0: on time
    private Set<Check> excused = Set.of();

    /** @param isAtFault whether this check counts against it when it is compared with another */
    void note(long now, boolean isLate, boolean isAtFault) {
        spell = isLate ? spell + 1 : 0;
        if (isLate) {
            late.add(new Check(now, spell, isAtFault));
        }
        while (!late.isEmpty() && now - late.element().nanos() > MEMORY_NANOS) {
            late.remove();
        }
    }

    /** The spell that lasted at that time, and has just ended, was a pause. Only the latest is excused, so pauses that recur count. */
    void excuseSpell(long nanos) {
        if (countSince(nanos) > 0) {
            int earlier = Math.max(0, late.size() - late.getLast().inSpell());
            excused = late.stream().skip(earlier).collect(Collectors.toSet());
        }
    }

    boolean isLate() {
        return spell > 0;
    }

    boolean isInLongSpell() {
        return spell >= LONG_CHECKS;
    }

    /** Whether it has been late for 2 s, or within 10 s in three spells or in two of half a second. */
    boolean isChronic(long now) {
        if (!isLate() || spell >= UNBROKEN_CHECKS) {
            return isLate();
        }
        List<Check> recent = since(now - WINDOW_NANOS).toList();
        return now - recent.get(0).nanos() >= SETTLING_NANOS
                && (spells(recent, 1) >= SPELLS || spells(recent, LONG_CHECKS) >= LONG_SPELLS);
    }

    /** Whether it is late for 300 ms, for the fourth time in the minute. */
    boolean recurs() {
        return spell >= RARE_CHECKS && spells(List.copyOf(late), RARE_CHECKS) >= RARE_SPELLS;
    }

    /** The number of spells that have reached a length. The first may have begun before these checks. */
    private static long spells(List<Check> checks, int length) {
        return checks.stream().filter(it -> it.inSpell() == length).count()
                + (checks.get(0).inSpell() > length ? 1 : 0);
    }

    /** Whether it was at fault far more often than another was late: in the last minute, or beyond doubt in the last 10 s. */
    boolean exceeds(Lateness other, long now, boolean countsPause) {
        long from = now - WINDOW_NANOS;
        return faultsSince(now - MEMORY_NANOS, countsPause)
                        >= CHANCE_CHECKS + MARGIN * other.late.size()
                || faultsSince(from, countsPause)
                        >= UNBROKEN_CHECKS + MARGIN * other.countSince(from);
    }

    /** Whether it was at fault several times in the last 10 s, and not only within 2 s or in a pause. */
    boolean persists(long now) {
        return !late.isEmpty()
                && areSpread(
                        faults(now - WINDOW_NANOS, false).toList(),
                        SUSPICIOUS_CHECKS,
                        SETTLING_NANOS);
    }

    /** Whether four spells have begun in the last 10 s, and not only within 5 s. No single event explains that. */
    boolean isLongStanding(long now) {
        List<Check> starts =
                faults(now - WINDOW_NANOS, false).filter(it -> it.inSpell() == 1).toList();
        return areSpread(starts, SPELLS + 1, WINDOW_NANOS / 2);
    }

    private static boolean areSpread(List<Check> checks, int least, long nanos) {
        return checks.size() >= least
                && checks.get(checks.size() - 1).nanos() - checks.get(0).nanos() >= nanos;
    }

    /** Like {@link #exceeds} for the last minute, but it may be chance. */
    boolean standsOut(Lateness other, long now) {
        long from = now - MEMORY_NANOS;
        return faultsSince(from, false) >= SUSPICIOUS_CHECKS + MARGIN * other.countSince(from);
    }

    private long faultsSince(long nanos, boolean countsPause) {
        return faults(nanos, countsPause).count();
    }

    private Stream<Check> faults(long sinceNanos, boolean countsPause) {
        return since(sinceNanos)
                .filter(it -> it.isAtFault() && (countsPause || !excused.contains(it)));
    }

    /** Those of the last 10 s, also if they were a pause. */
    long recentFaults(long now) {
        return faultsSince(now - WINDOW_NANOS, true);
    }

    long countSince(long nanos) {
        return since(nanos).count();
    }

    private Stream<Check> since(long nanos) {
        return late.stream().filter(it -> it.nanos() - nanos >= 0);
    }
}
