package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Counts the lag of single groups on those brokers of their topics that they have not reached. Threads: confined to one. */
public final class GroupRoutes {
    private final AdminClient admin;
    private final List<BrokerNode> brokers;
    private final Map<String, Set<String>> readable = new HashMap<>(); // broker names by topic

    /** @param brokers those that may be asked; the first of each name is */
    public GroupRoutes(AdminClient admin, List<BrokerNode> brokers) {
        Set<String> names = new HashSet<>();
        this.admin = admin;
        this.brokers = brokers.stream().filter(it -> names.add(it.brokerName())).toList();
    }

    public List<BrokerNode> brokers() {
        return brokers;
    }

    /**
     * The rows that these lack.
     *
     * @param members as any broker sees them; their subscriptions count instead of old offsets
     * @param onProblem hears of each broker that can't be counted
     */
    public List<TopicLag> beyond(
            String group,
            Optional<ConsumerConnection> members,
            List<TopicLag> rows,
            Consumer<String> onProblem) {
        if (rows.stream().anyMatch(TopicLag::isBroadcasting)
                || members.filter(it -> it.messageModel() == MessageModel.BROADCASTING)
                        .isPresent()) {
            return List.of();
        }
        Set<String> topics = new TreeSet<>();
        members.ifPresentOrElse(
                it -> topics.addAll(it.subscriptionTable().keySet()),
                () -> rows.forEach(it -> topics.add(it.topic())));
        topics.removeIf(it -> !isSpread(it));
        List<TopicLag> more = new ArrayList<>();
        for (BrokerNode broker : brokers) {
            Set<String> open = new TreeSet<>(topics);
            rows.stream()
                    .filter(it -> it.brokerName().equals(broker.brokerName()))
                    .forEach(it -> open.remove(it.topic()));
            try {
                open.removeIf(it -> !isReadable(it, broker));
                if (!open.isEmpty() && admin.groups().members(broker.address(), group).isEmpty()) {
                    open.forEach(
                            it ->
                                    more.addAll(
                                            admin.backlog().onBroker(broker.address(), group, it)));
                }
            } catch (MqException e) {
                onProblem.accept(
                        "the lag of group '%s' on broker '%s' is not counted: %s"
                                .formatted(group, broker.brokerName(), e.getMessage()));
            }
        }
        return more;
    }

    /** Retry topics and light queues are each broker's own. */
    static boolean isSpread(String topic) {
        return !TopicName.isRetry(topic) && !LightQueueName.isLight(topic);
    }

    /** A move leaves a closed topic, whose messages count on the other broker. */
    boolean isReadable(String topic, BrokerNode broker) {
        return readable.computeIfAbsent(topic, this::lookUp).contains(broker.brokerName());
    }

    private Set<String> lookUp(String topic) {
        return admin.topics().findRoute(topic).stream()
                .flatMap(it -> it.queueDatas().stream())
                .filter(it -> QueuePermission.isReadable(it.perm()))
                .map(QueueData::brokerName)
                .collect(Collectors.toSet());
    }
}
