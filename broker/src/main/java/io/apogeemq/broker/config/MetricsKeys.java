package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.server.ExporterKeys;

/** Settings of the metrics. All but {@code metricsPerQueue} have RocketMQ's names. */
public final class MetricsKeys {
    public static final ConfigKey PORT = ExporterKeys.port(5557).build();
    public static final ConfigKey LABEL =
            ConfigKey.string("metricsLabel")
                    .reloadable()
                    .means("labels for all series of the broker, as name:value,name:value")
                    .build();
    public static final ConfigKey CARDINALITY_LIMIT =
            ConfigKey.integer("metricsOtelCardinalityLimit")
                    .defaultsTo(50_000)
                    .range(1, Integer.MAX_VALUE)
                    .lenient()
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
            ExporterKeys.TYPE,
            PORT,
            ExporterKeys.HOST,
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

    private static ConfigKey enable(String name, String what) {
        return ConfigKey.bool(name)
                .defaultsTo("true")
                .lenient()
                .reloadable()
                .means("report " + what)
                .build();
    }
}
