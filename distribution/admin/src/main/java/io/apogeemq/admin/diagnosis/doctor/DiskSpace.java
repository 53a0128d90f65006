package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.StatusRows;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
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
import java.util.OptionalLong;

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
    public void run(ClusterSnapshot cluster, Findings findings) {
        boolean isOfNodes = !cluster.nodes().isEmpty();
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
            DiskHolders holders = holders(stores, cluster);
            List<String> sharing =
                    stores.stream().map(it -> it.broker.node().brokerName()).toList();
            stores.stream()
                    .filter(it -> isFull(it, holders))
                    .max(
                            Comparator.comparing((Store it) -> it.broker.node().isMaster())
                                    .thenComparing(it -> it.used > it.limits.refuseRatio()))
                    .map(it -> full(it, stores).names("refused", holders.refusedTopics()))
                    .or(() -> filling(stores, holders))
                    .map(it -> keepsUnread(stores) ? holders.addTo(it) : it)
                    .map(it -> stores.size() == 1 ? it : it.names("sharing", sharing))
                    .ifPresent(findings::add);
        }
    }

    private static boolean keepsUnread(List<Store> stores) {
        return stores.stream().anyMatch(it -> it.limits.early() == RetentionConfig.Early.READ);
    }

    /** A disk that deletes what is read stays at its limit, and harms nobody there. */
    private static boolean isFull(Store store, DiskHolders holders) {
        RetentionConfig limits = store.limits;
        boolean keepsUp =
                keepsUnread(List.of(store))
                        && !holders.isHeld()
                        && holders.refusedTopics().isEmpty();
        return store.used
                > (keepsUp
                        ? (limits.limitRatio() + limits.refuseRatio()) / 2
                        : limits.limitRatio());
    }

    private static DiskHolders holders(List<Store> stores, ClusterSnapshot cluster) {
        List<DiskHolders.Log> logs = new ArrayList<>();
        for (Store store : stores) {
            Optional<BrokerInspection> ofMaster = ofMaster(store.broker, cluster);
            long lastHour = ofMaster.map(BrokerInspection::logBytesInHour).orElse(0L);
            long reserved = store.limits.fileReservedTime().toMillis();
            store.log
                    .map(it -> new DiskForecast.Growth(it.bytes, it.spanMillis, lastHour, reserved))
                    .ifPresent(it -> logs.add(new DiskHolders.Log(it, ofMaster)));
        }
        return new DiskHolders(logs);
    }

    private static List<Object> diskOnNode(BrokerFacts broker) {
        StatusRows status = broker.status().answer().orElseThrow();
        return List.of(
                NodeLayout.hostOf(broker.node().address()),
                status.text(StatusKeys.LOG_DISK_ID),
                status.logDisk().map(StatusRows.Disk::totalBytes));
    }

    /** Apache's broker cuts both ratios to their defaults, and deletes unread messages by default. */
    private static Map<String, String> inEffect(Map<String, String> settings, BrokerFacts broker) {
        if (broker.isOurs()) {
            return settings;
        }
        RetentionConfig asked = retention(settings);
        Map<String, String> cut = new HashMap<>(settings);
        cut.putIfAbsent(RetentionKeys.CLEAN_FILE_FORCIBLY_ENABLE.name(), "true");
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
        boolean follows = !store.broker.node().isMaster() && store.broker.isOurs();
        String ofMaster = refuses ? "" : limits.isForced() ? "deleting" : "held";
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

    private static Optional<Finding.Builder> filling(List<Store> stores, DiskHolders holders) {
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
                                    - (1 - store.limits.limitRatio()) * log.disk.totalBytes());
        }
        List<DiskForecast.Growth> logs =
                holders.logs().stream().map(DiskHolders.Log::growth).toList();
        OptionalLong refusal =
                keepsUnread(stores) ? holders.leftMillis(Math.max(0, room)) : OptionalLong.empty();
        return DiskForecast.of(logs, Math.max(0, room)).map(it -> filling(stores, it, refusal));
    }

    /** Only a master's growth is traffic: a new slave copies days within an hour. */
    private static Optional<BrokerInspection> ofMaster(
            BrokerFacts broker, ClusterSnapshot cluster) {
        List<BrokerFacts> sources = cluster.nodes().isEmpty() ? List.of(broker) : cluster.brokers();
        return sources.stream()
                .filter(
                        it ->
                                it.node().isMaster()
                                        && it.node()
                                                .brokerName()
                                                .equals(broker.node().brokerName()))
                .flatMap(it -> it.inspection().answer().stream())
                .max(Comparator.comparingLong(BrokerInspection::logBytesInHour));
    }

    private static Finding.Builder filling(
            List<Store> stores, DiskForecast forecast, OptionalLong refusal) {
        long harmMillis =
                keepsUnread(stores) ? refusal.orElse(Long.MAX_VALUE) : forecast.leftMillis();
        About about = stores.get(0).broker.about();
        Finding.Builder finding =
                Finding.of(
                                Kind.DISK_FILLING,
                                harmMillis < HOUR_MILLIS ? Severity.CRITICAL : Severity.WARNING,
                                about)
                        .bytes("bytesPerHour", forecast.bytesPerHour())
                        .bytes("roomBytes", forecast.roomBytes())
                        .millis("leftMillis", forecast.leftMillis())
                        .millis("keptMillis", forecast.keptMillis())
                        .millis("reservedMillis", forecast.reservedMillis());
        refusal.ifPresent(it -> finding.millis("refusalMillis", it));
        return stores.size() == 1
                ? finding
                : finding.variant("shared").text("node", NodeLayout.hostOf(about.address()));
    }
}
