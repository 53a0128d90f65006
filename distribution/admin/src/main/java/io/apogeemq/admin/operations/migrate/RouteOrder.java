package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the topics whose brokers a NameServer lists unsorted. Go's client hashes keys over the queues in that order, so they
 * change their queues under ours.
 */
public final class RouteOrder {
    private RouteOrder() {}

    public static void check(
            AdminClient admin, Fanout fanout, List<BrokerNode> brokers, Findings findings) {
        Set<String> sets = brokers.stream().map(BrokerNode::brokerName).collect(Collectors.toSet());
        if (sets.size() < 2) {
            return;
        }
        Asked.of(
                        admin.connections().nameServers().addresses(),
                        () -> unsorted(admin, fanout, sets, new SystemTopics(brokers)))
                .neededFor(Kind.MIGRATION_STEP, findings)
                .filter(topics -> !topics.isEmpty())
                .map(
                        topics ->
                                new Advice(
                                        Kind.MIGRATION_STEP,
                                        Severity.WARNING,
                                        "route-order",
                                        topics,
                                        Map.of()))
                .ifPresent(
                        it -> findings.add(it.finding().names("brokerNames", new TreeSet<>(sets))));
    }

    private static List<String> unsorted(
            AdminClient admin, Fanout fanout, Set<String> sets, SystemTopics system) {
        List<String> topics =
                admin.topics().names().stream()
                        .filter(
                                it ->
                                        !system.contains(it)
                                                && GroupName.ofRetryOrDeadLetterTopic(it).isEmpty())
                        .toList();
        List<Boolean> verdicts =
                fanout.each(
                        topics,
                        it ->
                                admin.topics()
                                        .findRoute(it)
                                        .filter(route -> isUnsorted(route, sets))
                                        .isPresent());
        return IntStream.range(0, topics.size())
                .filter(verdicts::get)
                .mapToObj(topics::get)
                .toList();
    }

    private static boolean isUnsorted(TopicRouteData route, Set<String> sets) {
        List<String> listed =
                route.queueDatas().stream()
                        .filter(it -> QueuePermission.isWritable(it.perm()))
                        .map(QueueData::brokerName)
                        .toList();
        return !Collections.disjoint(listed, sets)
                && !listed.equals(listed.stream().sorted().toList());
    }
}
