package io.apogeemq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.flow.FlowCalls;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One scrape of a broker. Labels are asked for as {@code name=value}; others may be present. */
public final class Samples {
    private final Map<String, MetricSnapshot> byName = new HashMap<>();

    public Samples(BrokerServer broker) {
        broker.metrics()
                .collect(
                        metric -> {
                            String suffix = metric instanceof CounterSnapshot ? "_total" : "";
                            String name = metric.getMetadata().getName() + suffix;
                            assertTrue(byName.put(name, metric) == null, "twice: " + name);
                        });
    }

    /** Scrapes until the series has this value. */
    public static void await(BrokerServer broker, double value, String name, String... labels) {
        FlowCalls.until(() -> new Samples(broker).values(name, labels).equals(List.of(value)));
    }

    /** The value of the only such series; of a histogram, its count. */
    public double value(String name, String... labels) {
        List<Double> values = values(name, labels);
        assertEquals(1, values.size(), name + Arrays.toString(labels));
        return values.get(0);
    }

    public List<Double> values(String name, String... labels) {
        return points(name, labels).stream().map(Samples::valueOf).toList();
    }

    HistogramDataPointSnapshot histogram(String name, String... labels) {
        return (HistogramDataPointSnapshot) points(name, labels).get(0);
    }

    /** The metrics that have a series with these labels. */
    List<String> namesWith(String... labels) {
        return byName.keySet().stream()
                .filter(it -> !points(it, labels).isEmpty())
                .sorted()
                .toList();
    }

    private List<? extends DataPointSnapshot> points(String name, String... labels) {
        return !byName.containsKey(name)
                ? List.of()
                : byName.get(name).getDataPoints().stream()
                        .filter(point -> Arrays.stream(labels).allMatch(it -> has(point, it)))
                        .toList();
    }

    private static boolean has(DataPointSnapshot point, String label) {
        String[] parts = label.split("=", 2);
        return parts[1].equals(point.getLabels().get(parts[0]));
    }

    private static double valueOf(DataPointSnapshot point) {
        if (point instanceof HistogramDataPointSnapshot histogram) {
            return (double) histogram.getCount();
        }
        return point instanceof CounterDataPointSnapshot counter
                ? counter.getValue()
                : ((GaugeDataPointSnapshot) point).getValue();
    }
}
