package io.apogeemq.namesrv.metrics;

import io.apogeemq.common.concurrent.Histogram;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Passes on metric families, with the labels of their server. Confined to one scrape. */
public final class Families {
    /** Those bounds of RocketMQ's controller that {@code RequestTimes} has, too. */
    private static final long[] BOUND_MICROS = {
        100,
        500,
        1_000,
        3_000,
        5_000,
        10_000,
        50_000,
        100_000,
        500_000,
        1_000_000,
        3_000_000,
        5_000_000,
        10_000_000
    };

    private final Map<String, String> common;
    private final Consumer<MetricSnapshot> out;

    /** One value, and the labels that tell it from others of its family. */
    public record Sample(Map<String, String> labels, double value) {}

    /** For the metrics of a process, which have no common labels. */
    public Families(Consumer<MetricSnapshot> out) {
        this(Map.of(), Map.of(), out);
    }

    /** The labels of the server take precedence over those of the operator. */
    public Families(
            Map<String, String> ofOperator,
            Map<String, String> ofServer,
            Consumer<MetricSnapshot> out) {
        this.common = new TreeMap<>(ofOperator);
        this.common.putAll(ofServer);
        this.out = out;
    }

    public void gauge(String name, String help, double value) {
        gauge(name, help, List.of(new Sample(Map.of(), value)));
    }

    public void gauge(String name, String help, List<Sample> samples) {
        List<GaugeDataPointSnapshot> points = new ArrayList<>();
        for (Sample sample : samples) {
            points.add(new GaugeDataPointSnapshot(sample.value(), labels(sample.labels()), null));
        }
        out.accept(new GaugeSnapshot(new MetricMetadata(name, help), points));
    }

    /** The exposition appends {@code _total} to the name. */
    public void counter(String name, String help, List<Sample> samples) {
        List<CounterDataPointSnapshot> points = new ArrayList<>();
        for (Sample sample : samples) {
            points.add(
                    new CounterDataPointSnapshot(sample.value(), labels(sample.labels()), null, 0));
        }
        out.accept(new CounterSnapshot(new MetricMetadata(name, help), points));
    }

    /** Times in nanoseconds by their labels, reported in this unit. */
    void histogram(
            String name,
            String help,
            TimeUnit unit,
            Map<Map<String, String>, Histogram.Snapshot> times) {
        List<HistogramDataPointSnapshot> points = new ArrayList<>();
        times.forEach(
                (own, nanos) -> points.add(point(nanos, (double) unit.toNanos(1), labels(own))));
        out.accept(new HistogramSnapshot(new MetricMetadata(name, help), points));
    }

    private static HistogramDataPointSnapshot point(
            Histogram.Snapshot nanos, double unitNanos, Labels labels) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        long below = 0;
        for (long micros : BOUND_MICROS) {
            long bound = TimeUnit.MICROSECONDS.toNanos(micros);
            long upToBound = nanos.countUpTo(bound);
            buckets.bucket(bound / unitNanos, upToBound - below);
            below = upToBound;
        }
        buckets.bucket(Double.POSITIVE_INFINITY, nanos.count() - below);
        return new HistogramDataPointSnapshot(
                buckets.build(), nanos.sum() / unitNanos, labels, Exemplars.EMPTY, 0);
    }

    private Labels labels(Map<String, String> own) {
        Map<String, String> all = new TreeMap<>(common);
        all.putAll(own);
        return Labels.of(List.copyOf(all.keySet()), List.copyOf(all.values()));
    }
}
