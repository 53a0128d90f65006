package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.store.retention.RetentionConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Disks that are above a limit of retention, or will be before the log's oldest files expire. */
final class DiskSpace implements Check {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** The last hour may be a daily peak, so its rate is only believed for this long. */
    private static final long PEAK_HOURS = 6;

    private static final List<ConfigKey> KEYS =
            List.of(
                    RetentionKeys.FILE_RESERVED_TIME,
                    RetentionKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO,
                    RetentionKeys.DISK_SPACE_WARNING_LEVEL_RATIO,
                    RetentionKeys.CLEAN_FILE_FORCIBLY_ENABLE);

    /** @param spanMillis age of its oldest message */
    private record Log(StatusRows.Disk disk, long bytes, long spanMillis) {}

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            broker.settings().neededFor(Kind.DISK_FILLING, findings);
            Optional<RetentionConfig> limits =
                    broker.settings()
                            .neededFor(Kind.DISK_FULL, findings)
                            .map(it -> retention(inEffect(it, broker)));
            Optional<Double> used =
                    broker.status().neededFor(Kind.DISK_FULL, findings, DiskSpace::usedRatio);
            Optional<Log> log =
                    broker.status().neededFor(Kind.DISK_FILLING, findings, DiskSpace::log);
            if (limits.isEmpty() || used.isEmpty()) {
                continue;
            }
            if (used.get() > limitRatio(limits.get())) {
                findings.add(full(broker, used.get(), limits.get()));
            } else {
                log.flatMap(it -> filling(broker, it, limits.get())).ifPresent(findings::add);
            }
        }
    }

    /** Apache's broker and our older releases, which lack this row, cut both ratios to their defaults. */
    private static Map<String, String> inEffect(Map<String, String> settings, BrokerFacts broker) {
        if (broker.status().answer().flatMap(it -> it.number("apogee.diskFreeBytes")).isPresent()) {
            return settings;
        }
        RetentionConfig asked = retention(settings);
        Map<String, String> cut = new HashMap<>(settings);
        if (asked.forceRatio() > RetentionConfig.defaults().forceRatio()) {
            cut.remove(RetentionKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO.name());
        }
        if (asked.refuseRatio() > RetentionConfig.defaults().refuseRatio()) {
            cut.remove(RetentionKeys.DISK_SPACE_WARNING_LEVEL_RATIO.name());
        }
        return cut;
    }

    /** With the defaults and bounds that both kinds of broker apply. */
    private static RetentionConfig retention(Map<String, String> settings) {
        List<String> words =
                KEYS.stream()
                        .filter(key -> settings.containsKey(key.name()))
                        .filter(key -> key.problemWith(settings.get(key.name())).isEmpty())
                        .map(key -> key.name() + '=' + settings.get(key.name()))
                        .toList();
        return RetentionKeys.read(BrokerConfigKeys.SCHEMA.resolver().words(words).resolve());
    }

    private static double limitRatio(RetentionConfig limits) {
        return limits.isForced()
                ? Math.min(limits.forceRatio(), limits.refuseRatio())
                : limits.refuseRatio();
    }

    /** Of the fuller disk; a broker that can't measure says -1. */
    private static Optional<Double> usedRatio(StatusRows status) {
        return status.number("commitLogDiskRatio")
                .filter(ratio -> ratio >= 0)
                .map(ratio -> Math.max(ratio, status.number("consumeQueueDiskRatio").orElse(0.0)));
    }

    private static Optional<Log> log(StatusRows status) {
        double bytes =
                status.number("commitLogMaxOffset").orElse(0.0)
                        - status.number("commitLogMinOffset").orElse(0.0);
        long now = status.clockMillis().orElse(status.answeredMillis());
        long oldest =
                status.number("earliestMessageTimeStamp")
                        .filter(it -> it > 0)
                        .map(Double::longValue)
                        .orElse(now);
        return status.logDisk().map(disk -> new Log(disk, (long) bytes, now - oldest));
    }

    private static Finding.Builder full(BrokerFacts broker, double used, RetentionConfig limits) {
        boolean refuses = used > limits.refuseRatio();
        return Finding.of(Kind.DISK_FULL, Severity.CRITICAL, broker.about())
                .variant(refuses ? "" : "deleting")
                .count("usedPercent", Math.round(used * 100))
                .count(
                        "limitPercent",
                        Math.round((refuses ? limits.refuseRatio() : limits.forceRatio()) * 100));
    }

    private static Optional<Finding.Builder> filling(
            BrokerFacts broker, Log log, RetentionConfig limits) {
        double room =
                Math.max(
                        0, log.disk.freeBytes() - (1 - limitRatio(limits)) * log.disk.totalBytes());
        double perHour = (double) log.bytes * HOUR_MILLIS / Math.max(HOUR_MILLIS, log.spanMillis);
        long lastHour =
                broker.inspection().answer().map(BrokerInspection::logBytesInHour).orElse(0L);
        boolean isTraffic = broker.node().isMaster(); // a new slave copies days within an hour
        if (isTraffic && lastHour * PEAK_HOURS > room) {
            perHour = Math.max(perHour, (double) lastHour);
        }
        double keptHours = (log.bytes + room) / perHour;
        long reservedMillis = limits.fileReservedTime().toMillis();
        if (perHour <= 0 || keptHours * HOUR_MILLIS >= reservedMillis) {
            return Optional.empty();
        }
        double hoursLeft = room / perHour;
        return Optional.of(
                Finding.of(
                                Kind.DISK_FILLING,
                                hoursLeft < 1 ? Severity.CRITICAL : Severity.WARNING,
                                broker.about())
                        .bytes("bytesPerHour", (long) perHour)
                        .bytes("roomBytes", (long) room)
                        .millis("leftMillis", (long) (hoursLeft * HOUR_MILLIS))
                        .millis("keptMillis", (long) (keptHours * HOUR_MILLIS))
                        .millis("reservedMillis", reservedMillis));
    }
}
