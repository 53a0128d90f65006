package io.apogeemq.broker.counters;

import io.apogeemq.common.concurrent.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Events a second, on average over the last ten seconds.
 *
 * <p>Threads: any; the history is guarded by itself.
 */
public final class RecentRate {
    private final LongAdder total = new LongAdder();
    private final History history = new History(1000, 10);
    private final Clock clock;

    public RecentRate(Clock clock) {
        this.clock = clock;
        sample();
    }

    public void count() {
        total.increment();
    }

    /** Call about every second while events are counted, and soon after the last. */
    public void sample() {
        synchronized (history) {
            history.sample(total.sum(), 0, 0, millis());
        }
    }

    public double perSecond() {
        synchronized (history) {
            return history.growth(History.REQUESTS, total.sum(), millis()).perSecond();
        }
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
