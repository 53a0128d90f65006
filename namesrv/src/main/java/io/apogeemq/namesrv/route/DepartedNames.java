package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The broker names from which a member has left lately. The registry forgets a name with its last
 * member, which is just when an alert has to see it.
 *
 * <p>Threads: safe for any thread.
 */
final class DepartedNames {
    private static final Duration KEPT = Duration.ofDays(1);
    private static final int MAX_NAMES = 1_000;

    private final Clock clock;
    private final Map<String, Departure> departures = new LinkedHashMap<>(); // guarded by this

    private record Departure(String cluster, long atNanos) {}

    DepartedNames(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(String cluster, String brokerName) {
        departures.remove(brokerName); // keeps the oldest first
        departures.put(brokerName, new Departure(cluster, clock.nanoTime()));
        if (departures.size() > MAX_NAMES) {
            departures.remove(departures.keySet().iterator().next());
        }
    }

    /** The cluster of each name. */
    synchronized Map<String, String> clusters() {
        long now = clock.nanoTime();
        departures.values().removeIf(departure -> now - departure.atNanos() > KEPT.toNanos());
        Map<String, String> clusters = new TreeMap<>();
        departures.forEach((name, departure) -> clusters.put(name, departure.cluster()));
        return clusters;
    }
}
