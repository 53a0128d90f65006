package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import java.util.List;
import java.util.Optional;

/** Messages that the group may read, and that no member asks for. */
final class QueuesNotPulled implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.isBroadcasting()) {
            return;
        }
        group.brokers().forEach(it -> it.inspectionOfBacklog(Kind.QUEUES_NOT_PULLED, findings));
        boolean isSettled =
                group.brokers().stream()
                        .anyMatch(it -> it.connectedMillis() >= group.settlingMillis());
        for (GroupFacts.Placement at : group.placements(Kind.QUEUES_NOT_PULLED, findings)) {
            Finding.Builder finding =
                    Finding.of(
                                    Kind.QUEUES_NOT_PULLED,
                                    Severity.CRITICAL,
                                    group.about(at.broker()).inTopic(at.topic()))
                            .command(
                                    "consumerProgress",
                                    "-g",
                                    group.name(),
                                    "-t",
                                    at.topic(),
                                    "-s",
                                    "true");
            List<StalledQueue> queues = notPulled(group, at);
            if (!queues.isEmpty()) {
                findings.add(
                        finding.variant(at.broker().isPopped(at.topic()) ? "popped" : "")
                                .names(
                                        "queueIds",
                                        queues.stream().map(it -> it.queue().queueId()).toList())
                                .count(
                                        "behind",
                                        queues.stream().mapToLong(StalledQueue::behind).sum())
                                .millis(
                                        "stalledMillis",
                                        queues.stream()
                                                .mapToLong(it -> it.stall().millis())
                                                .min()
                                                .orElse(0)));
            } else if (isSettled && isDeserted(group, at)) {
                findings.add(
                        finding.variant("broker").count("behind", at.broker().behind(at.topic())));
            }
        }
    }

    private static List<StalledQueue> notPulled(GroupFacts group, GroupFacts.Placement at) {
        return group.stalls().stream()
                .filter(
                        it ->
                                it.cause() == StalledQueue.Cause.NOT_PULLED
                                        && it.stall().millis() >= group.settlingMillis())
                .filter(
                        it ->
                                it.queue().topic().equals(at.topic())
                                        && it.queue().brokerName().equals(at.queues().brokerName()))
                .toList();
    }

    /** The members are connected to other brokers only, while messages for them wait here. */
    private static boolean isDeserted(GroupFacts group, GroupFacts.Placement at) {
        return at.broker().members().answer().filter(Optional::isEmpty).isPresent()
                && !group.refusing().contains(at.queues().brokerName())
                && group.subscriptions().containsKey(at.topic())
                && at.broker()
                        .lag(at.topic())
                        .filter(
                                it ->
                                        it.lag().oldestAgeMillis().orElse(0)
                                                >= group.settlingMillis())
                        .isPresent();
    }
}
