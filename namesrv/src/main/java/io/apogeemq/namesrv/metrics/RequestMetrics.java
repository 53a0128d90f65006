package io.apogeemq.namesrv.metrics;

import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.namesrv.metrics.Families.Sample;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.server.RequestTimes.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Numbers and times of requests, under the names and labels of each kind of server. */
final class RequestMetrics {
    private RequestMetrics() {}

    static void ofNameServer(List<Row> rows, Families families) {
        families.histogram(
                "apogee_nameserver_request_duration_seconds",
                "Time from the arrival of a request to its answer.",
                TimeUnit.SECONDS,
                sums(
                        rows,
                        row ->
                                Map.of(
                                        "request_code", lower(name(row)),
                                        "response_code",
                                                lower(ResponseCode.nameOf(row.responseCode())))));
    }

    static void ofController(List<Row> rows, Families families) {
        List<Sample> counts = new ArrayList<>();
        sums(rows, row -> Map.of("request_type", type(row), "request_handle_status", status(row)))
                .forEach((labels, nanos) -> counts.add(new Sample(labels, (double) nanos.count())));
        families.counter("request", "Requests; failed ones were answered with an error.", counts);
        families.histogram(
                "request_latency_microseconds",
                "Time from the arrival of a request to its answer.",
                TimeUnit.MICROSECONDS,
                sums(rows, row -> Map.of("request_type", type(row))));
    }

    private static Map<Map<String, String>, Histogram.Snapshot> sums(
            List<Row> rows, Function<Row, Map<String, String>> labels) {
        return rows.stream()
                .collect(Collectors.toMap(labels, Row::nanos, Histogram.Snapshot::plus));
    }

    /** RocketMQ's controller has a name of its own for the heartbeat. */
    private static String type(Row row) {
        return row.requestCode() == RequestCode.BROKER_HEARTBEAT
                ? "CONTROLLER_BROKER_HEARTBEAT"
                : name(row);
    }

    private static String status(Row row) {
        return row.responseCode() == ResponseCode.SUCCESS ? "success" : "failed";
    }

    private static String name(Row row) {
        return row.requestCode() == RequestTimes.UNSUPPORTED
                ? "UNSUPPORTED"
                : RequestCode.nameOf(row.requestCode());
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
