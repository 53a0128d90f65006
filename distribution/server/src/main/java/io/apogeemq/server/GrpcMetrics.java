package io.apogeemq.server;

import io.apogeemq.namesrv.metrics.Families;
import io.apogeemq.namesrv.metrics.Families.Sample;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The metrics of a gateway. A class of its own, so that only a scrape loads Prometheus. */
public final class GrpcMetrics {
    private GrpcMetrics() {}

    public static void collect(
            int connections,
            long bytes,
            Map<String, Long> refusedCalls,
            Consumer<MetricSnapshot> out) {
        Families families = new Families(out);
        families.gauge("apogee_grpc_connections", "Open gRPC connections.", connections);
        families.gauge(
                "apogee_grpc_memory_bytes", "Memory that gRPC calls and clients take.", bytes);
        List<Sample> refused = new ArrayList<>();
        refusedCalls.forEach((code, calls) -> refused.add(new Sample(Map.of("code", code), calls)));
        families.counter(
                "apogee_grpc_refused", "gRPC calls that were refused as a whole.", refused);
    }
}
