package io.apogeemq.admin.growth;

import java.time.Duration;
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

    /** For example {@code 45 s}, {@code 12 min} or {@code 3 h 20 min}; rounded up. */
    static String words(Duration time) {
        long seconds = time.plusNanos(999_999_999).toSeconds();
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = (seconds + 59) / 60;
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }
}
