package io.apogeemq.broker.metrics;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.counters.Rates;
import io.apogeemq.broker.delay.TimerStats;
import io.apogeemq.broker.delay.Timers;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.config.ProductRelease;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.StoreStats;
import io.apogeemq.store.retention.DiskUsage;
import io.apogeemq.store.verify.ScrubStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The state of a broker as names and values, in the format of RocketMQ's tools. Our own rows begin
 * with {@code apogee.}.
 *
 * <p>Only sends wait, so the other rows about thread pool queues, which tools expect, are zero.
 *
 * <p>Source: broker spec, "Statistics", section 1.
 *
 * <p>Threads: any that may block on the disk.
 */
final class RuntimeTable {
    private static final String VERSION_NAME = "V5_4_0"; // matches our protocol version

    private final MessageStore store;
    private final BrokerStats stats;
    private final Optional<Timers> timers;
    private final Supplier<Map<String, String>> declared;
    private final Clock clock;
    private final long startedMillis;

    /** @param timers of a master */
    RuntimeTable(Core core, Optional<Timers> timers) {
        this.declared = core.stats()::statusRows;
        this.store = core.host().store();
        this.stats = core.stats().counters();
        this.timers = requireNonNull(timers, "timers");
        this.clock = core.host().clock();
        this.startedMillis = stats.startedMillis();
    }

    /** All rows. */
    SortedMap<String, String> rows() {
        SortedMap<String, String> rows = new TreeMap<>(declared.get());
        addIdentity(rows);
        addTraffic(rows);
        rows.putAll(LatencyRows.of(stats.latencies()));
        addStore(rows);
        addDisk(rows);
        addQueues(rows);
        addFailingTasks(rows);
        return rows;
    }

    private void addIdentity(SortedMap<String, String> rows) {
        Duration up = Duration.ofMillis(clock.millis() - startedMillis);
        rows.put("brokerVersion", String.valueOf(RemotingCommand.VERSION));
        rows.put("brokerVersionDesc", VERSION_NAME);
        rows.put(StatusKeys.RELEASE, ProductRelease.NAME);
        rows.put("brokerActive", "true");
        rows.put(StatusKeys.BOOT_TIMESTAMP, String.valueOf(startedMillis));
        rows.put("startAcceptSendRequestTimeStamp", "0");
        rows.put(
                StatusKeys.RUNTIME,
                String.format(
                        Locale.ROOT,
                        "[ %d days, %d hours, %d minutes, %d seconds ]",
                        up.toDays(),
                        up.toHoursPart(),
                        up.toMinutesPart(),
                        up.toSecondsPart()));
    }

    private void addTraffic(SortedMap<String, String> rows) {
        BrokerStats.DayStart today = stats.startOfDay();
        BrokerStats.DayStart yesterday = stats.startOfYesterday();
        put(rows, "msgPutTotalYesterdayMorning", yesterday.sent());
        put(rows, "msgPutTotalTodayMorning", today.sent());
        put(rows, "msgPutTotalTodayNow", stats.sentTotal());
        put(rows, "msgGetTotalYesterdayMorning", yesterday.delivered());
        put(rows, "msgGetTotalTodayMorning", today.delivered());
        put(rows, "msgGetTotalTodayNow", stats.deliveredTotal());
        Rates found = stats.foundRates();
        Rates missed = stats.missRates();
        rows.put("putTps", stats.sendRates().text());
        rows.put("getTransferredTps", stats.deliveryRates().text());
        rows.put("getTransferedTps", stats.deliveryRates().text()); // the spelling of 4.x
        rows.put("getFoundTps", found.text());
        rows.put("getMissTps", missed.text());
        rows.put("getTotalTps", found.plus(missed).text());
        long requests = Math.max(stats.sendRequests(), 1);
        put(rows, "putMessageTimesTotal", requests);
        put(rows, "putMessageSizeTotal", stats.sentBytes());
        rows.put("putMessageAverageSize", String.valueOf((double) stats.sentBytes() / requests));
    }

    private void addStore(SortedMap<String, String> rows) {
        LogOffsets log = store.offsets();
        StoreStats now = store.stats();
        put(rows, StatusKeys.COMMIT_LOG_MIN_OFFSET, log.min());
        put(rows, StatusKeys.COMMIT_LOG_MAX_OFFSET, log.max());
        put(rows, StatusKeys.EARLIEST_MESSAGE_TIMESTAMP, store.earliestStoreTimestamp());
        long logAhead = store.highestStoreTimestamp() - clock.millis();
        if (logAhead > 0) {
            put(rows, StatusKeys.STORE_AHEAD_MILLIS, logAhead);
        }
        put(rows, "dispatchBehindBytes", now.dispatchLagBytes());
        put(rows, "dispatchMaxBuffer", 0);
        rows.put("remainHowManyDataToFlush", ByteSize.rounded(now.flushLagBytes()));
        // What RocketMQ reports without a pool of write buffers.
        put(rows, "remainTransientStoreBufferNumbs", Integer.MAX_VALUE);
        put(rows, "putMessageFailedTimes", now.refusedAppends());
        put(rows, "pageCacheLockTimeMills", 0);
        put(rows, "apogee.allocationWaits", now.allocationWaits());
        put(rows, "apogee.badQueueEntries", now.badEntries());
        put(rows, "apogee.damagedRecordsRead", now.damagedRecords());
        put(rows, "apogee.forces", now.forces());
        rows.put(StatusKeys.STORE_STATE, stateText(store.state()));
        List<String> troubles = store.troubles();
        rows.put("apogee.storeTroubles", troubles.isEmpty() ? "none" : String.join("; ", troubles));
        put(rows, "apogee.damagedLogRanges", store.damage().skippedRanges().size());
        put(rows, StatusKeys.DAMAGED_LOG_BYTES, store.damage().skippedBytes());
        put(rows, StatusKeys.LOST_LOG_BYTES, store.damage().lostBytes());
        Map<Path, Long> rebuilt = store.damage().rebuiltMillis();
        if (!rebuilt.isEmpty()) {
            rows.put(
                    StatusKeys.REBUILT_FILES,
                    rebuilt.keySet().stream()
                            .map(Path::toString)
                            .collect(Collectors.joining(", ")));
            put(rows, StatusKeys.REBUILT_TIMESTAMP, Collections.max(rebuilt.values()));
        }
        put(rows, "apogee.undispatchableRecords", now.undispatchable());
        addVerification(rows, now.scrub());
    }

