package io.apogeemq.store.verify;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.io.AtomicFile;
import java.time.Duration;

/**
 * Background verification of an open store.
 *
 * @param isEnabled whether it runs regularly
 * @param bytesPerSecond maximum read rate of regular runs
 * @param interval time between the starts of two runs
 * @param json checks the broker's tables, since the store has no parser of JSON
 */
public record ScrubConfig(
        boolean isEnabled, long bytesPerSecond, Duration interval, AtomicFile.Check json) {

    /** Only on request, and without parsing the tables. */
    public static final ScrubConfig OFF =
            new ScrubConfig(false, 1 << 20, Duration.ofDays(1), any -> true);

    public ScrubConfig {
        requireNonNull(interval, "interval");
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException(
                    "bytesPerSecond '" + bytesPerSecond + "' must be above zero");
        }
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException("interval '" + interval + "' must be above zero");
        }
    }
}
