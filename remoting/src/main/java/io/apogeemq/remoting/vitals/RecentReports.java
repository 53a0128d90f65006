package io.apogeemq.remoting.vitals;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The latest report of each of a limited number of senders. Threads: safe for any thread; guarded by its monitor. */
public final class RecentReports<T> {
    /** A report, and how long ago it came. */
    public record Aged<T>(T report, long ageMillis) {}

    private record Received<T>(T report, long nanos) {}

    private final Clock clock;
    private final int maxSenders;
    private final Duration memory;
    private final Map<String, Received<T>> bySender = new LinkedHashMap<>(); // the oldest first

    public RecentReports(Clock clock, int maxSenders, Duration memory) {
        this.clock = clock;
        this.maxSenders = maxSenders;
        this.memory = memory;
    }

    public synchronized void put(String sender, T report) {
        bySender.remove(sender);
        bySender.put(sender, new Received<>(report, clock.nanoTime()));
        if (bySender.size() > maxSenders) {
            bySender.remove(bySender.keySet().iterator().next());
        }
    }

    public synchronized List<Aged<T>> all() {
        long now = clock.nanoTime();
        bySender.values().removeIf(it -> now - it.nanos > memory.toNanos());
        return bySender.values().stream()
                .map(it -> new Aged<>(it.report, TimeUnit.NANOSECONDS.toMillis(now - it.nanos)))
                .toList();
    }
}
