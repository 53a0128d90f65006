package io.apogeemq.namesrv.route;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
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
    static final RouteSnapshot EMPTY =
            new RouteSnapshot(Map.of(), TopicIndex.EMPTY, AddressKind.USUAL);

    private final Map<String, Forms> groups; // by broker name; never modified
    private final TopicIndex topics;
    private final AddressKind addresses;

    /** A group with each kind of address. */
    private record Forms(EncodedGroup usual, EncodedGroup external) {
        static Forms of(BrokerGroup group) {
            EncodedGroup usual = EncodedGroup.of(group);
            return new Forms(
                    usual,
                    group.externalAddresses().isEmpty()
                            ? usual
                            : EncodedGroup.of(group.external()));
        }

        EncodedGroup with(AddressKind kind) {
            return kind == AddressKind.EXTERNAL ? external : usual;
        }
    }

    private RouteSnapshot(Map<String, Forms> groups, TopicIndex topics, AddressKind addresses) {
        this.groups = groups;
        this.topics = topics;
        this.addresses = addresses;
    }

    /** The same moment with these addresses, for an answer. */
    RouteSnapshot showing(AddressKind kind) {
        return kind == addresses ? this : new RouteSnapshot(groups, topics, kind);
    }

    /** A sorted copy, by broker name. */
    SortedMap<String, BrokerGroup> groups() {
        SortedMap<String, BrokerGroup> sorted = new TreeMap<>();
        groups.forEach((name, forms) -> sorted.put(name, forms.with(addresses).group()));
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
        return Optional.ofNullable(groups.get(brokerName))
                .map(forms -> forms.with(addresses).group());
    }

    BrokerGroup requireGroup(String brokerName) {
        return requireEncodedGroup(brokerName).group();
    }

    EncodedGroup requireEncodedGroup(String brokerName) {
        Forms group = groups.get(brokerName);
        if (group == null) {
            throw new IllegalStateException("broker '" + brokerName + "' has topics but no member");
        }
        return group.with(addresses);
    }

    /** Replaces a group, or removes it if it has no members. */
    RouteSnapshot with(BrokerGroup group, TopicIndex changedTopics) {
        String name = group.data().brokerName();
        boolean isSame = group(name).map(group::equals).orElse(group.isEmpty());
        if (isSame) {
            return with(changedTopics);
        }
        Map<String, Forms> changed = new HashMap<>(groups);
        if (group.isEmpty()) {
            changed.remove(name);
        } else {
            changed.put(name, Forms.of(group));
        }
        return new RouteSnapshot(changed, changedTopics, addresses);
    }

    RouteSnapshot with(TopicIndex changedTopics) {
        return changedTopics.equals(topics)
                ? this
                : new RouteSnapshot(groups, changedTopics, addresses);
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
        groups.forEach((name, forms) -> brokers.put(name, forms.with(addresses).group().data()));
        return new ClusterInfo(brokers, clusters());
    }

    /**
     * Opens a retry topic that is read-only on all its masters, whatever has closed it. Apache's orderly consumers give a
     * message up by a send to it, and would otherwise never get past that message.
     */
    TopicPlacement withWayForRetries(TopicPlacement topic) {
        if (!TopicName.isRetry(topic.topic())) {
            return topic;
        }
        TopicPlacement opened = topic;
        for (int i = 0; i < topic.brokerCount(); i++) {
            TopicOnBroker placed = topic.broker(i);
            if (requireGroup(placed.brokerName()).hasMaster()) {
                if (QueuePermission.isWritable(placed.queues().perm())) {
                    return topic;
                }
                opened = opened.with(placed.writableIfReadable());
            }
        }
        return opened;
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
                    view.withSlaveAsMaster(topic.topic(), group, placed, this)
                            .orElse(group.data()));
            filterServers.putAll(group.filterServers());
            placed.mapping().ifPresent(mapping -> mappings.put(placed.brokerName(), mapping));
        }
        return new TopicRouteData(view.orderConf(), queues, brokers, filterServers, mappings);
    }
}
