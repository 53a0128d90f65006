package io.apogeemq.admin.operations.growth;

import io.apogeemq.common.config.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Estimates when remaining work reaches zero, from how fast it has shrunk in the last minute. Work
 * that arrives meanwhile is thus accounted for.
 *
 * <p>Threads: confined to its creator.
 */
final class TimeLeft {
    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

    private record Sample(long nanos, long left) {}

    private final Deque<Sample> samples = new ArrayDeque<>();

    /** Adds a sample. The result is empty while the work does not shrink. */
    Optional<Duration> estimate(long nowNanos, long left) {
        while (samples.size() > 1 && nowNanos - samples.getFirst().nanos() > WINDOW_NANOS) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(nowNanos, left));
        Sample first = samples.getFirst();
        if (first.left() <= left) {
            return Optional.empty();
        }
        double nanosEach = (double) (nowNanos - first.nanos()) / (first.left() - left);
        return Optional.of(Duration.ofNanos((long) (nanosEach * left)));
    }

    /** Rounded up to a second, so that no wait reads as none. */
    static String words(Duration time) {
        return DurationText.rounded(
                time.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS), unit -> unit);
    }
}
