package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.broker.counters.Inflow;
import io.apogeemq.broker.counters.MessageType;
import io.apogeemq.broker.counters.Outflow;
import io.apogeemq.broker.metrics.Family.Buckets;
import io.apogeemq.broker.transaction.OpenHalves;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Messages and transactions by topic and group. Only those that exist are reported, since a request
 * in flight can count for one that was just deleted. They are taken in the order of their names, so
 * that each scrape drops the same ones at the limit.
 */
final class TrafficMetrics {
    private static final Buckets SIZES =
            Buckets.of(1, 1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20);
    private static final Buckets COMMIT_TIMES = Buckets.of(1000, 5, 60, 600, 3_600, 43_200, 86_400);

    private final MetricsFeature.Sources sources;
    private final Scrape scrape;
    private final SortedMap<String, Inflow> inflows;

    TrafficMetrics(MetricsFeature.Sources sources, Scrape scrape) {
        this.sources = sources;
        this.scrape = scrape;
        this.inflows = ofExistingTopics(sources.core().stats().counters().inflows());
    }

    private <T> SortedMap<String, T> ofExistingTopics(Map<String, T> byTopic) {
        SortedMap<String, T> existing = new TreeMap<>(byTopic);
        existing.keySet()
                .removeIf(
                        topic ->
                                sources.core().topics().configs().find(topic).isEmpty()
                                        && !topic.equals(TopicName.TRANSACTION_HALF));
        return existing;
    }

    /** The value of the label {@code is_system}. */
    static String isSystem(String topic, String group) {
        return Boolean.toString(TopicName.isSystem(topic) || GroupName.isSystem(group));
    }

    void addInflows() {
        for (MessageType type : MessageType.values()) {
            String name = type.name().toLowerCase(Locale.ROOT);
            inflows.forEach(
                    (topic, inflow) ->
                            inflow.recordBytes(type).ifPresent(it -> add(topic, name, it)));
        }
        scrape.add(
                Metric.PAGE_CACHE_MISSES, (double) sources.core().stats().counters().coldReads());
    }

    private void add(String topic, String type, Histogram.Snapshot sizes) {
        Family messages = scrape.family(Metric.MESSAGES_IN);
        Labels labels = messages.labels(topic, type, Boolean.toString(TopicName.isSystem(topic)));
        messages.add(labels, (double) sizes.count());
        scrape.family(Metric.BYTES_IN).add(labels, (double) sizes.sum());
        scrape.family(Metric.MESSAGE_SIZE).add(labels, sizes, SIZES);
    }

    void addOutflows() {
        for (var group : new TreeMap<>(sources.core().stats().counters().outflows()).entrySet()) {
            if (sources.core().groups().configs().findOrNull(group.getKey()) != null) {
                ofExistingTopics(group.getValue())
                        .forEach((topic, outflow) -> add(group.getKey(), topic, outflow));
            }
        }
    }

    private void add(String group, String topic, Outflow outflow) {
        Family messages = scrape.family(Metric.MESSAGES_OUT);
        Labels labels = messages.labels(topic, group, isSystem(topic, group));
        if (scrape.isOn(MetricsKeys.REQUESTS)) {
            messages.add(labels, (double) outflow.messages());
            scrape.family(Metric.BYTES_OUT).add(labels, (double) outflow.bytes());
        }
        // Also while it is 0: Prometheus sees no increase in the first value of a series.
        if (scrape.isOn(MetricsKeys.LAG)
                && (outflow.deadLetters() > 0 || !TopicName.isRetry(topic))) {
            scrape.family(Metric.SENT_TO_DLQ).add(labels, (double) outflow.deadLetters());
        }
    }

    void addOpenTransactions(OpenHalves open) {
        Map<String, Integer> byTopic = new HashMap<>(open.byTopic());
        inflows.forEach(
                (topic, inflow) -> {
                    if (hasEndedTransactions(inflow)) {
                        byTopic.putIfAbsent(topic, 0);
                    }
                });
        ofExistingTopics(byTopic)
                .forEach((topic, count) -> scrape.add(Metric.HALF_MESSAGES, count, topic));
        scrape.add(Metric.HALF_AGE, open.oldestMillis() / 1000.0);
    }

    void addEndedTransactions() {
        inflows.forEach(
                (topic, inflow) -> {
                    if (hasEndedTransactions(inflow)) {
                        var times = inflow.commitMillis();
                        long commits = times.map(Histogram.Snapshot::count).orElse(0L);
                        scrape.add(Metric.COMMITS, (double) commits, topic);
                        scrape.add(Metric.ROLLBACKS, (double) inflow.rollbacks(), topic);
                        times.ifPresent(
                                it -> scrape.add(Metric.FINISH_LATENCY, it, COMMIT_TIMES, topic));
                    }
                });
    }

    private static boolean hasEndedTransactions(Inflow inflow) {
        return inflow.rollbacks() > 0 || inflow.commitMillis().isPresent();
    }
}
