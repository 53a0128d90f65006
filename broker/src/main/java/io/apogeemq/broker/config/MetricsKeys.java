package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Settings of the metrics. All but {@code metricsPerQueue} have RocketMQ's names. */
public final class MetricsKeys {
    /** RocketMQ's exporters, in the order of their numbers. */
    private static final List<String> EXPORTERS = List.of("DISABLE", "OTLP_GRPC", "PROM", "LOG");

    private static final String LOOPBACK = "127.0.0.1";

    public static final ConfigKey EXPORTER_TYPE =
            ConfigKey.string("metricsExporterType")
                    .defaultsTo("PROM")
                    .checkedBy(MetricsKeys::problemWithExporter)
                    .means(
                            "PROM: Prometheus scrapes /metrics; DISABLE: no metrics. OTLP_GRPC and"
                                    + " LOG are not supported: they act as PROM, with a warning")
                    .build();
    public static final ConfigKey PORT =
            ConfigKey.integer("metricsPromExporterPort")
                    .defaultsTo(5557)
                    .range(0, 65_535)
                    .means("HTTP port of /metrics, /healthz and /readyz; 0: any free port")
                    .build();
    public static final ConfigKey HOST =
            ConfigKey.string("metricsPromExporterHost")
                    .defaultsTo(LOOPBACK)
                    .means("local address of that port; 0.0.0.0: all addresses")
                    .build();
    public static final ConfigKey LABEL =
            ConfigKey.string("metricsLabel")
                    .reloadable()
                    .means("labels for all series of the broker, as name:value,name:value")
                    .build();
    public static final ConfigKey CARDINALITY_LIMIT =
            ConfigKey.integer("metricsOtelCardinalityLimit")
                    .defaultsTo(50_000)
                    .range(1, Integer.MAX_VALUE)
                    .reloadable()
                    .means(
                            "maximum number of series of one metric; the others are counted in"
                                    + " apogee_metrics_series_dropped_total")
                    .build();
    public static final ConfigKey PER_QUEUE =
            ConfigKey.bool("metricsPerQueue")
                    .reloadable()
                    .means("lag is also reported for each queue")
                    .build();
    public static final ConfigKey STATS =
            enable("enableStatsMetrics", "the broker's permission, topics, groups and work queues");
    public static final ConfigKey REQUESTS =
            enable("enableRequestMetrics", "messages and bytes in and out");
    public static final ConfigKey CONNECTIONS =
            enable("enableConnectionMetrics", "producers and consumers");
    public static final ConfigKey LAG = enable("enableLagAndDlqMetrics", "lag and dead letters");
    public static final ConfigKey TRANSACTIONS = enable("enableTransactionMetrics", "transactions");
    public static final ConfigKey REMOTING =
            enable("enableRemotingMetrics", "the latency of requests");
    public static final ConfigKey STORE =
            enable("enableMessageStoreMetrics", "the store, its disks and timers");

    private MetricsKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {
            EXPORTER_TYPE,
            PORT,
            HOST,
            LABEL,
            CARDINALITY_LIMIT,
            PER_QUEUE,
            STATS,
            REQUESTS,
            CONNECTIONS,
            LAG,
            TRANSACTIONS,
            REMOTING,
            STORE
        };
    }

    /** Whether {@code /metrics} is served. */
    public static boolean isEnabled(ConfigValues values) {
        return !exporter(values.text(EXPORTER_TYPE)).equals("DISABLE");
    }

    /** The configured exporter, if it is one that we lack. */
    public static Optional<String> unsupportedExporter(ConfigValues values) {
        String exporter = exporter(values.text(EXPORTER_TYPE));
        return isEnabled(values) && !exporter.equals("PROM")
                ? Optional.of(exporter)
                : Optional.empty();
    }

    /** The address to listen on. RocketMQ's files often have the key without a value. */
    public static String host(ConfigValues values) {
        return values.text(HOST).isBlank() ? LOOPBACK : values.text(HOST);
    }

    private static String exporter(String text) {
        for (int number = 0; number < EXPORTERS.size(); number++) {
            if (text.equals(Integer.toString(number))) {
                return EXPORTERS.get(number);
            }
        }
        return text.isEmpty() ? "PROM" : text.toUpperCase(Locale.ROOT);
    }

    private static Optional<String> problemWithExporter(String text) {
        return EXPORTERS.contains(exporter(text))
                ? Optional.empty()
                : Optional.of("PROM or DISABLE");
    }

    private static ConfigKey enable(String name, String what) {
        return ConfigKey.bool(name).defaultsTo("true").reloadable().means("report " + what).build();
    }
}
