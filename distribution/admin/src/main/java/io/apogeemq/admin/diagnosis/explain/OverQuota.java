package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.ArrayList;
import java.util.List;

/** Brokers that hold messages back because the group has used up its quota. */
final class OverQuota implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        for (BrokerView broker : group.brokers()) {
            broker.rules().neededFor(Kind.OVER_QUOTA, findings);
            if (!broker.isOverQuota()) {
                continue;
            }
            Quota quota = broker.quota();
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    "updateQuota",
                                    "-b",
                                    broker.node().address(),
                                    "-g",
                                    group.name()));
            String variant = "";
            if (quota.messagesPerSecond() != Quota.UNLIMITED) {
                command.addAll(
                        List.of(
                                "--messages",
                                doubled(quota.messagesPerSecond(), Quota.MAX_MESSAGES_PER_SECOND)));
                variant = "messages";
            }
            if (quota.bytesPerSecond() != Quota.UNLIMITED) {
                command.addAll(
                        List.of(
                                "--bytes",
                                doubled(quota.bytesPerSecond(), Quota.MAX_BYTES_PER_SECOND)));
                variant = variant.isEmpty() ? "bytes" : "";
            }
            findings.add(
                    Finding.of(Kind.OVER_QUOTA, Severity.WARNING, group.about(broker))
                            .variant(variant)
                            .count("messagesPerSecond", quota.messagesPerSecond())
                            .bytes("bytesPerSecond", quota.bytesPerSecond())
                            .count(
                                    "ready",
                                    Lag.sum(broker.lags().stream().map(TopicLag::lag)).ready())
                            .command(command.toArray(String[]::new)));
        }
    }

    private static String doubled(long perSecond, long most) {
        return Long.toString(Math.min(most, 2 * perSecond));
    }
}
