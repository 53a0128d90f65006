package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.List;

/** Backlogs that retention will delete before their groups get to them. */
final class ExpiringMessages implements Check {
    private static final long URGENT_MILLIS = Duration.ofHours(1).toMillis();

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (List<BrokerFacts> members : cluster.byName()) {
            BrokerFacts broker = members.get(0);
            broker.inspection()
                    .neededFor(Kind.MESSAGES_EXPIRING, findings)
                    .ifPresent(
                            it -> it.expiring().forEach(row -> findings.add(finding(broker, row))));
        }
    }

    private static Finding.Builder finding(BrokerFacts broker, TopicLag row) {
        long left = row.lag().retentionMillis().orElse(0);
        return Finding.of(
                        Kind.MESSAGES_EXPIRING,
                        left <= URGENT_MILLIS ? Severity.CRITICAL : Severity.WARNING,
                        new About(
                                row.group(),
                                row.topic(),
                                row.brokerName(),
                                broker.node().address()))
                .count("behind", row.lag().behind())
                .millis("oldestMillis", row.lag().oldestAgeMillis().orElse(0))
                .millis("leftMillis", left)
                .command("explainConsumer", "-g", row.group());
    }
}
