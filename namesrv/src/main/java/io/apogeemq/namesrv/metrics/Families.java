package io.apogeemq.namesrv.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Passes on metric families, with the labels of their server. Confined to one scrape. */
final class Families {
    private final Map<String, String> common;
    private final Consumer<MetricSnapshot> out;

    /** One value, and the labels that tell it from others of its family. */
    record Sample(Map<String, String> labels, double value) {}

    /** The labels of the server take precedence over those of the operator. */
    Families(
            Map<String, String> ofOperator,
            Map<String, String> ofServer,
            Consumer<MetricSnapshot> out) {
        this.common = new TreeMap<>(ofOperator);
        this.common.putAll(ofServer);
        this.out = out;
    }

    void gauge(String name, String help, double value) {
        gauge(name, help, List.of(new Sample(Map.of(), value)));
    }

    void gauge(String name, String help, List<Sample> samples) {
        List<GaugeDataPointSnapshot> points = new ArrayList<>();
        for (Sample sample : samples) {
            points.add(new GaugeDataPointSnapshot(sample.value(), labels(sample.labels()), null));
        }
        out.accept(new GaugeSnapshot(new MetricMetadata(name, help), points));
    }

    /** The exposition appends {@code _total} to the name. */
    void counter(String name, String help, List<Sample> samples) {
        List<CounterDataPointSnapshot> points = new ArrayList<>();
        for (Sample sample : samples) {
            points.add(
                    new CounterDataPointSnapshot(sample.value(), labels(sample.labels()), null, 0));
        }
        out.accept(new CounterSnapshot(new MetricMetadata(name, help), points));
    }

    private Labels labels(Map<String, String> own) {
        Map<String, String> all = new TreeMap<>(common);
        all.putAll(own);
        return Labels.of(List.copyOf(all.keySet()), List.copyOf(all.values()));
    }
}
