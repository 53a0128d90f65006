package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.store.retention.RetentionConfig;
import io.apogeemq.store.retention.RetentionConfig.Early;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Settings of message retention and disk usage, with RocketMQ's names. All can change at run time.
 */
public final class RetentionKeys {
    private static final int LAST_HOUR = 23;
    private static final Map<String, Early> EARLY =
            Map.of("", Early.READ, "true", Early.ALL, "false", Early.NONE);

    public static final ConfigKey FILE_RESERVED_TIME =
            ConfigKey.duration("fileReservedTime", TimeUnit.HOURS)
                    .defaultsTo(72)
                    .range(0, 24 * 366 * 100)
                    .reloadable()
                    .means("how long a log file is kept after its last message was stored")
                    .build();
    public static final ConfigKey DELETE_WHEN =
            ConfigKey.string("deleteWhen")
                    .defaultsTo("04")
                    .checkedBy(RetentionKeys::problemWithHours)
                    .reloadable()
                    .means(
                            "hours of the day in which expired files are deleted, separated by"
                                    + " ';'")
                    .build();
    public static final ConfigKey DISK_MAX_USED_SPACE_RATIO =
            percent("diskMaxUsedSpaceRatio", 75)
                    .means(
                            "disk usage in per cent above which expired files are deleted at any"
                                    + " hour; limited to 10 to 95")
                    .build();
    public static final ConfigKey DISK_SPACE_CLEAN_FORCIBLY_RATIO =
            percent("diskSpaceCleanForciblyRatio", 85)
                    .means(
                            "disk usage above which files that nobody waits for are deleted before they expire, and the topics that add the most unread bytes are refused; at least 30")
                    .build();
    public static final ConfigKey DISK_SPACE_WARNING_LEVEL_RATIO =
            percent("diskSpaceWarningLevelRatio", 90)
                    .means("disk usage above which messages are rejected; at least 35")
                    .build();
    public static final ConfigKey CLEAN_FILE_FORCIBLY_ENABLE =
            ConfigKey.string("cleanFileForciblyEnable")
                    .checkedBy(RetentionKeys::problemWithForce)
                    .reloadable()
                    .means(
                            "true: above diskSpaceCleanForciblyRatio the oldest files are deleted even if they are unread; false: only expired files are deleted; empty: files go early once they are read")
                    .build();
    public static final ConfigKey CLEAN_RESOURCE_INTERVAL =
            ConfigKey.duration("cleanResourceInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(10_000)
                    .range(100, TimeUnit.DAYS.toMillis(1))
                    .reloadable()
                    .means("how often disk usage and expired files are checked")
                    .build();
    public static final ConfigKey DELETE_FILE_BATCH_MAX =
            ConfigKey.integer("deleteFileBatchMax")
                    .defaultsTo(10)
                    .range(1, 1000)
                    .reloadable()
                    .means("maximum number of log files deleted at a time")
                    .build();
    public static final ConfigKey DELETE_COMMIT_LOG_FILES_INTERVAL =
            ConfigKey.duration("deleteCommitLogFilesInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(100)
                    .range(0, TimeUnit.MINUTES.toMillis(1))
                    .reloadable()
                    .means("pause between two deletions, which keep the disk busy")
                    .build();
    public static final ConfigKey DISK_SPACE_RESERVE =
            ConfigKey.bytes("diskSpaceReserve")
                    .defaultsTo(16 << 20)
                    .range(0, 1 << 30)
                    .reloadable()
                    .means(
                            "disk space reserved for writing offsets, topics and progress on a"
                                    + " full disk; 0: none")
                    .build();

    private static final List<ConfigKey> ALL =
            List.of(
                    FILE_RESERVED_TIME,
                    DELETE_WHEN,
                    DISK_MAX_USED_SPACE_RATIO,
                    DISK_SPACE_CLEAN_FORCIBLY_RATIO,
                    DISK_SPACE_WARNING_LEVEL_RATIO,
                    CLEAN_FILE_FORCIBLY_ENABLE,
                    CLEAN_RESOURCE_INTERVAL,
                    DELETE_FILE_BATCH_MAX,
                    DELETE_COMMIT_LOG_FILES_INTERVAL,
                    DISK_SPACE_RESERVE);

    private RetentionKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return ALL.toArray(ConfigKey[]::new);
    }

    private static ConfigKey.Builder percent(String name, int dflt) {
        return ConfigKey.integer(name).defaultsTo(dflt).range(1, 100).reloadable();
    }

    /** Reads the settings for the store. */
    public static RetentionConfig read(ConfigValues values) {
        return new RetentionConfig(
                values.duration(FILE_RESERVED_TIME),
                hours(values.text(DELETE_WHEN)),
                values.duration(CLEAN_RESOURCE_INTERVAL),
                ratio(values, DISK_MAX_USED_SPACE_RATIO, 10, 95),
                ratio(values, DISK_SPACE_CLEAN_FORCIBLY_RATIO, 30, 100),
                ratio(values, DISK_SPACE_WARNING_LEVEL_RATIO, 35, 100),
                EARLY.get(values.text(CLEAN_FILE_FORCIBLY_ENABLE).toLowerCase(Locale.ROOT)),
                values.intOf(DELETE_FILE_BATCH_MAX),
                values.duration(DELETE_COMMIT_LOG_FILES_INTERVAL),
                (int) values.bytes(DISK_SPACE_RESERVE));
    }

    /** The lower bounds are RocketMQ's. */
    private static double ratio(ConfigValues values, ConfigKey key, int min, int max) {
        return Math.max(min, Math.min(max, values.intOf(key))) / 100.0;
    }

    /** The hours of a valid text. */
    private static Set<Integer> hours(String text) {
        Set<Integer> hours = new TreeSet<>();
        for (String part : text.split(";")) {
            if (!part.isBlank()) {
                hours.add(Integer.parseInt(part.trim()));
            }
        }
        return hours;
    }

    private static Optional<String> problemWithForce(String text) {
        return EARLY.containsKey(text.toLowerCase(Locale.ROOT))
                ? Optional.empty()
                : Optional.of("true or false, or left out");
    }

    private static Optional<String> problemWithHours(String text) {
        for (String part : text.split(";")) {
            String hour = part.trim();
            boolean isNumber = hour.matches("[0-9]{1,9}");
            if (!hour.isEmpty() && (!isNumber || Integer.parseInt(hour) > LAST_HOUR)) {
                String nearest = isNumber ? ", the latest is " + LAST_HOUR : "";
                return Optional.of(
                        "hours of the day from 0 to "
                                + LAST_HOUR
                                + ", several joined by ';': '"
                                + hour
                                + "' is not valid"
                                + nearest);
            }
        }
        return Optional.empty();
    }
}
