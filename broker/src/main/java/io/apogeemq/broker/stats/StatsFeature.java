package io.apogeemq.broker.stats;

import io.apogeemq.broker.feature.FeatureHost;
import java.time.Duration;
import java.util.Optional;

/** Counts the traffic of a broker. */
public final class StatsFeature {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    private final BrokerStats counters;

    public StatsFeature(FeatureHost host, Optional<StatsFeature> before) {
        counters =
                before.isPresent()
                        ? before.get().counters
                        : new BrokerStats(host.identity().clusterName(), host.clock());
        host.every(SAMPLE_INTERVAL, "statistics", counters::sample);
    }

    public BrokerStats counters() {
        return counters;
    }
}
