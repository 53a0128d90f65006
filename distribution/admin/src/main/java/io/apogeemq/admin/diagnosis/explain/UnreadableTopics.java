package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import java.util.Optional;

/** Topics that do not exist, or that a permission closes. A move closes its topic for a while. */
final class UnreadableTopics implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        for (String topic : group.subscriptions().keySet()) {
            if (group.routes()
                    .get(topic)
                    .neededFor(Kind.UNKNOWN_TOPIC, findings)
                    .filter(Optional::isEmpty)
                    .isPresent()) {
                findings.add(
                        Finding.of(Kind.UNKNOWN_TOPIC, Severity.WARNING, group.about())
                                .text("name", topic)
                                .command("topicList"));
            }
        }
        for (GroupFacts.Placement at : group.placements(Kind.TOPIC_NOT_READABLE, findings)) {
            if (!QueuePermission.isReadable(at.queues().perm())) {
                closed(group, at).ifPresent(findings::add);
            }
        }
    }

    private static Optional<Finding.Builder> closed(GroupFacts group, GroupFacts.Placement at) {
        BrokerView broker = at.broker();
        About about = group.about(broker).inTopic(at.topic());
        long behind = broker.behind(at.topic());
        boolean isClosedEverywhere = group.readableQueues(at.topic()) == 0;
        Optional<Finding.Builder> planned =
                group.planned(
                        at,
                        Kind.TOPIC_NOT_READABLE,
                        isClosedEverywhere ? Severity.WARNING : Severity.NOTE);
        if (planned.isPresent()) {
            return planned;
        }
        boolean isWanted = isClosedEverywhere && !TopicName.isRetry(at.topic());
        if (behind == 0 && !isWanted && !QueuePermission.isWritable(at.queues().perm())) {
            return Optional.empty(); // retired
        }
        Finding.Builder finding =
                Finding.of(
                                Kind.TOPIC_NOT_READABLE,
                                behind > 0 ? Severity.CRITICAL : Severity.WARNING,
                                about)
                        .count("behind", behind);
        if (broker.isReadable()) {
            return Optional.of(
                    finding.command(at.update(at.queues().readQueueNums(), QueuePermission.READ)));
        }
        int perm =
                broker.inspection().answer().orElseThrow().brokerPermission()
                        | QueuePermission.READ;
        return Optional.of(
                finding.variant("broker")
                        .command(
                                "updateBrokerConfig",
                                "-b",
                                about.address(),
                                "-k",
                                "brokerPermission",
                                "-v",
                                Integer.toString(perm)));
    }
}
