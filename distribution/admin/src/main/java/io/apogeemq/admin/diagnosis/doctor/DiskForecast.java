package io.apogeemq.admin.diagnosis.doctor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * When the logs on one disk will fill it. Immutable.
 *
 * @param keptMillis how old its oldest messages then get
 * @param reservedMillis the shortest retention that it can't keep
 */
record DiskForecast(
        long bytesPerHour, long roomBytes, long leftMillis, long keptMillis, long reservedMillis) {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** The last hour may be a daily peak, so its rate is only believed for this long. */
    private static final long PEAK_HOURS = 6;

    /** @param spanMillis age of the log's oldest message */
    record Growth(long bytes, long spanMillis, long lastHourBytes, long reservedMillis) {
        double perHour(boolean isPeak) {
            double average = (double) bytes * HOUR_MILLIS / Math.max(HOUR_MILLIS, spanMillis);
            return isPeak ? Math.max(average, (double) lastHourBytes) : average;
        }
    }

    static boolean isPeak(List<Growth> logs, double roomBytes) {
        return logs.stream().mapToLong(Growth::lastHourBytes).sum() * PEAK_HOURS > roomBytes;
    }

    /** Empty if every log can keep its messages for its own retention. */
    static Optional<DiskForecast> of(List<Growth> logs, double roomBytes) {
        boolean isPeak = isPeak(logs, roomBytes);
        double perHour = logs.stream().mapToDouble(it -> it.perHour(isPeak)).sum();
        double space = roomBytes + logs.stream().mapToLong(Growth::bytes).sum();
        double growing = perHour;
        for (Growth log :
                logs.stream().sorted(Comparator.comparingLong(Growth::reservedMillis)).toList()) {
            double keptMillis = space / growing * HOUR_MILLIS;
            if (log.perHour(isPeak) > 0 && keptMillis < log.reservedMillis) {
                return Optional.of(
                        new DiskForecast(
                                (long) perHour,
                                (long) roomBytes,
                                (long) (roomBytes / perHour * HOUR_MILLIS),
                                (long) keptMillis,
                                log.reservedMillis));
            }
            // This log stops growing, and leaves the rest to those with a longer retention.
            space -= log.perHour(isPeak) * log.reservedMillis / HOUR_MILLIS;
            growing -= log.perHour(isPeak);
        }
        return Optional.empty();
    }
}