    private void addFailingTasks(SortedMap<String, String> rows) {
        SortedMap<String, String> failing = store.failingTasks().problems();
        rows.put(
                "apogee.failingTasks",
                failing.isEmpty() ? "none" : String.join(",", failing.keySet()));
        failing.forEach((task, problem) -> rows.put("apogee.failingTask." + task, problem));
    }

    private static void addVerification(SortedMap<String, String> rows, ScrubStatus verified) {
        rows.put(
                "apogee.storeVerifyState",
                verified.run() == 0
                        ? "none yet"
                        : verified.isRunning()
                                ? "running"
                                : verified.isComplete() ? "complete" : "ended early");
        put(rows, "apogee.storeVerifyBegan", verified.beganMillis());
        put(rows, "apogee.storeVerifyEnded", verified.endedMillis());
        put(rows, "apogee.storeVerifyLogBytes", verified.logBytes());
        put(rows, "apogee.storeVerifyDamages", verified.damages());
        put(rows, "apogee.storeVerifyNotes", verified.notes());
    }

    private static String stateText(StoreState state) {
        return state instanceof StoreState.NotWritable not
                ? StatusKeys.STORE_REFUSES + not.reason() + ", " + not.detail()
                : "writable";
    }

    private void addDisk(SortedMap<String, String> rows) {
        DiskUsage logDisk;
        DiskUsage rootDisk;
        try {
            logDisk = store.retention().logDisk();
            rootDisk = store.retention().rootDisk();
        } catch (IOException e) {
            // The other rows are needed most when a disk is broken.
            put(rows, StatusKeys.COMMIT_LOG_DISK_RATIO, -1);
            put(rows, StatusKeys.CONSUME_QUEUE_DISK_RATIO, -1);
            return;
        }
        String heldBy = String.join(", ", store.retention().holds().blockers());
        rows.put("apogee.logHeldBy", heldBy.isEmpty() ? "nothing" : heldBy);
        rows.put(
                StatusKeys.DISK_FREE_BYTES,
                Long.toString(Math.min(logDisk.usableBytes(), rootDisk.usableBytes())));
        if (store.neighbours().stores() > 1) {
            put(rows, StatusKeys.LOG_DISK_ID, store.neighbours().diskId());
        }
        rows.put(StatusKeys.COMMIT_LOG_DISK_RATIO, ratio(logDisk));
        rows.put("commitLogDiskRatio_" + logDisk.path(), ratio(logDisk));
        rows.put(StatusKeys.CONSUME_QUEUE_DISK_RATIO, ratio(rootDisk));
        rows.put(
                StatusKeys.COMMIT_LOG_DIR_CAPACITY,
                "Total : "
                        + ByteSize.rounded(logDisk.totalBytes())
                        + ", Free : "
                        + ByteSize.rounded(logDisk.usableBytes())
                        + ".");
    }

    private static String ratio(DiskUsage disk) {
        return String.format(Locale.ROOT, "%.2f", disk.usedRatio());
    }

    private void addQueues(SortedMap<String, String> rows) {
        for (String pool : new String[] {"send", "pull", "litePull", "query", "ack"}) {
            rows.putIfAbsent(pool + "ThreadPoolQueueSize", "0");
            put(rows, pool + "ThreadPoolQueueCapacity", 0);
            put(rows, pool + "ThreadPoolQueueHeadWaitTimeMills", 0);
        }
        put(rows, "EndTransactionQueueSize", 0);
        put(rows, "EndTransactionThreadPoolQueueCapacity", 0);
        Optional<TimerStats> measured = timers.map(Timers::stats);
        put(rows, "timerReadBehind", measured.map(TimerStats::secondsBehind).orElse(0L));
        put(rows, "timerOffsetBehind", timers.map(Timers::notTakenIn).orElse(0L));
        put(rows, "timerCongestNum", timers.map(Timers::waiting).orElse(0L));
        timers.ifPresent(
                all -> {
                    put(rows, "apogee.timersMalformed", all.malformed());
                    rows.put("apogee.timerLateness", all.stats().lateness());
                });
        rows.put(
                "timerEnqueueTps",
                measured.map(TimerStats::takenInPerSecond).orElse(0.0).toString());
        rows.put(
                "timerDequeueTps",
                measured.map(TimerStats::deliveredPerSecond).orElse(0.0).toString());
    }

    private static void put(SortedMap<String, String> rows, String name, long value) {
        rows.put(name, String.valueOf(value));
    }
}
