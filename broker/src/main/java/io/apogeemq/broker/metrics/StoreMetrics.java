package io.apogeemq.broker.metrics;

import io.apogeemq.broker.archive.ArchiveFeature;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.delay.TimerStats;
import io.apogeemq.broker.delay.Timers;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.storage.unread.UnreadFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.retention.DiskUsage;
import io.apogeemq.store.retention.RetentionConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.TreeMap;

/** The log, its disks and the timers. May wait for the disk. */
final class StoreMetrics {
    private static final String TYPE = "local";
    private static final String MEDIUM = "disk";

    private final FeatureHost host;
    private final MessageStore store;
    private final Scrape scrape;

    StoreMetrics(FeatureHost host, Scrape scrape) {
        this.host = host;
        this.store = host.store();
        this.scrape = scrape;
    }

    void addLog() {
        LogOffsets log = store.offsets();
        add(Metric.STORAGE_SIZE, log.max() - log.min());
        add(Metric.FLUSH_BEHIND, log.max() - log.flushed());
        add(Metric.DISPATCH_BEHIND, log.max() - log.dispatched());
        scrape.add(Metric.FSYNC_LATENCY, store.flushTimes(), RequestMetrics.SECONDS);
        if (host.isMaster()) {
            scrape.add(Metric.WRITABLE, store.state() instanceof StoreState.Writable);
        }
        Repairer.Counts repaired = store.repairs().counts();
        scrape.add(Metric.LOG_REPAIRS, (double) repaired.repairs());
        scrape.add(Metric.LOG_REPAIRED_BYTES, (double) repaired.bytes());
        scrape.add(Metric.LOG_REPAIR_TIME, repaired.lastTook().toNanos() / 1e9);
        scrape.add(Metric.LOG_UNREPAIRED_BYTES, (double) store.repairs().reports().lostBytes());
        add(Metric.RESERVE_TIME, store.logAgeMillis());
        try {
            DiskUsage logDisk = store.retention().logDisk();
            DiskUsage rootDisk = store.retention().rootDisk();
            add(logDisk);
            if (!rootDisk.path().equals(logDisk.path())) {
                add(rootDisk);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(DiskUsage disk) {
        scrape.add(Metric.VOLUME_FREE, (double) disk.usableBytes(), disk.path().toString());
        scrape.add(Metric.VOLUME_SIZE, (double) disk.totalBytes(), disk.path().toString());
    }

    void addUnread(UnreadFeature unread) {
        if (!host.isMaster()
                || RetentionKeys.read(host.live().values()).early() != RetentionConfig.Early.READ) {
            return;
        }
        scrape.add(Metric.REFUSED_TOPICS, (double) unread.refusedTopics().size());
        LogHolder holder = unread.oldestHolder().orElse(null);
        try {
            if (holder != null) {
                long room = store.retention().bytesToLimit() + holder.bytesBefore();
                scrape.add(Metric.UNREAD_ROOM, (double) room, holder.topic(), holder.group());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void addArchive(ArchiveFeature archive) {
        if (!archive.isUsed()) {
            return;
        }
        scrape.add(Metric.ARCHIVE_WORKING, archive.problems().isEmpty());
        scrape.add(Metric.ARCHIVE_READ, (double) archive.bytesRead());
        if (host.isMaster()) {
            ArchiveFeature.Figures now = archive.figures();
            scrape.add(Metric.ARCHIVE_OBJECTS, (double) now.objects());
            scrape.add(Metric.ARCHIVE_SIZE, (double) now.bytes());
            scrape.add(Metric.ARCHIVE_WAITING, (double) now.waitingMessages());
            scrape.add(Metric.ARCHIVE_LAG, now.waitingMillis() / 1000.0);
            scrape.add(Metric.ARCHIVE_WRITTEN, (double) now.bytesWritten());
            scrape.add(Metric.ARCHIVE_SKIPPED, (double) now.skippedMessages());
            scrape.add(Metric.ARCHIVE_FOREIGN, (double) now.foreignObjects());
        }
    }

    void addTimers(Timers timers, TopicConfigs topics) {
        String queue = TopicName.TIMER_WHEEL;
        long end = store.maxOffset(queue, 0);
        long unscheduled = timers.notTakenIn();
        add(Metric.TIMER_ENQUEUE_LAG, unscheduled);
        add(Metric.TIMER_ENQUEUE_LATENCY, store.ageMillis(queue, 0, end - unscheduled));
        add(Metric.TIMER_DEQUEUE_LAG, timers.waiting());
        add(Metric.TIMER_DEQUEUE_LATENCY, timers.stats().secondsBehind() * 1000);
        add(Metric.TIMING_MESSAGES, timers.waiting() + unscheduled, queue);
        for (var topic : new TreeMap<>(timers.stats().byTopic()).entrySet()) {
            TimerStats.Counts counts = topic.getValue();
            if (topics.find(topic.getKey()).isEmpty()) {
                continue;
            }
            add(Metric.TIMERS_ENQUEUED, counts.takenIn().get(), topic.getKey());
            add(Metric.TIMERS_DEQUEUED, counts.delivered().get(), topic.getKey());
        }
    }

    /** Two positions that are read one after the other can have a difference below 0. */
    private void add(Metric metric, long value) {
        scrape.add(metric, (double) Math.max(0, value), TYPE, MEDIUM);
    }

    private void add(Metric metric, long value, String topic) {
        scrape.add(metric, (double) value, TYPE, MEDIUM, topic);
    }
}
