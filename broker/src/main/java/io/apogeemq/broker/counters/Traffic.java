package io.apogeemq.broker.counters;

import io.apogeemq.broker.counters.History.Growth;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Requests, messages and bytes in one direction, with their growth over the last minute, hour and
 * day; for the whole broker also ten seconds and ten minutes.
 *
 * <p>Subclasses do the counting. A changed counter
 * queues itself for sampling until all histories include the change, so an idle topic costs nothing
 * after two hours. An instance takes about 1.5 KB.
 *
 * <p>Threads: any thread counts; the histories are guarded by this object's monitor.
 */
abstract class Traffic {
    private static final long SAMPLE_MILLIS = TimeUnit.SECONDS.toMillis(10);

    private final Queue<Traffic> changedTraffic;
    private final History minute = new History(SAMPLE_MILLIS, 6);
    private final History hour = new History(TimeUnit.MINUTES.toMillis(10), 6);
    private final History day = new History(TimeUnit.HOURS.toMillis(2), 12);
    private final Optional<Rated> rated;
    private volatile boolean isQueued;

    private record Rated(History tenSeconds, History tenMinutes) {}

    /** What is counted. */
    enum Scope {
        /** One topic or group. */
        PART,
        BROKER
    }

    /** @param changedTraffic queue for the next sampling */
    Traffic(Queue<Traffic> changedTraffic, long nowMillis, Scope scope) {
        this.changedTraffic = changedTraffic;
        this.rated =
                scope == Scope.PART
                        ? Optional.empty()
                        : Optional.of(
                                new Rated(
                                        new History(SAMPLE_MILLIS, 1),
                                        new History(TimeUnit.MINUTES.toMillis(1), 10)));
        sampleAll(0, 0, 0, nowMillis);
    }

    abstract long requests();

    abstract long messages();

    abstract long bytes();

    /** Call after counting. Hot: one read, as a rule. */
    final void changed() {
        if (!isQueued) {
            queue();
        }
    }

    private synchronized void queue() {
        if (!isQueued) {
            isQueued = true;
            changedTraffic.add(this);
        }
    }

    /** The total of one of the columns of {@link History}. */
    long sum(int column) {
        return switch (column) {
            case History.REQUESTS -> requests();
            case History.MESSAGES -> messages();
            case History.BYTES -> bytes();
            default -> throw new IllegalArgumentException("no column " + column);
        };
    }

    /** Takes a sample; called once each time this was queued. */
    void sample(long nowMillis) {
        isQueued = false; // before reading the sums: a later change queues this again
        if (!sampleAll(requests(), messages(), bytes(), nowMillis)) {
            changed();
        }
    }

    private synchronized boolean sampleAll(
            long requests, long messages, long bytes, long nowMillis) {
        Predicate<History> take = it -> it.sample(requests, messages, bytes, nowMillis);
        boolean isComplete = take.test(minute) & take.test(hour) & take.test(day);
        if (rated.isPresent()) {
            isComplete &= take.test(rated.get().tenSeconds) & take.test(rated.get().tenMinutes);
        }
        return isComplete;
    }

    /** In the last 20 to 30 seconds. */
    synchronized Growth lately(int column, long nowMillis) {
        return minute.growth(column, sum(column), nowMillis, 2 * SAMPLE_MILLIS);
    }

    synchronized Growth inMinute(int column, long nowMillis) {
        return minute.growth(column, sum(column), nowMillis);
    }

    synchronized Growth inHour(int column, long nowMillis) {
        return hour.growth(column, sum(column), nowMillis);
    }

    synchronized Growth inDay(int column, long nowMillis) {
        return day.growth(column, sum(column), nowMillis);
    }

    /** Rates per second; whole broker only. */
    synchronized Rates rates(int column, long nowMillis) {
        Rated more = rated.orElseThrow();
        return new Rates(
                more.tenSeconds.growth(column, sum(column), nowMillis).perSecond(),
                minute.growth(column, sum(column), nowMillis).perSecond(),
                more.tenMinutes.growth(column, sum(column), nowMillis).perSecond());
    }
}
