package io.apogeemq.broker.counters;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateFeature;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Counts the traffic of a broker. */
public final class StatsFeature {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    private final BrokerStats counters;
    private final List<Supplier<Map<String, String>>> statusRows = new CopyOnWriteArrayList<>();

    public StatsFeature(FeatureHost host, StateFeature state, BrokerStats counters) {
        this.counters = counters;
        state.holdings()
                .in()
                .forgetsTopic(counters::removeTopic)
                .forgetsGroup(counters::removeGroup);
        host.timeRequests(counters.latencies().requests());
        host.every(SAMPLE_INTERVAL, "statistics", counters::sample);
    }

    public BrokerStats counters() {
        return counters;
    }

    /**
     * Declares rows of {@code mqadmin brokerStatus} for this term. Their names begin with {@code apogee.}.
     *
     * @param rows called on an admin thread for each request
     */
    public void addStatusRows(Supplier<Map<String, String>> rows) {
        statusRows.add(rows);
    }

    /** The rows that features have declared. */
    public Map<String, String> statusRows() {
        Map<String, String> all = new HashMap<>();
        statusRows.forEach(rows -> all.putAll(rows.get()));
        return all;
    }
}
