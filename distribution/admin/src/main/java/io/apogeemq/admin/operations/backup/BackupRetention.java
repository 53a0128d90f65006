package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.cluster.SettingValue;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a broker must keep messages, so that those of a backup don't expire early.
 *
 * @param original the {@code fileReservedTime} of the backed-up broker; backups of 0.9.0 and earlier lack it
 * @param oldestMillis the store time of the first message
 * @param pointMillis the time to which the restore goes back
 */
public record BackupRetention(Optional<Duration> original, long oldestMillis, long pointMillis) {
    /** A restored store expires nothing on its first day, which makes up for a younger backup. */
    private static final Duration GRACE = Duration.ofDays(1);

    /** @param stored what the replica set has stored, in case the manifest does not tell */
    public static BackupRetention of(
            BackupFolder folder, RestorePoint point, Optional<Duration> stored) throws IOException {
        Optional<Duration> original =
                Optional.ofNullable(point.after().settings().get(Manifest.RETENTION))
                        .map(text -> SettingValue.of(Manifest.RETENTION, text))
                        .filter(Duration.class::isInstance)
                        .map(Duration.class::cast);
        return new BackupRetention(
                original.or(() -> stored), point.oldestMillis(folder), point.millis());
    }

    /** At least the given retention. An old backup gets a whole retention again, counted from now. */
    public Duration needed(Duration given, long nowMillis) {
        Duration kept = original.filter(it -> it.compareTo(given) > 0).orElse(given);
        Duration age = Duration.ofMillis(nowMillis - oldestMillis);
        boolean wouldHaveExpired =
                original.isPresent() && nowMillis - pointMillis < GRACE.toMillis();
        return age.compareTo(kept) <= 0 || wouldHaveExpired
                ? kept
                : kept.plusHours(age.toHours() + 1);
    }
}
