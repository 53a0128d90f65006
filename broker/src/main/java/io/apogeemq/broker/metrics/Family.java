package io.apogeemq.broker.metrics;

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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The series of one metric in one scrape, up to a limit. Confined to the scrape's thread. */
final class Family {
    /**
     * The buckets that a histogram shows.
     *
     * @param unit so many recorded units make a shown one
     * @param bounds some of the recorded histogram's, in shown units
     */
    record Buckets(double unit, List<Double> bounds) {
        static Buckets of(double unit, double... bounds) {
            return new Buckets(unit, Arrays.stream(bounds).boxed().toList());
        }
    }

    private final Metric metric;
    private final int limit;
    private final String[] names; // sorted, which spares the library that work for each series
    private final String[] values; // of the common labels; the others are overwritten
    private final int[] ownPlaces;
    private final List<CounterDataPointSnapshot> counters = new ArrayList<>();
    private final List<GaugeDataPointSnapshot> gauges = new ArrayList<>();
    private final List<HistogramDataPointSnapshot> histograms = new ArrayList<>();
    private int offered;

    Family(Metric metric, Map<String, String> common, int limit) {
        this.metric = metric;
        this.limit = limit;
        Map<String, String> all = new TreeMap<>(common);
        metric.labels().forEach(name -> all.put(name, ""));
        this.names = all.keySet().toArray(String[]::new);
        this.values = all.values().toArray(String[]::new);
        this.ownPlaces = metric.labels().stream().mapToInt(List.of(names)::indexOf).toArray();
    }

    /** Labels for this metric, and for others with the same names. */
    Labels labels(String... own) {
        for (int i = 0; i < ownPlaces.length; i++) {
            values[ownPlaces[i]] = own[i];
        }
        return Labels.of(names, values); // copies both
    }

    void add(Labels labels, double value) {
        if (++offered > limit) {
            return;
        }
        if (metric.type == Metric.Type.COUNTER) {
            counters.add(new CounterDataPointSnapshot(value, labels, null, 0));
        } else {
            gauges.add(new GaugeDataPointSnapshot(value, labels, null));
        }
    }

    void add(Labels labels, Histogram.Snapshot recorded, Buckets shown) {
        if (++offered > limit) {
            return;
        }
        int last = shown.bounds.size();
        double[] bounds = new double[last + 1];
        long[] counts = new long[last + 1];
        long below = 0;
        for (int i = 0; i <= last; i++) {
            bounds[i] = i < last ? shown.bounds.get(i) : Double.POSITIVE_INFINITY;
            counts[i] = recorded.countUpTo(Math.round(bounds[i] * shown.unit)) - below;
            below += counts[i];
        }
        histograms.add(
                new HistogramDataPointSnapshot(
                        ClassicHistogramBuckets.of(bounds, counts),
                        recorded.sum() / shown.unit,
                        labels,
                        Exemplars.EMPTY,
                        0));
    }

    /** Whether further series would be dropped. */
    boolean isFull() {
        return offered >= limit;
    }

    /** Counts series that are not worth building, as this is full. */
    void drop(int series) {
        offered += series;
    }

    int dropped() {
        return Math.max(0, offered - limit);
    }

    boolean isEmpty() {
        return offered == 0;
    }

    MetricSnapshot snapshot() {
        var metadata = new MetricMetadata(metric.fullName.replaceFirst("_total$", ""), metric.help);
        return switch (metric.type) {
            case COUNTER -> new CounterSnapshot(metadata, counters);
            case GAUGE -> new GaugeSnapshot(metadata, gauges);
            case HISTOGRAM -> new HistogramSnapshot(metadata, histograms);
        };
    }
}
