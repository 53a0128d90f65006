package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.List;

/** A backlog that nothing holds up, and that shrinks slowly or not at all. */
final class TooSlow implements Check {

    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.isBroadcasting()) {
            return;
        }
        group.brokers().forEach(it -> it.inspectionOfBacklog(Kind.TOO_SLOW, findings));
        for (String topic : group.routes().keySet()) {
            List<Lag> free =
                    group.placements(topic).stream()
                            .filter(at -> isFree(group, at))
                            .flatMap(at -> at.broker().lag(topic).stream())
                            .map(TopicLag::lag)
                            .filter(it -> it.oldestAgeMillis().orElse(0) >= group.patienceMillis())
                            .filter(it -> it.catchUpMillis().orElse(0) > group.patienceMillis())
                            .toList();
            if (!free.isEmpty()) {
                findings.add(finding(group, topic, Lag.sum(free.stream())));
            }
        }
    }

    /** The pace is that of the last minute, so it says nothing about members that have just come. */
    private static boolean isFree(GroupFacts group, GroupFacts.Placement at) {
        BrokerView broker = at.broker();
        long heldUp =
                group.stalls().stream()
                        .filter(
                                it ->
                                        it.queue().topic().equals(at.topic())
                                                && it.queue()
                                                        .brokerName()
                                                        .equals(at.queues().brokerName()))
                        .filter(it -> it.cause() != StalledQueue.Cause.WAITING)
                        .mapToLong(StalledQueue::behind)
                        .sum();
        return broker.connectedMillis() >= group.settlingMillis()
                && QueuePermission.isReadable(at.queues().perm())
                && !broker.forbids(at.topic())
                && !broker.isOverQuota()
                && 2 * heldUp < broker.behind(at.topic());
    }

    private static Finding.Builder finding(GroupFacts group, String topic, Lag lag) {
        long catchUp = lag.catchUpMillis().orElseThrow();
        Finding.Builder finding =
                Finding.of(
                                Kind.TOO_SLOW,
                                lag.isTooSlow(group.patienceMillis())
                                        ? Severity.WARNING
                                        : Severity.NOTE,
                                group.about().inTopic(topic))
                        .count("behind", lag.behind())
                        .millis("oldestMillis", lag.oldestAgeMillis().orElseThrow())
                        .count(
                                "members",
                                group.connected().map(it -> it.connectionSet().size()).orElse(0))
                        .count("queues", group.readableQueues(topic))
                        .command("consumerProgress", "-g", group.name(), "-t", topic);
        return catchUp == Lag.NEVER
                ? finding
                : finding.variant("gaining").millis("catchUpMillis", catchUp);
    }
}
