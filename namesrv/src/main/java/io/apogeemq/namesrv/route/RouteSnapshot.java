package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicQueueMapping;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The registry at one moment. Every broker name with topics has a group with at least one member.
 *
 * <p>Threads: immutable.
 */
final class RouteSnapshot {
    static final RouteSnapshot EMPTY = new RouteSnapshot(Map.of(), TopicIndex.EMPTY);

    private final Map<String, EncodedGroup> groups; // by broker name; never modified
    private final TopicIndex topics;

    private RouteSnapshot(Map<String, EncodedGroup> groups, TopicIndex topics) {
        this.groups = groups;
        this.topics = topics;
    }

    /** A sorted copy, by broker name. */
    SortedMap<String, BrokerGroup> groups() {
        SortedMap<String, BrokerGroup> sorted = new TreeMap<>();
        groups.forEach((name, encoded) -> sorted.put(name, encoded.group()));
        return sorted;
    }

    int groupCount() {
        return groups.size();
    }

    TopicIndex topics() {
        return topics;
    }

    boolean hasBrokers() {
        return !groups.isEmpty();
    }

    Optional<BrokerGroup> group(String brokerName) {
        return Optional.ofNullable(groups.get(brokerName)).map(EncodedGroup::group);
    }

    BrokerGroup requireGroup(String brokerName) {
        return requireEncodedGroup(brokerName).group();
    }

    EncodedGroup requireEncodedGroup(String brokerName) {
        EncodedGroup group = groups.get(brokerName);
        if (group == null) {
            throw new IllegalStateException("broker '" + brokerName + "' has topics but no member");
        }
        return group;
    }

    /** Replaces a group, or removes it if it has no members. */
    RouteSnapshot with(BrokerGroup group, TopicIndex changedTopics) {
        String name = group.data().brokerName();
        boolean isSame = group(name).map(group::equals).orElse(group.isEmpty());
        if (isSame) {
            return with(changedTopics);
        }
        Map<String, EncodedGroup> changed = new HashMap<>(groups);
        if (group.isEmpty()) {
            changed.remove(name);
        } else {
            changed.put(name, EncodedGroup.of(group));
        }
        return new RouteSnapshot(changed, changedTopics);
    }

    RouteSnapshot with(TopicIndex changedTopics) {
        return changedTopics.equals(topics) ? this : new RouteSnapshot(groups, changedTopics);
    }

    /** The sorted names of all matching topics. */
    SortedSet<String> topicNames(Predicate<TopicPlacement> wanted) {
        SortedSet<String> names = new TreeSet<>();
        topics.forEach(
                topic -> {
                    if (wanted.test(topic)) {
                        names.add(topic.topic());
                    }
                });
        return names;
    }

    /** Broker names by cluster. */
    SortedMap<String, List<String>> clusters() {
        SortedMap<String, List<String>> clusters = new TreeMap<>();
        groups().forEach(
                        (name, group) ->
                                clusters.computeIfAbsent(group.cluster(), c -> new ArrayList<>())
                                        .add(name));
        return clusters;
    }

    ClusterInfo clusterInfo() {
        Map<String, BrokerData> brokers = new HashMap<>();
        groups.forEach((name, encoded) -> brokers.put(name, encoded.group().data()));
        return new ClusterInfo(brokers, clusters());
    }

    TopicRouteData route(TopicPlacement topic, RouteView view) {
        List<QueueData> queues = new ArrayList<>();
        List<BrokerData> brokers = new ArrayList<>();
        Map<String, List<String>> filterServers = new HashMap<>();
        Map<String, TopicQueueMapping> mappings = new HashMap<>();
        for (int i = 0; i < topic.brokerCount(); i++) {
            TopicOnBroker placed = topic.broker(i);
            BrokerGroup group = requireGroup(placed.brokerName());
            queues.add(placed.queues());
            brokers.add(
                    view.showsActingMaster(topic.topic(), group, placed)
                            ? group.withActingMaster()
                            : group.data());
            filterServers.putAll(group.filterServers());
            placed.mapping().ifPresent(mapping -> mappings.put(placed.brokerName(), mapping));
        }
        return new TopicRouteData(view.orderConf(), queues, brokers, filterServers, mappings);
    }
}
