package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.BrokerIdentity;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.function.Consumer;

/**
 * The metrics of a broker, in whatever role it has.
 *
 * <p>Threads: any that may block on the disk.
 */
public final class BrokerMetrics {
    private final BrokerIdentity identity;

    public BrokerMetrics(BrokerIdentity identity) {
        this.identity = identity;
    }

    /**
     * Measures all metrics, and passes them on one by one, each name once. Write each at once: a
     * large broker's metrics together take much of the heap.
     */
    public void collect(Consumer<MetricSnapshot> out) {
        Labels labels =
                Labels.of(
                        "cluster",
                        identity.clusterName(),
                        "node_type",
                        "broker",
                        "node_id",
                        identity.brokerName());
        out.accept(
                new InfoSnapshot(
                        new MetricMetadata("target", "The broker that is scraped."),
                        List.of(new InfoSnapshot.InfoDataPointSnapshot(labels))));
    }
}
