package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;

/** Servers that run on settings, keys or rules which their files no longer have. */
final class FailingRestarts implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (var server : cluster.vitals().ofProcesses().entrySet()) {
            for (String problem : server.getValue().nextStart().problems()) {
                findings.add(
                        Finding.of(
                                        Kind.RESTART_WOULD_FAIL,
                                        Severity.WARNING,
                                        cluster.vitals().processOf(server.getValue()))
                                .text("problem", problem));
            }
        }
    }
}
