package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.SetAsideMessages;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.inspect.SubscriptionCamps;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Members that disagree, or did. Unless their topics are disjoint, the queues of a topic are shared out among all
 * members, whether they subscribe or not.
 */
final class DifferentSubscriptions implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        SubscriptionCamps members = members(group, findings);
        for (String topic : members.topics()) {
            var subscribers = List.copyOf(members.byExpression(topic).entrySet());
            if (subscribers.size() > 1) {
                findings.add(filters(group, topic, subscribers));
            }
            if (!members.without(topic).isEmpty()
                    && !group.isBroadcasting()
                    && !group.pops(topic)) {
                findings.add(topics(group, topic, members));
            }
        }
        SetAsideMessages.report(
                group.brokers().stream()
                        .flatMap(it -> it.inspection().answer().stream())
                        .flatMap(it -> it.setAside().stream()),
                findings);
        if (members.hasBothModels()) {
            findings.add(
                    finding(group.about())
                            .variant("models")
                            .names("members", members.broadcasting())
                            .names("otherMembers", members.clustering()));
        }
    }

    private static SubscriptionCamps members(GroupFacts group, Findings findings) {
        var members = new SubscriptionCamps();
        for (BrokerView broker : group.brokers()) {
            if (!broker.inspection().isUnsupported()) {
                broker.inspection()
                        .neededFor(Kind.DIFFERENT_SUBSCRIPTIONS, findings)
                        .ifPresent(it -> it.members().forEach(members::add));
            }
        }
        if (members.camps().isEmpty()) {
            for (Asked<ConsumerRunningInfo> report : group.reports().values()) {
                report.neededFor(Kind.DIFFERENT_SUBSCRIPTIONS, findings)
                        .ifPresent(it -> members.add(report.server(), it.subscriptionSet()));
            }
        }
        return members;
    }

    private static Finding.Builder topics(
            GroupFacts group, String topic, SubscriptionCamps members) {
        About about = group.about().inTopic(topic);
        boolean isServed =
                members.isSplitByTopic()
                        && group.brokers().stream()
                                .noneMatch(it -> it.inspection().isUnsupported());
        Finding.Builder found =
                isServed
                        ? Finding.of(Kind.DIFFERENT_SUBSCRIPTIONS, Severity.WARNING, about)
                                .variant("split")
                        : finding(about).variant("topics");
        return found.names("members", members.without(topic));
    }

    private static Finding.Builder filters(
            GroupFacts group, String topic, List<Map.Entry<String, SortedSet<String>>> camps) {
        return finding(group.about().inTopic(topic))
                .text("filter", "'" + camps.get(0).getKey() + "'")
                .names("members", camps.get(0).getValue())
                .text("otherFilter", "'" + camps.get(1).getKey() + "'")
                .names("otherMembers", camps.get(1).getValue());
    }

    private static Finding.Builder finding(About about) {
        return Finding.of(Kind.DIFFERENT_SUBSCRIPTIONS, Severity.CRITICAL, about);
    }
}
