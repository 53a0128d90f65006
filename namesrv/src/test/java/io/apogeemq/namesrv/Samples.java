package io.apogeemq.namesrv;

import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DistributionDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The metrics of one scrape. */
public final class Samples implements Consumer<MetricSnapshot> {
    private final List<MetricSnapshot> families = new ArrayList<>();

    @Override
    public void accept(MetricSnapshot family) {
        families.add(family);
    }

    /** The values of all series with these labels, given as name and value; of histograms the count. */
    public List<Long> values(String name, String... labels) {
        Labels wanted = Labels.of(labels);
        return families.stream()
                .filter(family -> family.getMetadata().getName().equals(name))
                .flatMap(family -> family.getDataPoints().stream())
                .filter(
                        point ->
                                wanted.stream()
                                        .allMatch(
                                                it ->
                                                        it.getValue()
                                                                .equals(
                                                                        point.getLabels()
                                                                                .get(
                                                                                        it
                                                                                                .getName()))))
                .map(Samples::value)
                .toList();
    }

    private static long value(DataPointSnapshot point) {
        if (point instanceof GaugeDataPointSnapshot gauge) {
            return (long) gauge.getValue();
        }
        return point instanceof CounterDataPointSnapshot counter
                ? (long) counter.getValue()
                : ((DistributionDataPointSnapshot) point).getCount();
    }
}
