package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Gathers the series of one scrape, and passes them on in portions. Confined to one thread. */
final class Scrape {
    private final ConfigValues settings;
    private final Map<String, String> common;
    private final Map<Metric, Long> dropped;
    private final Consumer<MetricSnapshot> out;
    private final Map<Metric, Family> gathered = new EnumMap<>(Metric.class);

    /** @param dropped series of all scrapes; safe for threads */
    Scrape(
            ConfigValues settings,
            Map<String, String> common,
            Map<Metric, Long> dropped,
            Consumer<MetricSnapshot> out) {
        this.settings = settings;
        this.common = common;
        this.dropped = dropped;
        this.out = out;
    }

    boolean isOn(ConfigKey setting) {
        return settings.bool(setting);
    }

    Family family(Metric metric) {
        return gathered.computeIfAbsent(
                metric,
                it -> new Family(it, common, it == Metric.DROPPED ? Integer.MAX_VALUE : limit()));
    }

    int limit() {
        return settings.intOf(MetricsKeys.CARDINALITY_LIMIT);
    }

    void add(Metric metric, double value, String... labels) {
        Family family = family(metric);
        family.add(family.labels(labels), value);
    }

    void add(Metric metric, boolean value, String... labels) {
        add(metric, value ? 1 : 0, labels);
    }

    void add(Metric metric, Histogram.Snapshot values, Family.Buckets buckets, String... labels) {
        Family family = family(metric);
        family.add(family.labels(labels), values, buckets);
    }

    /** Passes on the gathered metrics, which must be complete. May wait for the scraper. */
    void flush() {
        gathered.forEach(
                (metric, family) -> {
                    if (family.dropped() > 0) {
                        dropped.merge(metric, (long) family.dropped(), Long::sum);
                    }
                    if (!family.isEmpty()) {
                        out.accept(family.snapshot());
                    }
                });
        gathered.clear();
    }

    void end() {
        flush();
        dropped.forEach((metric, series) -> add(Metric.DROPPED, (double) series, metric.fullName));
        flush();
        // RocketMQ's exporter of OpenTelemetry adds it, and queries of dashboards name it.
        out.accept(
                new InfoSnapshot(
                        new MetricMetadata("target", "Always 1."),
                        List.of(new InfoDataPointSnapshot(Labels.EMPTY))));
    }
}
