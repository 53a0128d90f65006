package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import java.util.List;

/** Brokers with a saved setting that takes effect only at their next start. */
final class AwaitedRestarts implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts broker : cluster.brokers()) {
            List<String> keys = broker.awaitingRestart();
            if (!keys.isEmpty()) {
                findings.add(
                        Finding.of(Kind.RESTART_NEEDED, Severity.WARNING, broker.about())
                                .names("keys", keys));
            }
        }
    }
}
