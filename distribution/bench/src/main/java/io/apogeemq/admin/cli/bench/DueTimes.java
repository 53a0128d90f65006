package io.apogeemq.admin.cli.bench;

import java.time.Duration;

/**
 * When each message of a timed load is due: the same number in each second, either evenly spread or all
 * at its beginning. Immutable.
 */
final class DueTimes {
    private static final long SENDS_PER_SECOND = 10_000; // a slow broker's

    private final long firstMillis;
    private final long eachSecond;
    private final boolean isSpread;
    private final long nanosAtMillisZero; // System.nanoTime() when the clock said 0

    /** Begins with a full second that leaves enough time to send everything before. */
    DueTimes(BenchOptions options) {
        long now = System.currentTimeMillis();
        this.nanosAtMillisZero = System.nanoTime() - Duration.ofMillis(now).toNanos();
        this.eachSecond = Math.max(1, (long) options.ratePerSecond());
        this.isSpread = options.load() == BenchOptions.Load.TIMED;
        long messages = eachSecond * options.duration().toSeconds();
        this.firstMillis = (now / 1000 + 3 + messages / SENDS_PER_SECOND) * 1000;
    }

    long firstMillis() {
        return firstMillis;
    }

    /** When the n-th message is due, by the clock. */
    long millis(long message) {
        long within = isSpread ? message % eachSecond * 1000 / eachSecond : 0;
        return firstMillis + message / eachSecond * 1000 + within;
    }

    /** The same by {@link System#nanoTime}. */
    long nanos(long millis) {
        return nanosAtMillisZero + Duration.ofMillis(millis).toNanos();
    }
}
