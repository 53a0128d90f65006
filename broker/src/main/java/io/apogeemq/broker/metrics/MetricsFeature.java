package io.apogeemq.broker.metrics;

import io.apogeemq.broker.archive.ArchiveFeature;
import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.lag.Backlog;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.lag.inspect.InspectFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.registration.RegistrationFeature;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.standby.StandbyFeature;
import io.apogeemq.broker.storage.unread.UnreadFeature;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.common.config.ConfigValues;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Measures the features of one role. What is read from the store is missing while the role changes.
 *
 * <p>Threads: those of scrapes. They hold {@code storeLock} while they read the store, so that it is
 * not closed under them, but never while they wait for a scraper. When the role ends they stop reading.
 */
public final class MetricsFeature {
    private static final String TASK = "metrics";

    /** The features that are measured. */
    public record Sources(
            Core core,
            ArchiveFeature archive,
            UnreadFeature unread,
            LagFeature lag,
            InspectFeature inspect,
            DelayFeature delays,
            TransactionFeature transactions,
            FlowFeature flow,
            PullFeature pulls,
            PopFeature pops,
            BroadcastFeature broadcasts,
            LetterTable letters,
            FollowerFeature follower,
            StandbyFeature sites,
            RegistrationFeature registration) {}

    private final FeatureHost host;
    private final Sources sources;
    private final Object storeLock = new Object();
    private volatile boolean isServing;

    public MetricsFeature(FeatureHost host, Sources sources) {
        this.host = host;
        this.sources = sources;
        host.onStart(() -> isServing = true);
        host.onStop(TASK, this::stop);
    }

    private void stop() {
        isServing = false;
        synchronized (storeLock) {
            // A scrape that reads has seen that, and left the store.
        }
    }

    ConfigValues settings() {
        return host.live().values();
    }

    boolean servesAsMaster() {
        return isServing && host.isMaster();
    }

    void collect(Scrape scrape) {
        var traffic = new TrafficMetrics(sources, scrape);
        List<Backlog> backlogs = readStore(scrape, traffic);
        scrape.flush();
        LagMetrics.addBacklogs(backlogs, scrape);
        if (scrape.isOn(MetricsKeys.REQUESTS)) {
            traffic.addInflows();
            scrape.flush();
        }
        traffic.addOutflows();
        if (scrape.isOn(MetricsKeys.TRANSACTIONS)) {
            traffic.addEndedTransactions();
        }
        if (scrape.isOn(MetricsKeys.REMOTING)) {
            RequestMetrics.add(sources.core().stats().counters().latencies(), scrape);
        }
        if (scrape.isOn(MetricsKeys.CONNECTIONS)) {
            ConnectionMetrics.add(sources.core().groups(), scrape);
        }
    }

    private List<Backlog> readStore(Scrape scrape, TrafficMetrics traffic) {
        synchronized (storeLock) {
            if (!isServing) {
                return List.of();
            }
            RoleMetrics.add(host, sources, scrape);
            try {
                List<Backlog> backlogs = readFiles(scrape, traffic);
                host.store().failingTasks().succeeded(TASK);
                return backlogs;
            } catch (UncheckedIOException e) { // the rest is needed most when a disk is broken
                host.store().failingTasks().failed(TASK, e);
                return List.of();
            }
        }
    }

    private List<Backlog> readFiles(Scrape scrape, TrafficMetrics traffic) {
        if (scrape.isOn(MetricsKeys.STORE)) {
            var store = new StoreMetrics(host, scrape);
            store.addLog();
            store.addArchive(sources.archive);
            store.addUnread(sources.unread);
            sources.delays
                    .timers()
                    .ifPresent(it -> store.addTimers(it, sources.core().topics().configs()));
        }
        if (isServing && scrape.isOn(MetricsKeys.TRANSACTIONS)) {
            sources.transactions.count().ifPresent(traffic::addOpenTransactions);
        }
        if (!scrape.isOn(MetricsKeys.LAG) || !host.isMaster()) { // or sums would count it twice
            return List.of();
        }
        LagMetrics.addDeadLetters(sources, scrape);
        List<Backlog> backlogs =
                sources.lag.backlogs(scrape.isOn(MetricsKeys.PER_QUEUE), () -> isServing);
        LagMetrics.addSymptoms(sources.inspect.troubledGroups(backlogs, () -> isServing), scrape);
        return backlogs;
    }
}
