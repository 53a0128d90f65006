package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * How long a member waits for the others. That is 300 ms in a healthy group, and up to 5 s in two cases:
 *
 * <ul>
 *   <li>No majority answers quickly. One slow member changes nothing for the others, so they replace it if it leads.
 *   <li>Terms pass without a leader, as when votes are slow to flush. A member that reaches no majority begins no term.
 * </ul>
 *
 * <p>Threads: safe for any thread.
 */
final class ElectionTimeout {
    static final long SHORTEST_MILLIS = 300;
    static final long LONGEST_MILLIS = 5_000;

    private static final long QUICK_MILLIS = SHORTEST_MILLIS / 2;
    private static final long PAUSE_MILLIS = 400; // between heartbeats, and in Divergence
    private static final long MEMORY_SECONDS = 10;
    private static final int BACKOFF = 3;

    private final Clock clock;
    private final Predicate<Set<String>> isMajority;

    // All guarded by this.
    private final Map<String, NavigableMap<Long, Long>> slowMillisBySecond = new HashMap<>();
    private final Set<String> failing = new HashSet<>();
    private long term = -1;
    private int termsWithoutLeader;

    /** @param isMajority whether these other members and this one are a majority */
    ElectionTimeout(Clock clock, Predicate<Set<String>> isMajority) {
        this.clock = clock;
        this.isMajority = isMajority;
    }

    /** Only for calls that wait for no disk. */
    synchronized void onAnswer(String member, long tookMillis) {
        failing.remove(member);
        if (tookMillis > QUICK_MILLIS) {
            slowCalls(member).merge(second(), tookMillis, Math::max);
        }
    }

    synchronized void onFailure(String member) {
        failing.add(member);
    }

    synchronized void onTerm(long now, boolean hasLeader) {
        if (hasLeader) {
            termsWithoutLeader = 0;
        } else if (term >= 0 && now > term) {
            termsWithoutLeader++;
        }
        term = Math.max(term, now);
    }

    /** Whether its last call has failed, or a recent one was slow. */
    synchronized boolean isInDoubt(String member) {
        return failing.contains(member) || !slowCalls(member).isEmpty();
    }

    /** The lower end; Ratis draws each timeout from it and its double. */
    synchronized long millis(Set<String> others) {
        long call = majorityMillis(others);
        long forCalls = call == 0 ? SHORTEST_MILLIS : call * 3 / 2 + PAUSE_MILLIS;
        double forVotes = SHORTEST_MILLIS * Math.pow(BACKOFF, termsWithoutLeader - 1);
        return Math.min(Math.max(forCalls, (long) forVotes), LONGEST_MILLIS);
    }

    /** Zero if a majority is quick, or if none answers at all. */
    private long majorityMillis(Set<String> others) {
        if (slowMillisBySecond.values().stream().allMatch(Map::isEmpty)) {
            return 0; // the usual case, and every heartbeat asks
        }
        Map<String, Long> millis = new HashMap<>();
        others.forEach(id -> millis.put(id, callMillis(id)));
        Set<String> fastest = new HashSet<>();
        for (String id : others.stream().sorted(Comparator.comparing(millis::get)).toList()) {
            if (millis.get(id) > 0 || !failing.contains(id)) {
                fastest.add(id);
            }
            if (isMajority.test(fastest)) {
                return millis.get(id);
            }
        }
        return 0;
    }

    /** Leaves out the worst second, so that one pause does not delay the next failover. */
    private long callMillis(String member) {
        return slowCalls(member).values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(1)
                .findFirst()
                .orElse(0L);
    }

    private NavigableMap<Long, Long> slowCalls(String member) {
        var calls = slowMillisBySecond.computeIfAbsent(member, id -> new TreeMap<>());
        calls.headMap(second() - MEMORY_SECONDS).clear();
        return calls;
    }

    private long second() {
        return TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime());
    }
}
