package io.apogeemq.store.retention;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Set;

/**
 * When old log files are deleted, and when messages are refused.
 *
 * @param fileReservedTime how long a file is kept after its newest message was stored
 * @param deleteHours hours of the day, 0 to 23, in which expired files are deleted
 * @param interval time between two checks
 * @param cleanRatio disk usage, 0 to 1, above which expired files are deleted at any hour
 * @param forceRatio disk usage above which files are deleted before they expire
 * @param refuseRatio disk usage above which messages are refused
 * @param early which files those are
 * @param mostFilesPerRound maximum number of files deleted in one round
 * @param pauseBetweenFiles pause after each deleted file, because deletion keeps the disk busy
 * @param reserveBytes space reserved for small files; 0: none
 */
public record RetentionConfig(
        Duration fileReservedTime,
        Set<Integer> deleteHours,
        Duration interval,
        double cleanRatio,
        double forceRatio,
        double refuseRatio,
        Early early,
        int mostFilesPerRound,
        Duration pauseBetweenFiles,
        int reserveBytes) {

    /** What helps when unread messages fill a disk, for a refused sender. */
    public static final String REMEDY =
            "let the groups catch up, add space, or give unread messages up ('mqadmin freeDisk'; cleanFileForciblyEnable=true always does)";

    /** The unexpired files that a full disk may cost. */
    public enum Early {
        NONE,
        /** Those that nobody waits for. Sends are refused instead of deleting the others. */
        READ,
        ALL
    }

    public RetentionConfig {
        requireNonNull(early, "early");
        requireNonNull(fileReservedTime, "fileReservedTime");
        requireNonNull(interval, "interval");
        requireNonNull(pauseBetweenFiles, "pauseBetweenFiles");
        deleteHours = Set.copyOf(deleteHours);
        check("fileReservedTime", fileReservedTime, !fileReservedTime.isNegative());
        for (int hour : deleteHours) {
            check("deleteHours", hour, hour >= 0 && hour <= 23);
        }
        check("interval", interval, interval.compareTo(Duration.ZERO) > 0);
        check("cleanRatio", cleanRatio, isRatio(cleanRatio));
        check("forceRatio", forceRatio, isRatio(forceRatio));
        check("refuseRatio", refuseRatio, isRatio(refuseRatio));
        check("mostFilesPerRound", mostFilesPerRound, mostFilesPerRound > 0);
        check("pauseBetweenFiles", pauseBetweenFiles, !pauseBetweenFiles.isNegative());
        check("reserveBytes", reserveBytes, reserveBytes >= 0);
    }

    /** Whether a full disk deletes unread messages. */
    public boolean isForced() {
        return early == Early.ALL;
    }

    /** Whether the readers of the oldest files may send at this disk usage, also if others may not. */
    boolean hasRoomForReaders(double usedRatio) {
        return early == Early.READ
                && usedRatio > limitRatio()
                && usedRatio <= (refuseRatio + 1) / 2;
    }

    /** Disk usage above which unexpired files are deleted or messages are refused. */
    public double limitRatio() {
        return early == Early.NONE ? refuseRatio : Math.min(forceRatio, refuseRatio);
    }

    private static boolean isRatio(double value) {
        return value >= 0 && value <= 1;
    }

    private static void check(String name, Object value, boolean isGood) {
        if (!isGood) {
            throw new IllegalArgumentException(name + " '" + value + "' is out of range");
        }
    }

    /** 72 hours, at 4 in the morning; 75, 85 and 90 per cent of the disk; 16 MiB in reserve. */
    public static RetentionConfig defaults() {
        return new RetentionConfig(
                Duration.ofHours(72),
                Set.of(4),
                Duration.ofSeconds(10),
                0.75,
                0.85,
                0.90,
                Early.READ,
                10,
                Duration.ofMillis(100),
                16 << 20);
    }
}
