package io.apogeemq.broker.metrics;

import io.apogeemq.broker.counters.Latencies;
import io.apogeemq.broker.metrics.Family.Buckets;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.RequestTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** How long requests take, and which sends are refused. */
final class RequestMetrics {
    static final String PROTOCOL = "remoting";

    private static final Buckets RPC_MILLIS =
            Buckets.of(1e6, 1, 3, 5, 7, 10, 100, 1000, 2000, 3000);
    static final Buckets SECONDS =
            Buckets.of(1e9, 0.0001, 0.0002, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10);

    /** With these the message is stored. */
    private static final Set<Integer> STORED =
            Set.of(
                    ResponseCode.SUCCESS,
                    ResponseCode.FLUSH_DISK_TIMEOUT,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT,
                    ResponseCode.SLAVE_NOT_AVAILABLE);

    /** Reported from the start: Prometheus sees no increase in the first value of a series. */
    private static final List<Integer> USUAL_REFUSALS =
            List.of(
                    ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SYSTEM_ERROR,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.MESSAGE_ILLEGAL,
                    ResponseCode.NO_PERMISSION,
                    ResponseCode.TOPIC_NOT_EXIST);

    private RequestMetrics() {}

    static void add(Latencies latencies, Scrape scrape) {
        Map<Integer, Long> refused = new HashMap<>();
        USUAL_REFUSALS.forEach(code -> refused.put(code, 0L));
        for (RequestTimes.Row row : latencies.requests().rows()) {
            scrape.add(
                    Metric.RPC_LATENCY,
                    row.nanos(),
                    RPC_MILLIS,
                    PROTOCOL,
                    row.requestCode() == RequestTimes.UNSUPPORTED
                            ? "unsupported"
                            : lower(RequestCode.nameOf(row.requestCode())),
                    lower(ResponseCode.nameOf(row.responseCode())),
                    Boolean.toString(row.isLongPolling()),
                    lower(row.result().name()));
            if (Latencies.isSend(row) && !STORED.contains(row.responseCode())) {
                refused.merge(row.responseCode(), row.nanos().count(), Long::sum);
            }
        }
        refused.forEach(
                (code, sends) ->
                        scrape.add(
                                Metric.REFUSED, (double) sends, lower(ResponseCode.nameOf(code))));
        scrape.add(Metric.PUT_LATENCY, latencies.sends(), SECONDS);
    }

    static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
