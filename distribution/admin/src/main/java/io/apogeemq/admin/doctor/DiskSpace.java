package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.store.retention.RetentionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Disks that are above a limit of retention, or will be before the oldest files of their logs expire. */
final class DiskSpace implements Check {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private static final List<ConfigKey> KEYS =
            List.of(
                    RetentionKeys.FILE_RESERVED_TIME,
                    RetentionKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO,
                    RetentionKeys.DISK_SPACE_WARNING_LEVEL_RATIO,
                    RetentionKeys.CLEAN_FILE_FORCIBLY_ENABLE);

    /** @param spanMillis age of its oldest message */
    private record Log(StatusRows.Disk disk, long bytes, long spanMillis) {}

    private record Store(
            BrokerFacts broker, RetentionConfig limits, double used, Optional<Log> log) {}

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        boolean isOfNodes = !cluster.topology().nodes().isEmpty();
        Map<Object, List<Store>> byDisk = new LinkedHashMap<>();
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
            byDisk.computeIfAbsent(
                            isOfNodes ? diskOnNode(broker) : broker.about(),
                            any -> new ArrayList<>())
                    .add(new Store(broker, limits.get(), used.get(), log));
        }
        for (List<Store> stores : byDisk.values()) {
            stores.stream()
                    .filter(it -> it.used > limitRatio(it.limits))
                    .max(
                            Comparator.comparing((Store it) -> it.broker.node().isMaster())
                                    .thenComparing(it -> it.used > it.limits.refuseRatio()))
                    .map(it -> full(it, stores))
                    .or(() -> filling(stores, cluster))
                    .ifPresent(
                            it ->
                                    findings.add(
                                            stores.size() == 1
                                                    ? it
                                                    : it.names(
                                                            "sharing",
                                                            stores.stream()
                                                                    .map(
                                                                            store ->
                                                                                    store.broker
                                                                                            .node()
                                                                                            .brokerName())
                                                                    .toList())));
        }
    }

    private static List<Object> diskOnNode(BrokerFacts broker) {
        StatusRows status = broker.status().answer().orElseThrow();
        return List.of(
                NodeLayout.hostOf(broker.node().address()),
                status.text(StatusKeys.LOG_DISK_ID),
                status.logDisk().map(StatusRows.Disk::totalBytes));
    }

    private static boolean isOurs(BrokerFacts broker) {
        return broker.status()
                .answer()
                .flatMap(it -> it.number(StatusKeys.DISK_FREE_BYTES))
                .isPresent();
    }

    /** Apache's broker cuts both ratios to their defaults. */
    private static Map<String, String> inEffect(Map<String, String> settings, BrokerFacts broker) {
        if (isOurs(broker)) {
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
        return status.number(StatusKeys.COMMIT_LOG_DISK_RATIO)
                .filter(ratio -> ratio >= 0)
                .map(
                        ratio ->
                                Math.max(
                                        ratio,
                                        status.number(StatusKeys.CONSUME_QUEUE_DISK_RATIO)
                                                .orElse(0.0)));
    }

    private static Optional<Log> log(StatusRows status) {
        double bytes =
                status.number(StatusKeys.COMMIT_LOG_MAX_OFFSET).orElse(0.0)
                        - status.number(StatusKeys.COMMIT_LOG_MIN_OFFSET).orElse(0.0);
        long now = status.clockMillis().orElse(status.answeredMillis());
        long oldest =
                status.number(StatusKeys.EARLIEST_MESSAGE_TIMESTAMP)
                        .filter(it -> it > 0)
                        .map(Double::longValue)
                        .orElse(now);
        return status.logDisk().map(disk -> new Log(disk, (long) bytes, now - oldest));
    }

    private static Finding.Builder full(Store store, List<Store> sharing) {
        RetentionConfig limits = store.limits;
        boolean refuses = store.used > limits.refuseRatio();
        // Apache's slaves delete by their own rules.
        boolean follows = !store.broker.node().isMaster() && isOurs(store.broker);
        String ofMaster = refuses ? "" : "deleting";
        Finding.Builder finding =
                Finding.of(Kind.DISK_FULL, Severity.CRITICAL, store.broker.about())
                        .variant(follows ? "slave" : ofMaster)
                        .count("usedPercent", Math.round(store.used * 100))
                        .count(
                                "limitPercent",
                                Math.round(
                                        (refuses ? limits.refuseRatio() : limits.forceRatio())
                                                * 100));
        if (store.log.isEmpty()) {
            return finding;
        }
        long logs = sharing.stream().flatMap(it -> it.log.stream()).mapToLong(Log::bytes).sum();
        StatusRows.Disk disk = store.log.get().disk;
        long others = disk.totalBytes() - disk.freeBytes() - logs;
        // A shorter retention would also delete messages on the members that have room.
        return others > logs
                ? finding.bytes("otherBytes", others)
                : finding.bytes("logBytes", logs);
    }

    private static Optional<Finding.Builder> filling(List<Store> stores, ClusterFacts cluster) {
        List<DiskForecast.Growth> logs = new ArrayList<>();
        double room = Double.MAX_VALUE;
        for (Store store : stores) {
            if (store.log.isEmpty()) {
                return Optional.empty();
            }
            Log log = store.log.get();
            room =
                    Math.min(
                            room,
                            log.disk.freeBytes()
                                    - (1 - limitRatio(store.limits)) * log.disk.totalBytes());
            logs.add(
                    new DiskForecast.Growth(
                            log.bytes,
                            log.spanMillis,
                            lastHourBytes(store.broker, cluster),
                            store.limits.fileReservedTime().toMillis()));
        }
        return DiskForecast.of(logs, Math.max(0, room)).map(it -> filling(stores, it));
    }

    /** Only a master's growth is traffic: a new slave copies days within an hour. */
    private static long lastHourBytes(BrokerFacts broker, ClusterFacts cluster) {
        List<BrokerFacts> sources =
                cluster.topology().nodes().isEmpty() ? List.of(broker) : cluster.brokers();
        return sources.stream()
                .filter(
                        it ->
                                it.node().isMaster()
                                        && it.node()
                                                .brokerName()
                                                .equals(broker.node().brokerName()))
                .flatMap(it -> it.inspection().answer().stream())
                .mapToLong(BrokerInspection::logBytesInHour)
                .max()
                .orElse(0);
    }

    private static Finding.Builder filling(List<Store> stores, DiskForecast forecast) {
        About about = stores.get(0).broker.about();
        Finding.Builder finding =
                Finding.of(
                                Kind.DISK_FILLING,
                                forecast.leftMillis() < HOUR_MILLIS
                                        ? Severity.CRITICAL
                                        : Severity.WARNING,
                                about)
                        .bytes("bytesPerHour", forecast.bytesPerHour())
                        .bytes("roomBytes", forecast.roomBytes())
                        .millis("leftMillis", forecast.leftMillis())
                        .millis("keptMillis", forecast.keptMillis())
                        .millis("reservedMillis", forecast.reservedMillis());
        return stores.size() == 1
                ? finding
                : finding.variant("shared").text("node", NodeLayout.hostOf(about.address()));
    }
}
