package io.apogeemq.monitoring;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.function.Consumer;

/** Something that has metrics. */
@FunctionalInterface
public interface MetricSource {
    /** Measures all families and passes them on one by one, each name once. May block. */
    void collect(Consumer<MetricSnapshot> out);
}
