package io.apogeemq.admin.cluster.contents;

import io.apogeemq.admin.cluster.RouteGap;
import io.apogeemq.admin.cluster.RouteGaps;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.GroupSummary.Letters;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.lag.TopicShare;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The consumer groups of one broker, ours or RocketMQ's, for the lists of the console and of mqadmin. Immutable. */
public record GroupSummaries(
        BrokerNode broker, List<GroupSummary> groups, boolean lacksDeadLetters) {
    public static GroupSummaries ask(AdminClient admin, BrokerNode broker) {
        String address = broker.address();
        return admin.backlog()
                .summaries(address)
                .map(groups -> new GroupSummaries(broker, groups, false))
                .orElseGet(() -> new GroupSummaries(broker, fromOffsets(admin, address), true));
    }

    /**
     * What the lists of one broker of each replica set lack.
     *
     * @param complete the addresses of those that have their gaps already
     */
    public static List<RouteGap> gaps(
            AdminClient admin,
            List<GroupSummaries> brokers,
            Set<String> complete,
            Consumer<String> onProblem) {
        List<GroupSummaries> open =
                brokers.stream().filter(it -> !complete.contains(it.broker.address())).toList();
        List<RouteGap> gaps = new ArrayList<>();
        if (!open.isEmpty()) {
            var finder =
                    new RouteGaps(
                            admin, brokers.stream().flatMap(it -> it.groups.stream()).toList());
            for (GroupSummaries one : open) {
                var found = finder.on(one.broker, one.groups, topic -> true);
                found.answer()
                        .ifPresentOrElse(
                                gaps::addAll,
                                () ->
                                        onProblem.accept(
                                                one.broker.brokerName() + ": " + found.problem()));
            }
        }
        return gaps;
    }

    /** The sums of one broker of each replica set, sorted by name. */
    public static List<GroupSummary> merge(
            AdminClient admin,
            List<GroupSummaries> brokers,
            List<RouteGap> gaps,
            Consumer<String> onProblem) {
        SortedMap<String, GroupSummary> all = new TreeMap<>();
        for (GroupSummaries broker : brokers) {
            broker.groups.forEach(row -> all.merge(row.group(), row, GroupSummary::plus));
        }
        gaps.forEach(it -> all.merge(it.lag().group(), it.summary(), GroupSummary::plus));
        if (brokers.stream().anyMatch(GroupSummaries::lacksDeadLetters)) {
            try {
                countDeadLetters(admin, all);
            } catch (MqException e) {
                onProblem.accept(e.getMessage());
            }
        }
        return List.copyOf(all.values());
    }

    /** The members of a broadcasting group keep their own offsets, so it has none. */
    public static long lag(GroupSummary group) {
        return group.isBroadcasting() ? 0 : group.lag().behind();
    }

    /** Those with a lag, the largest first. */
    public static Stream<GroupSummary> behind(List<GroupSummary> all) {
        return all.stream()
                .filter(it -> lag(it) > 0)
                .sorted(Comparator.comparingLong(GroupSummaries::lag).reversed());
    }

    public static GroupSummary withoutFigures(String group) {
        return fromOffsets(group, List.of());
    }

    /** RocketMQ's brokers tell the members only group by group, so they stay unknown. */
    private static List<GroupSummary> fromOffsets(AdminClient admin, String address) {
        Map<String, List<TopicLag>> lags =
                admin.backlog().onBroker(address).stream()
                        .collect(Collectors.groupingBy(TopicLag::group));
        return admin.cluster().contents(address).groups().keySet().stream()
                .filter(group -> !GroupName.isSystem(group))
                .map(group -> fromOffsets(group, lags.getOrDefault(group, List.of())))
                .toList();
    }

    private static GroupSummary fromOffsets(String group, List<TopicLag> lags) {
        return new GroupSummary(
                group,
                lags.stream().map(TopicLag::topic).filter(it -> !TopicName.isRetry(it)).toList(),
                Lag.sum(lags.stream().map(TopicLag::lag)),
                OptionalLong.empty(),
                0,
                false,
                false,
                Letters.NONE,
                List.of(),
                Optional.empty(),
                TopicShare.of(lags));
    }

    private static void countDeadLetters(AdminClient admin, Map<String, GroupSummary> all) {
        for (var count : admin.deadLetters().groups()) {
            GroupSummary row = all.getOrDefault(count.group(), withoutFigures(count.group()));
            all.put(
                    count.group(),
                    new GroupSummary(
                            row.group(),
                            row.topics(),
                            row.lag(),
                            row.members(),
                            row.consumeTps(),
                            row.isPaused(),
                            row.isBroadcasting(),
                            new Letters(
                                    count.messages(), count.oldestMillis(), count.newestMillis()),
                            row.symptoms(),
                            row.throughput(),
                            row.shares()));
        }
    }
}
