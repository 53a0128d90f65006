package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.BrokerNode;

/** Brokers of the group's topics that do not answer. */
final class UnreachableBrokers implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        for (BrokerView broker : group.brokers()) {
            if (broker.members().isSilent()) {
                BrokerNode node = broker.node();
                findings.add(
                        Finding.of(
                                        Kind.BROKER_UNREACHABLE,
                                        Severity.CRITICAL,
                                        About.broker(node.brokerName(), node.address()))
                                .text("problem", broker.members().problem()));
            }
        }
    }
}
