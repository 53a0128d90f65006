package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the slaves that keep delaying the sends of an elected master. A slave is <em>late</em> at a check if it lacks what
 * the log had at the one before. It is <em>slow</em> if it keeps being late while enough others are not. So an overload of all
 * makes nobody slow.
 *
 * <p>It stays slow until it has been on time for 10 s, and for twice as long after each relapse. One {@link SlavePause} can make it
 * slow, but once that is over, the controllers are not told.
 *
 * <p>Threads: the lock of the {@link InSyncSet} guards it.
 */
final class SlowSlaves {
    static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final long PROBATION_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_DOUBLINGS = 4;
    private static final int RARE_DOUBLINGS = 2; // outlasts the gap between rare spells

    private static final long FORGIVEN_NANOS = Duration.ofMinutes(15).toNanos();
    private static final int CONFIRMING_CHECKS = 3;

    /** A slave that returns after so long had an outage. That is forgotten as soon as it is on time. */
    private static final long OUTAGE_NANOS = Duration.ofSeconds(10).toNanos();

    /** One connection of a slave. */
    interface Progress {
        long end();

        boolean isInSync();

        boolean isKeptOut();

        long heardNanos();
    }

    /** @param isConfirmed whether it has gone on being late since it became slow */
    private record Probation(long sinceNanos, long lateNanos, int doublings, boolean isConfirmed) {
        Probation unconfirmed() {
            return new Probation(sinceNanos, lateNanos, doublings, false);
        }

        boolean lasts(long now) {
            return now - lateNanos < PROBATION_NANOS << Math.min(doublings, MAX_DOUBLINGS);
        }
    }

    /** Outlives the connections of its id, since a slave that stutters loses them. */
    private static final class Slave {
        private final SlavePause pause = new SlavePause();
        private Lateness lateness = new Lateness();
        private Progress progress;
        private long endAtLastCheck;
        private boolean hadOutage;
        private boolean isExcused; // at the last check
        private OptionalLong excusedNanos =
                OptionalLong.empty(); // the last check that a pause excused
        private Probation probation; // the latest; null: it was never slow

        boolean isSlow(long now) {
            return probation != null && probation.lasts(now);
        }

        /** One that copies is late by nature. One that has left because it was late stays under watch. */
        boolean isWatched(long now) {
            return progress.isInSync()
                    || isSlow(now)
                    || lateness.isInLongSpell()
                    || (progress.isKeptOut() && lateness.recentFaults(now) > 0);
        }

        /** Two that are equally slow can lie on either side of being late, so being on time is not enough. */
        boolean isClearlyAheadOf(Slave late, long logEnd) {
            return progress.end() >= logEnd || endAtLastCheck > late.progress.end();
        }

        void notePause(long now, long logEnd, Duration silence) {
            boolean isWell =
                    !isSlow(now) || now - probation.sinceNanos() < SlavePause.NOTICED_NANOS;
            pause.note(now, progress, logEnd, lateness, isWell, silence);
            isExcused = pause.excuses(now, silence);
            if (isExcused) {
                excusedNanos = OptionalLong.of(now);
                probation = probation == null ? null : probation.unconfirmed();
            }
        }

        void note(long now, boolean isLate, boolean isAtFault) {
            if (hadOutage && !isLate) {
                hadOutage = false;
                probation = null;
                lateness = new Lateness();
            }
            lateness.note(now, isLate, isAtFault);
        }

        void blame(long now) {
            if (isSlow(now)) {
                long since = probation.sinceNanos();
                boolean isConfirmed =
                        now - since >= Lateness.SETTLING_NANOS
                                && lateness.countSince(since) >= CONFIRMING_CHECKS
                                && lateness.countSince(excusedNanos.orElse(since))
                                        >= CONFIRMING_CHECKS;
                isConfirmed |= !isExcused && lateness.isLongStanding(now);
                probation =
                        new Probation(
                                since,
                                now,
                                probation.doublings(),
                                isConfirmed || probation.isConfirmed());
            } else {
                boolean isRelapse =
                        probation != null && now - probation.lateNanos() < FORGIVEN_NANOS;
                int least = lateness.isChronic(now) ? 0 : RARE_DOUBLINGS;
                int doublings = Math.max(least, isRelapse ? probation.doublings() + 1 : 0);
                probation = new Probation(now, now, doublings, false);
            }
        }
    }

