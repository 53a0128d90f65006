package io.apogeemq.broker.metrics;

import io.apogeemq.broker.counters.Latencies;
import io.apogeemq.common.concurrent.Histogram;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The rows of the broker's status about the times of sends and pulls. RocketMQ's exporter parses
 * them, and reports nothing of a broker that lacks one.
 *
 * <p>Source: broker spec, "Statistics", section 1.
 */
final class LatencyRows {
    /** RocketMQ measures whole milliseconds, so its first range is all below one. */
    private static final String[] RANGES = {
        "<=0ms",
        "0~10ms",
        "10~50ms",
        "50~100ms",
        "100~200ms",
        "200~500ms",
        "500ms~1s",
        "1~2s",
        "2~3s",
        "3~4s",
        "4~5s",
        "5~10s",
        "10s~"
    };

    private static final long[] ENDS_MILLIS = {
        1, 10, 50, 100, 200, 500, 1_000, 2_000, 3_000, 4_000, 5_000, 10_000, Long.MAX_VALUE
    };

    private LatencyRows() {}

    static Map<String, String> of(Latencies latencies) {
        Histogram.Snapshot sends = latencies.recentSends();
        return Map.of(
                "putMessageDistributeTime", distribution(sends),
                "putLatency99", millis(sends.quantile(0.99)),
                "putLatency999", millis(sends.quantile(0.999)),
                "putMessageEntireTimeMax", wholeMillis(sends.max()),
                "getMessageEntireTimeMax", wholeMillis(latencies.pulls().max()));
    }

    private static String distribution(Histogram.Snapshot nanos) {
        StringBuilder text = new StringBuilder();
        long faster = 0;
        for (int i = 0; i < RANGES.length; i++) {
            long upToEnd = nanos.countUpTo(TimeUnit.MILLISECONDS.toNanos(ENDS_MILLIS[i]));
            text.append('[').append(RANGES[i]).append("]:").append(upToEnd - faster).append(' ');
            faster = upToEnd;
        }
        return text.toString();
    }

    private static String millis(double nanos) {
        return String.format(Locale.ROOT, "%.2f", nanos / 1e6);
    }

    private static String wholeMillis(long nanos) {
        return Long.toString(TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
