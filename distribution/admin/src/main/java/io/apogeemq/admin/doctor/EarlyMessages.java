package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;

/** Masters that have lately delivered a message before its {@code __STARTDELIVERTIME}. */
final class EarlyMessages implements Check {
    @Override
    public void run(ClusterFacts cluster, Findings findings) {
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
