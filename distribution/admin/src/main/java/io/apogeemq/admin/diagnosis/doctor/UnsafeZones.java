package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import java.util.Optional;

/** A cluster in several zones that the loss of one would stop. */
final class UnsafeZones implements Check {

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        cluster.layout().flatMap(UnsafeZones::finding).ifPresent(findings::add);
    }

    private static Optional<Finding.Builder> finding(NodeLayout layout) {
        ZoneSafety safety = layout.zoneSafety();
        Finding.Builder finding =
                Finding.of(Kind.ZONES_UNSAFE, Severity.WARNING, About.CLUSTER)
                        .names("sets", safety.sets())
                        .names("controllers", safety.controllers());
        return switch (safety.verdict()) {
            case NO_ZONES, ONE_ZONE, UNKNOWN, SAFE -> Optional.empty();
            case INCOMPLETE ->
                    Optional.of(
                            finding.variant("incomplete")
                                    .names("withoutZone", safety.withoutZone()));
            case TWO_ZONES -> Optional.of(finding.variant("two"));
            case UNSAFE ->
                    Optional.of(
                            layout.plan().isDone()
                                    ? finding.command("spreadZones")
                                    : finding.variant("changing"));
        };
    }
}
