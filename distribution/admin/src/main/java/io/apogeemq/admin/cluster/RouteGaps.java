package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Compares the brokers' lists of groups, and counts what a group has yet to consume on a broker that does not list it for
 * that topic. Lists that agree cost no request.
 *
 * <p>Threads: confined to one.
 */
public final class RouteGaps {
    /** Up to so many, single questions are cheaper than a broker's whole lists. */
    private static final int FEW = 20;

    private record Reading(String group, String topic) {}

    private final AdminClient admin;
    private final GroupRoutes routes;
    private final Set<Reading> readings = new LinkedHashSet<>();
    private final Set<String> connected = new HashSet<>();
    private final Set<String> broadcasting = new HashSet<>();

    /** @param listed the rows of one broker of each replica set */
    public RouteGaps(AdminClient admin, List<GroupSummary> listed) {
        this.admin = admin;
        this.routes = new GroupRoutes(admin, List.of());
        listed.stream().filter(RouteGaps::hasMembers).forEach(it -> connected.add(it.group()));
        listed.stream()
                .filter(GroupSummary::isBroadcasting)
                .forEach(it -> broadcasting.add(it.group()));
        for (GroupSummary row : listed) {
            // A broker without the members may have offsets of a topic that they have given up.
            if (hasMembers(row) || !connected.contains(row.group())) {
                row.topics().stream()
                        .filter(GroupRoutes::isSpread)
                        .forEach(it -> readings.add(new Reading(row.group(), it)));
            }
        }
    }

    /**
     * What one broker's list lacks.
     *
     * @param mayHave false for the topics that it is known to lack
     */
    public Asked<List<RouteGap>> on(
            BrokerNode broker, Collection<GroupSummary> listed, Predicate<String> mayHave) {
        Map<String, GroupSummary> own = new HashMap<>();
        listed.forEach(it -> own.put(it.group(), it));
        List<Reading> open =
                readings.stream()
                        .filter(
                                it ->
                                        !covers(own.get(it.group), it.topic)
                                                && mayHave.test(it.topic))
                        .toList();
        Supplier<List<TopicLag>> singly = () -> singly(broker, open);
        Supplier<List<TopicLag>> byLists = () -> byLists(broker, open, own.keySet());
        boolean areFew = open.size() <= FEW;
        Asked<List<TopicLag>> lags = Asked.of(broker.address(), areFew ? singly : byLists);
        if (lags.isDenied()) { // the two ways need different rights
            lags = Asked.of(broker.address(), areFew ? byLists : singly);
        }
        return lags.map(it -> gaps(broker, it, own.keySet()));
    }

    private static boolean covers(GroupSummary rowOrNull, String topic) {
        return rowOrNull != null && (hasMembers(rowOrNull) || rowOrNull.topics().contains(topic));
    }

    private static boolean hasMembers(GroupSummary row) {
        return row.members().orElse(0) > 0;
    }

    private List<TopicLag> singly(BrokerNode broker, List<Reading> open) {
        return open.stream()
                .filter(it -> routes.isReadable(it.topic, broker))
                .flatMap(
                        it ->
                                admin
                                        .backlog()
                                        .onBroker(broker.address(), it.group, it.topic)
                                        .stream())
                .toList();
    }

    private List<TopicLag> byLists(BrokerNode broker, List<Reading> open, Set<String> groups) {
        Map<String, Long> stored = new HashMap<>();
        admin.cluster().contents(broker.address()).topicSummaries().stream()
                .filter(it -> QueuePermission.isReadable(it.perm()))
                .forEach(it -> stored.put(it.topic(), it.messages()));
        List<Reading> there = open.stream().filter(it -> stored.containsKey(it.topic)).toList();
        if (stored.containsValue(TopicSummary.UNKNOWN)) {
            return singly(broker, there);
        }
        // A broker can have offsets of a group that it lacks.
        Map<Reading, TopicLag> byOffsets = new HashMap<>();
        if (there.stream().anyMatch(it -> !groups.contains(it.group) && stored.get(it.topic) > 0)) {
            admin.backlog()
                    .sumsOnBroker(broker.address())
                    .forEach(it -> byOffsets.put(new Reading(it.group(), it.topic()), it));
        }
        return there.stream()
                .map(
                        it ->
                                byOffsets.getOrDefault(
                                        it,
                                        unread(it.group, it.topic, broker, stored.get(it.topic))))
                .toList();
    }

    private static TopicLag unread(String group, String topic, BrokerNode broker, long messages) {
        OptionalLong unknown = OptionalLong.empty();
        Lag lag =
                messages == 0
                        ? Lag.NONE
                        : new Lag(messages, 0, 0, 0, OptionalLong.of(0), unknown, unknown, unknown);
        return new TopicLag(
                group,
                topic,
                broker.brokerName(),
                lag,
                List.of(),
                false,
                false,
                false,
                false,
                Optional.of(Throughput.NONE));
    }

    private List<RouteGap> gaps(BrokerNode broker, List<TopicLag> lags, Set<String> groups) {
        Predicate<String> refuses =
                lags.stream().allMatch(it -> groups.contains(it.group()))
                        ? any -> false
                        : MissingGroup.refusedAt(admin, broker.address(), connected::contains);
        List<RouteGap> gaps = new ArrayList<>();
        for (TopicLag lag : lags) {
            String group = lag.group();
            boolean isRefused = !groups.contains(group) && refuses.test(group);
            if (!broadcasting.contains(group)) {
                gaps.add(new RouteGap(broker, lag, isRefused));
            } else if (isRefused) {
                gaps.add(new RouteGap(broker, unread(group, lag.topic(), broker, 0), true));
            }
        }
        return gaps;
    }
}
