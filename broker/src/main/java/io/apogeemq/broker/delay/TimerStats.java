package io.apogeemq.broker.delay;

import io.apogeemq.broker.counters.RecentRate;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.store.timer.TimerStore;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Rates and delays of the timers, for the status of the broker.
 *
 * <p>Threads: written by the thread {@code timer}, read by any.
 */
public final class TimerStats {
    private static final long[] LATENESS_MILLIS = {10, 100, 1_000, 10_000, 60_000};

    private final Clock clock;
    private final Histogram lateness = new Histogram(LATENESS_MILLIS);
    private final RecentRate takenIn;
    private final RecentRate delivered;
    private final Map<String, Counts> byTopic = new ConcurrentHashMap<>();
    private volatile long nextSecond = TimerStore.NONE;

    /** The timers of one topic. */
    public record Counts(AtomicLong takenIn, AtomicLong delivered) {}

    TimerStats(Clock clock) {
        this.clock = clock;
        this.takenIn = new RecentRate(clock);
        this.delivered = new RecentRate(clock);
    }

    void takenIn() {
        takenIn.count();
    }

    /** A timer is taken in for the first time. */
    void accepted(String topic) {
        countsOf(topic).takenIn.incrementAndGet();
    }

    private Counts countsOf(String topic) {
        return byTopic.computeIfAbsent(
                topic, any -> new Counts(new AtomicLong(), new AtomicLong()));
    }

    /** Forgets a deleted topic. Any thread. */
    void removeTopic(String topic) {
        byTopic.remove(topic);
    }

    /** A live view. */
    public Map<String, Counts> byTopic() {
        return Collections.unmodifiableMap(byTopic);
    }

    /** A timer's message is stored in its topic. */
    void stored(String topic) {
        countsOf(topic).delivered.incrementAndGet();
    }

    void delivered(long lateMillis) {
        delivered.count();
        lateness.record(Math.max(0, lateMillis));
    }

    /** Notes the earliest second that has timers, or {@link TimerStore#NONE}. */
    void nextIs(long second) {
        nextSecond = second;
        takenIn.sample();
        delivered.sample();
    }

    public double takenInPerSecond() {
        return takenIn.perSecond();
    }

    public double deliveredPerSecond() {
        return delivered.perSecond();
    }

    /** For how long the earliest timer is overdue. */
    public long secondsBehind() {
        long next = nextSecond;
        return next == TimerStore.NONE ? 0 : Math.max(0, clock.millis() / 1000 - next);
    }

    /** Deliveries by how late they were, such as {@code 10ms:5 100ms:0 1000ms:0 10000ms:0 60000ms:0 more:0}. */
    public String lateness() {
        Histogram.Snapshot now = lateness.snapshot();
        StringBuilder text = new StringBuilder();
        long sooner = 0;
        for (long limit : LATENESS_MILLIS) {
            text.append(limit).append("ms:").append(now.countUpTo(limit) - sooner).append(' ');
            sooner = now.countUpTo(limit);
        }
        return text.append("more:").append(now.count() - sooner).toString();
    }
}
