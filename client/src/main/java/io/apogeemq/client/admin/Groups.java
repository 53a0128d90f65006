package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.BrokerConsumeStats;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetBrokerConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetProducerConnectionListRequestHeader;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.ProducerConnection;
import io.apogeemq.remoting.protocol.group.QueryAssignmentRequestBody;
import io.apogeemq.remoting.protocol.group.QueryAssignmentResponseBody;
import io.apogeemq.remoting.protocol.group.QueryAssignmentResponseBody.Assignment;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.RequestModes;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Manages the consumer groups of a cluster: settings, members and offsets.
 *
 * <p>The retry topic determines the brokers of a group, as in all tools of this protocol. Without
 * one, all masters are asked.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class Groups {
    private final AdminCalls calls;
    private final Cluster cluster;
    private final Topics topics;

    Groups(AdminCalls calls, Cluster cluster, Topics topics) {
        this.calls = calls;
        this.cluster = cluster;
        this.topics = topics;
    }

    /** The names of all groups with a retry topic. */
    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>();
        Set<String> all = new HashSet<>(topics.names());
        for (String topic : all) {
            if (TopicName.isRetry(topic)) {
                names.addAll(owners(topic, all::contains));
            }
        }
        return names;
    }

    /**
     * The groups whose retries a topic holds. {@code %RETRY%a_b} may be that of the group {@code a_b}, that of the group
     * {@code a} for popping the topic {@code b}, or both, so its brokers are asked. If they don't tell, the name decides.
     *
     * @throws IllegalArgumentException if it is no retry topic
     */
    public SortedSet<String> ownersOf(String retryTopic) {
        if (!TopicName.isRetry(retryTopic)) {
            throw new IllegalArgumentException("'" + retryTopic + "' is no retry topic");
        }
        return owners(retryTopic, topic -> true);
    }

    private SortedSet<String> owners(String retryTopic, Predicate<String> mayExist) {
        String named = GroupName.ofRetryOrDeadLetterTopic(retryTopic).orElseThrow();
        boolean isAmbiguous =
                retryTopic.equals(GroupName.retryTopic(named))
                        && IntStream.range(0, named.length())
                                .anyMatch(
                                        at ->
                                                named.charAt(at) == '_'
                                                        && mayExist.test(named.substring(at + 1)));
        SortedSet<String> owners = new TreeSet<>();
        if (isAmbiguous) {
            readers(retryTopic).stream()
                    .filter(
                            group ->
                                    group.equals(named)
                                            || TopicMark.isPopRetryTopic(group, retryTopic))
                    .forEach(owners::add);
        }
        return owners.isEmpty() ? new TreeSet<>(Set.of(named)) : owners;
    }

    private Set<String> readers(String topic) {
        try {
            return topics.groups(topic);
        } catch (
                MqException
                        e) { // a broker that is down, or that denies it, must not fail a whole list
            return Set.of();
        }
    }

    /** Creates or updates a group on one broker. */
    public void update(String brokerAddress, SubscriptionGroupConfig config) {
        calls.ask(
                "creation of group '" + config.groupName() + "'",
                brokerAddress,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                SubscriptionGroupConfigJson.toJson(config));
    }

    /**
     * Deletes a group on one broker, but not its retry and dead-letter topics; see {@link
     * Topics#delete}.
     *
     * @param withOffsets whether to delete its offsets, too
     */
    public void delete(String brokerAddress, String group, boolean withOffsets) {
        calls.ask(
                "deletion of group '" + group + "'",
                brokerAddress,
                RequestCode.DELETE_SUBSCRIPTIONGROUP,
                out -> {
                    new DeleteSubscriptionGroupRequestHeader(group, withOffsets).write(out);
                    if (withOffsets) {
                        out.put(DeleteSubscriptionGroupRequestHeader.REMOVE_OFFSET, "true");
                    }
                });
    }

    /**
     * Sets on one broker whether a group pulls or pops a topic. Apache's consumers follow it while they
     * run, if they leave their rebalancing to the broker.
     */
    public void setConsumeMode(String brokerAddress, RequestMode mode) {
        calls.ask(
                "the consume mode of group '" + mode.consumerGroup() + "'",
                brokerAddress,
                RequestCode.SET_MESSAGE_REQUEST_MODE,
                mode.toJson());
    }

    /** All queues of a topic that one broker would hand out, each with the group's mode. RocketMQ 4 hands out none. */
    public List<Assignment> assignableQueues(String brokerAddress, String group, String topic) {
        var all =
                new QueryAssignmentRequestBody(
                        topic, group, "mqadmin", "AVG", MessageModel.BROADCASTING);
        return AdminCalls.unless(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        () ->
                                calls.ask(
                                        "the request for the queues of group '" + group + "'",
                                        brokerAddress,
                                        RequestCode.QUERY_ASSIGNMENT,
                                        all.toJson()))
                .flatMap(it -> it.as(QueryAssignmentResponseBody.class).messageQueueAssignments())
                .orElse(List.of());
    }

    /** The modes that were set on one broker. RocketMQ 4 has none. */
    public List<RequestMode> consumeModes(String brokerAddress) {
        return AdminCalls.unless(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        () ->
                                calls.ask(
                                        "the request for the consume modes",
                                        brokerAddress,
                                        RequestCode.GET_ALL_MESSAGE_REQUEST_MODE))
                .map(answer -> answer.as(RequestModes.class).all())
                .orElse(List.of());
    }

    /** The brokers of a group. */
    public List<String> brokerAddresses(String group) {
        Optional<TopicRouteData> retryTopic = topics.findRoute(GroupName.retryTopic(group));
        if (retryTopic.isPresent()) {
            return retryTopic.get().brokerDatas().stream()
                    .filter(broker -> !broker.brokerAddrs().isEmpty())
                    .map(Topics::addressOf)
                    .toList();
        }
        return onePerName(cluster.brokers());
    }

    /** The master of each broker name; without one its first slave, or its queues would be missed. */
    static List<String> onePerName(List<BrokerNode> sortedByNameAndId) {
        Map<String, String> addresses = new LinkedHashMap<>();
        sortedByNameAndId.forEach(it -> addresses.putIfAbsent(it.brokerName(), it.address()));
        return List.copyOf(addresses.values());
    }

    /** The members of a group from the first broker that has any; empty if none is online. */
    public Optional<ConsumerConnection> members(String group) {
        for (String address : brokerAddresses(group)) {
            Optional<ConsumerConnection> members = members(address, group);
            if (members.isPresent()) {
                return members;
            }
        }
        return Optional.empty();
    }

    /** The members of a group connected to one broker; empty if none. */
    public Optional<ConsumerConnection> members(String brokerAddress, String group) {
        String what = "the request for the members of group '" + group + "'";
        var header = new ConsumerGroupHeader(group);
        return AdminCalls.unless(
                        ResponseCode.CONSUMER_NOT_ONLINE,
                        () ->
                                calls.ask(
                                        what,
                                        brokerAddress,
                                        RequestCode.GET_CONSUMER_CONNECTION_LIST,
                                        header))
                .map(answer -> answer.as(ConsumerConnection.class));
    }

    /** The offsets of a group in the queues of one topic. */
    public ConsumeStats progress(String group, String topic) {
        return progress(
                group,
                topic,
                topics.route(topic).brokerDatas().stream().map(Topics::addressOf).toList());
    }

    /** The offsets of a group on the brokers of one cluster. */
    public ConsumeStats progressInCluster(String group, String clusterName) {
        return progress(group, "", onePerName(cluster.brokers(clusterName)));
    }

    private ConsumeStats progress(String group, String topic, List<String> addresses) {
        SortedMap<MessageQueue, QueueProgress> queues = new TreeMap<>();
        double tps = 0;
        for (String address : addresses) {
            ConsumeStats part = progressOn(address, group, topic);
            queues.putAll(part.offsetTable());
            tps += part.consumeTps();
        }
        return new ConsumeStats(queues, tps);
    }

    /** A broker that the group never used returns no queues. */
    ConsumeStats progressOn(String address, String group, String topic) {
        try {
            return calls.ask(
                            "the progress of group '" + group + "'",
                            address,
                            RequestCode.GET_CONSUME_STATS,
                            new GetConsumeStatsRequestHeader(group, topic, ""))
                    .as(ConsumeStats.class);
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.CONSUMER_NOT_ONLINE
                    || e.code() == ResponseCode.TOPIC_NOT_EXIST
                    || e.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) {
                return new ConsumeStats(new TreeMap<>(), 0);
            }
            throw e;
        }
    }

    /** The offsets of all groups on one broker. */
    public BrokerConsumeStats progressOnBroker(String brokerAddress, boolean onlyOrderedTopics) {
        return calls.ask(
                        "the progress of all groups",
                        brokerAddress,
                        RequestCode.GET_BROKER_CONSUME_STATS,
                        new GetBrokerConsumeStatsRequestHeader(onlyOrderedTopics))
                .as(BrokerConsumeStats::fromJson);
    }

    /**
     * Resets the offsets of a group on one broker; connected members continue from there.
     *
     * @return the new offset of each queue
     */
    public SortedMap<MessageQueue, Long> resetOffsets(
            String brokerAddress, ResetOffsetRequestHeader target) {
        return calls.ask(
                        "the reset of group '" + target.group() + "'",
                        brokerAddress,
                        RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                        target)
                .as(ResetOffsetBody::fromJson)
                .offsetTable();
    }

    /** The settings of a group on one broker; empty if it doesn't exist. */
    public Optional<SubscriptionGroupConfig> config(String brokerAddress, String group) {
        return calls.find(
                        "the request for the settings of group '" + group + "'",
                        brokerAddress,
                        RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                        new GroupHeader(group))
                .map(answer -> SubscriptionGroupConfigJson.fromJson(answer.body()));
    }

    /** The members of a producer group connected to the brokers of a topic. */
    public ProducerConnection producers(String group, String topic) {
        Set<ClientConnection> members = new LinkedHashSet<>();
        for (String address : topics.addresses(topic, Optional.empty())) {
            calls.find(
                            "the request for the members of producer group '" + group + "'",
                            address,
                            RequestCode.GET_PRODUCER_CONNECTION_LIST,
                            new GetProducerConnectionListRequestHeader(group))
                    .map(answer -> answer.as(ProducerConnection.class))
                    .ifPresent(found -> members.addAll(found.connectionSet()));
        }
        return new ProducerConnection(List.copyOf(members));
    }

    /**
     * The running info of a group member, relayed by a broker.
     *
     * @throws NotFoundException if the client isn't connected
     */
    public ConsumerRunningInfo runningInfo(String group, String clientId) {
        for (String address : brokerAddresses(group)) {
            Optional<ConsumerConnection> members = members(address, group);
            boolean isThere =
                    members.isPresent()
                            && members.get().connectionSet().stream()
                                    .anyMatch(client -> client.clientId().equals(clientId));
            if (isThere) {
                return cluster.consumerState(address, group, clientId, false);
            }
        }
        throw new NotFoundException(
                "client '"
                        + clientId
                        + "' of group '"
                        + group
                        + "' is not connected to any broker");
    }
}
