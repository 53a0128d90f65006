package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Locks of orderly consumers that keep the members from messages: the holder is gone, or idle. */
final class LockedQueues implements Check {
    private record Owner(String topic, String clientId) {}

    @Override
    public void run(GroupFacts group, Findings findings) {
        for (BrokerView broker : group.brokers()) {
            broker.inspectionOfBacklog(Kind.QUEUE_LOCKED, findings)
                    .filter(it -> !it.members().isEmpty())
                    .ifPresent(it -> check(group, broker, it, findings));
        }
    }

    private static void check(
            GroupFacts group, BrokerView broker, GroupInspection inspection, Findings findings) {
        Set<String> members =
                inspection.members().stream()
                        .map(GroupInspection.Member::clientId)
                        .collect(Collectors.toSet());
        Set<MessageQueue> idle =
                group.stalls().stream()
                        .filter(it -> it.cause() == StalledQueue.Cause.LOCKED)
                        .map(StalledQueue::queue)
                        .collect(Collectors.toSet());
        Map<Owner, List<GroupInspection.Lock>> byOwner = new LinkedHashMap<>();
        for (GroupInspection.Lock lock : inspection.locks()) {
            var queue = new MessageQueue(lock.topic(), broker.node().brokerName(), lock.queueId());
            if (behind(broker, lock) > 0
                    && (!members.contains(lock.clientId()) || idle.contains(queue))) {
                byOwner.computeIfAbsent(
                                new Owner(lock.topic(), lock.clientId()), it -> new ArrayList<>())
                        .add(lock);
            }
        }
        byOwner.forEach(
                (owner, locks) ->
                        findings.add(
                                Finding.of(
                                                Kind.QUEUE_LOCKED,
                                                Severity.WARNING,
                                                group.about(broker).inTopic(owner.topic))
                                        .variant(members.contains(owner.clientId) ? "idle" : "")
                                        .text("clientId", owner.clientId)
                                        .names(
                                                "queueIds",
                                                locks.stream()
                                                        .map(GroupInspection.Lock::queueId)
                                                        .toList())
                                        .count(
                                                "behind",
                                                locks.stream()
                                                        .mapToLong(it -> behind(broker, it))
                                                        .sum())
                                        .millis(
                                                "leftMillis",
                                                locks.stream()
                                                        .mapToLong(GroupInspection.Lock::leftMillis)
                                                        .max()
                                                        .orElse(0))));
    }

    private static long behind(BrokerView broker, GroupInspection.Lock lock) {
        return broker.lag(lock.topic(), lock.queueId()).map(it -> it.lag().behind()).orElse(0L);
    }
}