    private final Clock clock;
    private final Map<Long, Slave> slaves = new HashMap<>(); // by id
    private long checkedEnd;
    private long checkedNanos;

    SlowSlaves(Clock clock) {
        this.clock = clock;
        this.checkedNanos = clock.nanoTime();
    }

    void connected(long id, Progress progress) {
        Slave slave = slaves.computeIfAbsent(id, any -> new Slave());
        slave.hadOutage |=
                slave.progress != null
                        && clock.nanoTime() - slave.progress.heardNanos() > OUTAGE_NANOS;
        slave.progress = progress;
    }

    /**
     * Call at {@link #CHECK_INTERVAL} while the log grows or a slave is behind. Calls in between don't count.
     *
     * @param needed so many others must do better
     * @param maxLag an operator who allows more than the default gets as much more time between checks
     * @param silence a slave that stands still for less is not confirmed
     */
    void check(long logEnd, int needed, Duration maxLag, Duration silence) {
        long now = clock.nanoTime();
        long interval =
                Math.max(CHECK_INTERVAL.toNanos(), maxLag.toNanos() / Lateness.UNBROKEN_CHECKS);
        if (now - checkedNanos < interval * 9 / 10) {
            return;
        }
        for (Slave slave : slaves.values()) {
            boolean isLate = slave.isWatched(now) && slave.progress.end() < checkedEnd;
            slave.note(now, isLate, isLate && (slave.isSlow(now) || trails(slave, logEnd)));
            slave.notePause(now, logEnd, silence);
        }
        for (Slave slave : slaves.values()) {
            boolean isStillLate = slave.isSlow(now) && slave.lateness.isLate();
            if (isStillLate || slave.lateness.isChronic(now) || slave.lateness.recurs()) {
                compare(slave, needed, now);
            }
            slave.endAtLastCheck = slave.progress.end();
        }
        checkedEnd = logEnd;
        checkedNanos = now;
    }

    private boolean trails(Slave late, long logEnd) {
        return slaves.values().stream().anyMatch(it -> it.isClearlyAheadOf(late, logEnd));
    }

    private void compare(Slave suspect, int needed, long now) {
        // A pause and another long spell may be a stutter. That drops it, but confirms nothing.
        boolean countsPause = !suspect.isSlow(now) && suspect.lateness.isInLongSpell();
        List<Slave> better =
                slaves.values().stream()
                        .filter(it -> it.isWatched(now) && !it.lateness.isLate())
                        .filter(it -> suspect.lateness.exceeds(it.lateness, now, countsPause))
                        .toList();
        if (better.size() < needed) {
            return;
        }
        suspect.blame(now);
        // One that has recovered need not wait while another holds the set up.
        better.stream().filter(it -> it.isSlow(now)).forEach(it -> it.probation = null);
    }

    boolean isSlow(long id) {
        return slaves.containsKey(id) && slaves.get(id).isSlow(clock.nanoTime());
    }

    /** The ids of those whose lateness supports the verdict of another master. With sparse traffic, an own one takes long. */
    Set<Long> suspected() {
        long now = clock.nanoTime();
        Set<Long> ids = new TreeSet<>();
        slaves.forEach(
                (id, slave) -> {
                    if (isSuspected(slave, now)) {
                        ids.add(id);
                    }
                });
        return ids;
    }

    private boolean isSuspected(Slave slave, long now) {
        return !slave.isExcused
                && slave.lateness.persists(now)
                && (slave.isSlow(now)
                        || slaves.values().stream()
                                .anyMatch(
                                        it ->
                                                it.progress.isInSync()
                                                        && slave.lateness.standsOut(
                                                                it.lateness, now)));
    }

    /** The ids of those that are out of sync, and have gone on being late since they became slow. */
    Set<Long> confirmed() {
        Set<Long> ids = new TreeSet<>();
        slaves.forEach(
                (id, slave) -> {
                    if (isSlow(id) && slave.probation.isConfirmed() && !slave.progress.isInSync()) {
                        ids.add(id);
                    }
                });
        return ids;
    }
}
