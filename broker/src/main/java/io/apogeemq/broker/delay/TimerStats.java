package io.apogeemq.broker.delay;

import io.apogeemq.broker.stats.RecentRate;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.timer.TimerStore;

/**
 * Rates and delays of the timers, for the status of the broker.
 *
 * <p>Threads: written by the thread {@code timer}, read by any.
 */
public final class TimerStats {
    private final Clock clock;
    private final Lateness lateness = new Lateness();
    private final RecentRate takenIn;
    private final RecentRate delivered;
    private volatile long nextSecond = TimerStore.NONE;

    TimerStats(Clock clock) {
        this.clock = clock;
        this.takenIn = new RecentRate(clock);
        this.delivered = new RecentRate(clock);
    }

    void takenIn() {
        takenIn.count();
    }

    void delivered(long lateMillis) {
        delivered.count();
        lateness.add(lateMillis);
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

    public Lateness lateness() {
        return lateness;
    }
}
