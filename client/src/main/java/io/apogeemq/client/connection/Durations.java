package io.apogeemq.client.connection;

import java.time.Duration;

/** Makes the durations of applications safe to calculate with. Many write "no limit" as {@code Long.MAX_VALUE} of some unit. */
public final class Durations {
    /** A multiple of it still fits into a long of nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(3650);

    private Durations() {}

    /** The same duration, but at least zero and at most ten years. */
    public static Duration bounded(Duration time) {
        return time.isNegative() ? Duration.ZERO : min(time, LONGEST);
    }

    /** The shorter of the two. */
    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
