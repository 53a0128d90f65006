package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.lag.Failures;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.List;

/** Members that fail on nearly every message. Their offsets move, so the group shows no lag. */
final class FailingListener implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.isBroadcasting() || group.connected().isEmpty()) {
            return;
        }
        group.brokers().forEach(it -> it.inspectionOfBacklog(Kind.LISTENER_FAILS, findings));
        List<Failures> failing =
                group.brokers().stream()
                        .filter(it -> it.lags().stream().anyMatch(TopicLag::hasUnfinished))
                        .flatMap(it -> it.inspection().answer().stream())
                        .map(GroupInspection::failures)
                        .filter(Failures::areNearlyAll)
                        .toList();
        if (!failing.isEmpty()) {
            long waiting =
                    group.brokers().stream()
                            .flatMap(it -> it.lags().stream())
                            .mapToLong(it -> it.lag().waitingRetries().orElse(0))
                            .sum();
            findings.add(
                    Finding.of(Kind.LISTENER_FAILS, Severity.CRITICAL, group.about())
                            .count("failed", failing.stream().mapToLong(Failures::failed).sum())
                            .count(
                                    "delivered",
                                    failing.stream().mapToLong(Failures::delivered).sum())
                            .count("waitingRetries", waiting));
        }
    }
}
