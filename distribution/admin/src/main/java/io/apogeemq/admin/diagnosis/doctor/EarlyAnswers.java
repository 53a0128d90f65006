package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import java.util.List;

/** Replica sets with a broker of ours that answers before a disk has the message. On Apache's, that is the default. */
final class EarlyAnswers implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (List<BrokerFacts> members : cluster.byName()) {
            members.stream()
                    .filter(it -> it.isOurs() && (it.isElected() || it.node().isMaster()))
                    .filter(
                            it ->
                                    it.setting(BrokerConfigKeys.FLUSH_DISK_TYPE)
                                            .equals("ASYNC_FLUSH"))
                    .findFirst()
                    .ifPresent(
                            it ->
                                    findings.add(
                                            Finding.of(
                                                    Kind.ASYNC_FLUSH, Severity.NOTE, it.about())));
        }
    }
}
