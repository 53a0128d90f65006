package io.apogeemq.admin.explain;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Members that disagree. The queues of a topic are shared out among all members, whether they
 * subscribe or not, and the broker applies one filter to all.
 */
final class DifferentSubscriptions implements Check {
    private static final String NONE = "-";

    private record Member(String clientId, Map<String, String> filters) {
        static Member of(String clientId, List<SubscriptionData> subscriptions) {
            Map<String, String> filters = new HashMap<>();
            subscriptions.stream()
                    .filter(it -> !TopicName.isRetry(it.topic()))
                    .forEach(it -> filters.put(it.topic(), "'" + it.normalExpression() + "'"));
            return new Member(clientId, filters);
        }
    }

    @Override
    public void run(GroupFacts group, Findings findings) {
        List<Member> members = members(group, findings);
        SortedSet<String> topics = new TreeSet<>();
        members.forEach(it -> topics.addAll(it.filters.keySet()));
        for (String topic : topics) {
            SortedMap<String, SortedSet<String>> idsByFilter = new TreeMap<>();
            for (Member member : members) {
                idsByFilter
                        .computeIfAbsent(
                                member.filters.getOrDefault(topic, NONE), it -> new TreeSet<>())
                        .add(member.clientId);
            }
            Set<String> without = idsByFilter.remove(NONE);
            if (idsByFilter.size() > 1) {
                findings.add(filters(group, topic, List.copyOf(idsByFilter.entrySet())));
            }
            if (without != null && !group.isBroadcasting() && !group.pops(topic)) {
                findings.add(
                        finding(group.about().inTopic(topic))
                                .variant("topics")
                                .names("members", without));
            }
        }
        models(group, findings);
    }

    /** A member without any subscription has been given its queues by hand, or is still starting. */
    private static List<Member> members(GroupFacts group, Findings findings) {
        List<Member> members = new ArrayList<>();
        for (BrokerView broker : group.brokers()) {
            if (!broker.inspection().isUnsupported()) {
                broker.inspection().neededFor(Kind.DIFFERENT_SUBSCRIPTIONS, findings).stream()
                        .flatMap(it -> it.members().stream())
                        .forEach(it -> members.add(Member.of(it.clientId(), it.subscriptions())));
            }
        }
        if (members.isEmpty()) {
            for (Asked<ConsumerRunningInfo> report : group.reports().values()) {
                report.neededFor(Kind.DIFFERENT_SUBSCRIPTIONS, findings)
                        .ifPresent(
                                it ->
                                        members.add(
                                                Member.of(report.server(), it.subscriptionSet())));
            }
        }
        members.removeIf(it -> it.filters.isEmpty());
        return members;
    }

    private static Finding.Builder filters(
            GroupFacts group, String topic, List<Map.Entry<String, SortedSet<String>>> camps) {
        return finding(group.about().inTopic(topic))
                .text("filter", camps.get(0).getKey())
                .names("members", camps.get(0).getValue())
                .text("otherFilter", camps.get(1).getKey())
                .names("otherMembers", camps.get(1).getValue());
    }

    private static void models(GroupFacts group, Findings findings) {
        Map<Boolean, TreeSet<String>> broadcasting =
                group.brokers().stream()
                        .flatMap(it -> it.inspection().answer().stream())
                        .flatMap(it -> it.members().stream())
                        .collect(
                                Collectors.partitioningBy(
                                        GroupInspection.Member::isBroadcasting,
                                        Collectors.mapping(
                                                GroupInspection.Member::clientId,
                                                Collectors.toCollection(TreeSet::new))));
        if (!broadcasting.get(true).isEmpty() && !broadcasting.get(false).isEmpty()) {
            findings.add(
                    finding(group.about())
                            .variant("models")
                            .names("members", broadcasting.get(true))
                            .names("otherMembers", broadcasting.get(false)));
        }
    }

    private static Finding.Builder finding(About about) {
        return Finding.of(Kind.DIFFERENT_SUBSCRIPTIONS, Severity.CRITICAL, about);
    }
}
