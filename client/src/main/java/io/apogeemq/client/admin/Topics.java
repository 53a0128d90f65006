package io.apogeemq.client.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.group.GroupList;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.namesrv.DeleteTopicInNamesrvRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.GetKvConfigResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.KvKeyHeader;
import io.apogeemq.remoting.protocol.namesrv.PutKvConfigRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Manages the topics of a cluster: settings, routes and offsets.
 *
 * <p>Updates apply to one broker, which registers the topic with the NameServers. To delete a
 * topic, delete it on its brokers first, then its routes on all NameServers.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class Topics {
    /** Namespace of the NameServers' key-value store that has the order configuration of each topic. */
    public static final String ORDER_NAMESPACE = "ORDER_TOPIC_CONFIG";

    private final AdminCalls calls;

    Topics(AdminCalls calls) {
        this.calls = calls;
    }

    /** The names of all topics, including system topics. */
    public SortedSet<String> names() {
        return new TreeSet<>(
                calls.askNameServers(
                                "the list of topics",
                                RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                                CommandHeader.EMPTY)
                        .as(TopicList.class)
                        .topicList());
    }

    /** The route of a topic; empty if no NameServer knows it. */
    public Optional<TopicRouteData> findRoute(String topic) {
        String what = "the route of topic '" + topic + "'";
        var header = new GetRouteInfoRequestHeader(topic, true, "", false);
        return AdminCalls.unless(
                        ResponseCode.TOPIC_NOT_EXIST,
                        () ->
                                calls.askNameServers(
                                        what, RequestCode.GET_ROUTEINFO_BY_TOPIC, header))
                .map(answer -> TopicRouteData.fromJson(answer.body()));
    }

    /**
     * The route of a topic.
     *
     * @throws NotFoundException if no NameServer knows it
     */
    public TopicRouteData route(String topic) {
        return findRoute(topic)
                .orElseThrow(
                        () ->
                                new NotFoundException(
                                        "topic '"
                                                + topic
                                                + "' does not exist: the NameServers '"
                                                + calls.nameServers()
                                                + "' know no broker that has it; create it with"
                                                + " 'mqadmin updateTopic'"));
    }

    /** Creates or updates a topic on one broker. */
    public void update(String brokerAddress, TopicConfig config) {
        StringJoiner attributes = new StringJoiner(",");
        new TreeMap<>(config.attributes())
                .forEach((name, value) -> attributes.add("+" + name + "=" + value));
        update(brokerAddress, config, attributes.toString());
    }

    /**
     * Creates or updates a topic on one broker.
     *
     * @param attributeChanges {@code +name=value,-name}; used instead of those in the config
     */
    public void update(String brokerAddress, TopicConfig config, String attributeChanges) {
        update(brokerAddress, config, attributeChanges, false);
    }

    /**
     * Creates or updates a topic on one broker.
     *
     * @param dropUnconsumed whether the change may hide or drop messages that a group has yet to consume
     */
    public void update(
            String brokerAddress,
            TopicConfig config,
            String attributeChanges,
            boolean dropUnconsumed) {
        calls.ask(
                "creation of topic '" + config.topicName() + "'",
                brokerAddress,
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        config.topicName(),
                        TopicName.AUTO_CREATE_TEMPLATE,
                        config.readQueueNums(),
                        config.writeQueueNums(),
                        config.perm(),
                        config.topicFilterType().name(),
                        config.topicSysFlag(),
                        config.order(),
                        attributeChanges,
                        dropUnconsumed));
    }

    /** Deletes the topic on one broker, with its queues and the offsets of its groups. */
    public void delete(String brokerAddress, String topic) {
        calls.ask(
                "deletion of topic '" + topic + "'",
                brokerAddress,
                RequestCode.DELETE_TOPIC_IN_BROKER,
                new TopicHeader(topic));
    }

    /**
     * Deletes the topic's routes on all NameServers.
     *
     * @param clusterName empty: in all clusters
     */
    public void deleteRoute(String clusterName, String topic) {
        calls.tellNameServers(
                "deletion of the route of topic '" + topic + "'",
                RequestCode.DELETE_TOPIC_IN_NAMESRV,
                new DeleteTopicInNamesrvRequestHeader(topic, clusterName));
    }

    /**
     * The offsets of all queues, and the rate of incoming messages.
     *
     * @throws NotFoundException if no NameServer knows the topic
     */
    public TopicStatsTable stats(String topic) {
        return stats(topic, route(topic).brokerDatas());
    }

    /** Like {@link #stats(String)}, for the brokers of one cluster. */
    public TopicStatsTable statsInCluster(String topic, String clusterName) {
        return stats(topic, brokers(topic, Optional.of(clusterName)));
    }

    /**
     * The brokers of a topic, optionally only those of one cluster.
     *
     * @throws NotFoundException if there are none
     */
    List<BrokerData> brokers(String topic, Optional<String> cluster) {
        List<BrokerData> brokers =
                route(topic).brokerDatas().stream()
                        .filter(
                                broker ->
                                        cluster.isEmpty() || broker.cluster().equals(cluster.get()))
                        .toList();
        if (brokers.isEmpty()) {
            throw new NotFoundException(
                    "topic '"
                            + topic
                            + "' is on no broker"
                            + cluster.map(name -> " of cluster '" + name + "'").orElse(""));
        }
        return brokers;
    }

    /**
     * Broker addresses of a topic, optionally only those of one cluster.
     *
     * @throws NotFoundException if there are none
     */
    public List<String> addresses(String topic, Optional<String> cluster) {
        return brokers(topic, cluster).stream().map(Topics::addressOf).toList();
    }

    private TopicStatsTable stats(String topic, List<BrokerData> brokers) {
        SortedMap<MessageQueue, TopicOffset> queues = new TreeMap<>();
        double putTps = 0;
        for (BrokerData broker : brokers) {
            TopicStatsTable part =
                    calls.ask(
                                    "the state of topic '" + topic + "'",
                                    addressOf(broker),
                                    RequestCode.GET_TOPIC_STATS_INFO,
                                    new TopicHeader(topic))
                            .as(TopicStatsTable.class);
            queues.putAll(part.offsetTable());
            putTps += part.topicPutTps();
        }
        return new TopicStatsTable(queues, putTps);
    }

    /** The groups that consume the topic or have an offset in it; empty for an unknown topic. */
    public SortedSet<String> groups(String topic) {
        return groups(topic, this::groupsOn);
    }

    /** Those of them that the user may see. */
    public SortedSet<String> visibleGroups(String topic) {
        return groups(topic, this::visibleGroupsOn);
    }

    private SortedSet<String> groups(
            String topic, BiFunction<String, String, SortedSet<String>> onBroker) {
        SortedSet<String> groups = new TreeSet<>();
        List<BrokerData> brokers =
                findRoute(topic).map(TopicRouteData::brokerDatas).orElse(List.of());
        brokers.forEach(broker -> groups.addAll(onBroker.apply(addressOf(broker), topic)));
        return groups;
    }

    /** Like {@link #groups}, on one broker. */
    public SortedSet<String> groupsOn(String brokerAddress, String topic) {
        return groupsOn(brokerAddress, topic, new TopicHeader(topic));
    }

    /** Those of them that the user may see. */
    public SortedSet<String> visibleGroupsOn(String brokerAddress, String topic) {
        return groupsOn(
                brokerAddress,
                topic,
                out -> {
                    new TopicHeader(topic).write(out);
                    OnlyVisible.HEADER.write(out);
                });
    }

    private SortedSet<String> groupsOn(String brokerAddress, String topic, CommandHeader header) {
        Answer answer =
                calls.ask(
                        "the request for the groups of topic '" + topic + "'",
                        brokerAddress,
                        RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
                        header);
        return new TreeSet<>(answer.as(GroupList.class).groupList());
    }

    /**
     * Fixes the number of queues for ordered messages on these brokers, on all NameServers. Other
     * brokers keep their entries.
     *
     * @return the whole order configuration, {@code broker:queues;broker:queues}
     */
    public String mergeOrder(String topic, Map<String, Integer> queuesByBroker) {
        Map<String, String> merged = new LinkedHashMap<>();
        for (String entry : orderOf(topic).split(";", -1)) {
            int colon = entry.lastIndexOf(':');
            if (colon > 0) {
                merged.put(entry.substring(0, colon), entry.substring(colon + 1));
            }
        }
        new TreeMap<>(queuesByBroker)
                .forEach((broker, queues) -> merged.put(broker, queues.toString()));
        StringJoiner text = new StringJoiner(";");
        merged.forEach((broker, queues) -> text.add(broker + ":" + queues));
        calls.tellNameServers(
                "the order configuration of topic '" + topic + "'",
                RequestCode.PUT_KV_CONFIG,
                new PutKvConfigRequestHeader(ORDER_NAMESPACE, topic, text.toString()));
        return text.toString();
    }

    /** The order configuration, {@code broker:queues;broker:queues}; empty if there is none. */
    public String orderOf(String topic) {
        String what = "the order configuration of topic '" + topic + "'";
        var header = new KvKeyHeader(ORDER_NAMESPACE, topic);
        return AdminCalls.unless(
                        ResponseCode.QUERY_NOT_FOUND,
                        () -> calls.askNameServers(what, RequestCode.GET_KV_CONFIG, header))
                .map(answer -> answer.fields().as(GetKvConfigResponseHeader.class).value())
                .orElse("");
    }

    /** The master, or else the slave with the lowest id. */
    static String addressOf(BrokerData broker) {
        if (broker.brokerAddrs().isEmpty()) {
            throw new NotFoundException(
                    "broker '" + broker.brokerName() + "' has no registered address");
        }
        return broker.brokerAddrs().get(broker.brokerAddrs().firstKey());
    }
}
