package io.apogeemq.monitoring;

import io.apogeemq.namesrv.metrics.Families;
import io.apogeemq.namesrv.metrics.Families.Sample;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Map;
import java.util.function.Consumer;

/** What the doctor would warn of in this process, for the alerts. */
record VitalsMetrics(ProcessWatch process) implements MetricSource {
    @Override
    public void collect(Consumer<MetricSnapshot> out) {
        long refusing =
                process.refusals().all().stream()
                        .filter(it -> it.isAlarming(Refused.PATIENCE))
                        .count();
        Vitals.NextStart files = process.rehearsal().run();
        Families families = new Families(out);
        families.gauge(
                "apogee_refusal_alarms",
                "Kinds of requests or connections that keep being refused.",
                refusing);
        families.gauge(
                "apogee_process_failing_tasks",
                "Pools and tasks outside a store that keep failing.",
                process.lastingProblems().size());
        families.gauge(
                "apogee_restart_problems",
                "Settings and files that the next start could not use.",
                files.problems().size());
        families.gauge(
                "apogee_certificate_expiry_timestamp_seconds",
                "When a file of TLS certificates expires, in seconds since 1970.",
                files.expiryMillis().entrySet().stream()
                        .map(it -> new Sample(Map.of("file", it.getKey()), it.getValue() / 1000.0))
                        .toList());
    }
}
