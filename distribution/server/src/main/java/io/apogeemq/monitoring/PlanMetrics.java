package io.apogeemq.monitoring;

import io.apogeemq.namesrv.metrics.Families;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * How far a cluster has come with adding or removing nodes. Threads: safe for any thread.
 *
 * @param progress empty unless this node takes the steps
 * @param labels of the operator
 */
public record PlanMetrics(Supplier<Optional<PlanProgress>> progress, Map<String, String> labels)
        implements MetricSource {
    @Override
    public void collect(Consumer<MetricSnapshot> out) {
        progress.get().ifPresent(it -> collect(it, out));
    }

    private void collect(PlanProgress step, Consumer<MetricSnapshot> out) {
        Families families = new Families(labels, Map.of(), out);
        families.gauge(
                "apogee_plan_waiting",
                "1 if the change of the nodes waits for a node, for room or for a master.",
                step.stage().isWait() ? 1 : 0);
        families.gauge(
                "apogee_plan_remaining_bytes",
                "What the change of the nodes has yet to copy.",
                step.bytesLeft());
        if (step.secondsLeft() != PlanProgress.UNKNOWN) {
            families.gauge(
                    "apogee_plan_remaining_seconds",
                    "How long those copies take at the rate so far.",
                    step.secondsLeft());
        }
    }
}
