package io.apogeemq.broker.lag;

import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.store.retention.RetentionConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/**
 * The least time until retention deletes a message, if the disk stays as full as it is. It follows
 * {@link io.apogeemq.store.retention.RetentionPlan}, which deletes a file when its newest message has
 * expired: so it may take longer. Confined to one thread.
 */
final class RetentionForecast {
    private static final int HOURS_SEARCHED = 48; // daylight saving time can drop an hour of a day

    /** In every zone, the hours begin at a multiple of this. */
    private static final long QUARTER_MILLIS = Duration.ofMinutes(15).toMillis();

    private final RetentionConfig config;
    private final double diskRatio;
    private final long nowMillis;
    private final ZoneId zone;
    private final Map<Long, Long> deleteHours = new HashMap<>(); // by the quarter of the expiry

    /**
     * @param diskRatio usage of the fullest disk
     * @param zone of the delete hours
     */
    RetentionForecast(RetentionConfig config, double diskRatio, long nowMillis, ZoneId zone) {
        this.config = config;
        this.diskRatio = diskRatio;
        this.nowMillis = nowMillis;
        this.zone = zone;
    }

    /** Whether the disk is so full that messages of any age may go. */
    boolean isForced() {
        return config.isForced() && diskRatio > config.forceRatio();
    }

    /** For a message in any log file but the newest. */
    long ofMessage(long storeMillis) {
        return isForced() ? 0 : untilDeleted(storeMillis);
    }

    /** The newest file stays until later messages have filled it, which can be at once. */
    long ofNewestFile() {
        return ofMessage(nowMillis);
    }

    /** Dead letters also expire one by one, at any hour. */
    long ofDeadLetter(long storeMillis) {
        return expiry(storeMillis) - nowMillis;
    }

    /** For a topic with a retention of its own. What the archive has does not go with its log file. */
    long ofRetention(Duration retention, long storeMillis, long ofFile, boolean hasArchive) {
        long left = Math.max(0, storeMillis + retention.toMillis() - nowMillis);
        boolean isArchived = hasArchive && retention.compareTo(config.fileReservedTime()) > 0;
        return isArchived ? left : Math.min(left, ofFile);
    }

    private long untilDeleted(long storeMillis) {
        long expiry = expiry(storeMillis);
        if (diskRatio > config.cleanRatio()) {
            return expiry - nowMillis;
        }
        long from =
                deleteHours.computeIfAbsent(expiry / QUARTER_MILLIS, any -> nextDeleteHour(expiry));
        return from == Lag.NEVER ? Lag.NEVER : Math.max(expiry, from) - nowMillis;
    }

    private long nextDeleteHour(long expiry) {
        ZonedDateTime hour =
                Instant.ofEpochMilli(expiry).atZone(zone).truncatedTo(ChronoUnit.HOURS);
        for (int i = 0; i < HOURS_SEARCHED; i++, hour = hour.plus(Duration.ofHours(1))) {
            if (config.deleteHours().contains(hour.getHour())) {
                return hour.toInstant().toEpochMilli();
            }
        }
        return Lag.NEVER;
    }

    private long expiry(long storeMillis) {
        return Math.max(nowMillis, storeMillis + config.fileReservedTime().toMillis());
    }
}
