package io.apogeemq.broker.metrics;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.server.ExporterKeys;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of a broker, in whatever role it has, or without one.
 *
 * <p>Threads: any that may block on the disk.
 */
public final class BrokerMetrics {
    private static final Logger log = LoggerFactory.getLogger(BrokerMetrics.class);

    private final BrokerIdentity identity;
    private final ConfigValues atStart;
    private final Supplier<Optional<MetricsFeature>> current;
    private final Map<Metric, Long> dropped = new ConcurrentHashMap<>();
    private volatile Duration recovery = Duration.ZERO;
    private String labelSetting; // guarded by this
    private Map<String, String> labels; // guarded by this

    /** @param current of the latest role; empty before the first */
    public BrokerMetrics(
            BrokerIdentity identity,
            ConfigValues atStart,
            Supplier<Optional<MetricsFeature>> current) {
        this.identity = identity;
        this.atStart = atStart;
        this.current = current;
        ExporterKeys.unsupported(atStart)
                .ifPresent(
                        type ->
                                log.warn(
                                        "metrics are neither pushed nor logged, let your collector"
                                                + " scrape /metrics metricsExporterType={}",
                                        type));
        labels(atStart); // warns now
    }

    /** Notes how long opening the store took. */
    public void recoveredIn(Duration time) {
        recovery = time;
    }

    /**
     * Measures all metrics, and passes them on one by one, each name once. Write each at once: a
     * large broker's metrics together take much of the heap.
     */
    public void collect(Consumer<MetricSnapshot> out) {
        Optional<MetricsFeature> role = current.get();
        ConfigValues settings = role.map(MetricsFeature::settings).orElse(atStart);
        var scrape = new Scrape(settings, labels(settings), dropped, out);
        scrape.add(Metric.MASTER, role.filter(MetricsFeature::servesAsMaster).isPresent());
        scrape.add(Metric.RECOVERY, recovery.toMillis() / 1000.0);
        role.ifPresent(it -> it.collect(scrape));
        scrape.end();
    }

    private synchronized Map<String, String> labels(ConfigValues settings) {
        String setting = settings.text(MetricsKeys.LABEL);
        if (!setting.equals(labelSetting)) {
            CommonLabels parsed = CommonLabels.of(identity, setting);
            if (!parsed.ignored().isEmpty()) {
                log.warn(
                        "parts of metricsLabel are ignored: write name:value, with a name that the"
                                + " broker does not use itself parts={}",
                        parsed.ignored());
            }
            labelSetting = setting;
            labels = parsed.byName();
        }
        return labels;
    }
}
