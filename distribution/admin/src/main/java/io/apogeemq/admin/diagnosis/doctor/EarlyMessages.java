package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;

/** Masters that have lately delivered a message before its {@code __STARTDELIVERTIME}. */
final class EarlyMessages implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts master : cluster.masters()) {
            String topic = master.row().text(StatusKeys.EARLY_TOPIC);
            if (!topic.isEmpty()) {
                findings.add(
                        Finding.of(Kind.EARLY_MESSAGES, Severity.WARNING, master.about())
                                .text("earlyTopic", topic)
                                .text("reason", master.row().text(StatusKeys.EARLY_REASON)));
            }
        }
    }
}
