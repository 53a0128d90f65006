package io.apogeemq.broker.group;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.transport.Connection;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A snapshot of the connected members of a consumer group and their subscriptions.
 *
 * <p>The group has the subscriptions of all members; if two subscribe to the same topic, the newer
 * version counts. So members that disagree do not remove each other's topics with every heartbeat,
 * as they would if only the last heartbeat counted.
 *
 * <p>Threads: immutable.
 */
public final class ConsumerGroup {
    /** Returned by {@link ConsumerGroups#find} for a group without connected members. */
    public static final ConsumerGroup EMPTY =
            new ConsumerGroup(
                    "",
                    Map.of(),
                    ConsumeType.CONSUME_PASSIVELY,
                    MessageModel.CLUSTERING,
                    ConsumeFrom.CONSUME_FROM_LAST_OFFSET);

    private final String name;
    private final Map<Connection, ConsumerMember> members;
    private final Map<String, SubscriptionData> subscriptions;
    private final ConsumeType consumeType;
    private final MessageModel messageModel;
    private final ConsumeFrom consumeFrom;

    private ConsumerGroup(
            String name,
            Map<Connection, ConsumerMember> members,
            ConsumeType consumeType,
            MessageModel messageModel,
            ConsumeFrom consumeFrom) {
        this.name = name;
        this.members = Map.copyOf(members);
        this.subscriptions = merged(this.members.values());
        this.consumeType = consumeType;
        this.messageModel = messageModel;
        this.consumeFrom = consumeFrom;
    }

    private static Map<String, SubscriptionData> merged(Collection<ConsumerMember> members) {
        Map<String, SubscriptionData> byTopic = new HashMap<>();
        for (ConsumerMember member : members) {
            member.subscriptions()
                    .forEach((topic, data) -> byTopic.merge(topic, data, ConsumerMember::newer));
        }
        return Map.copyOf(byTopic);
    }

    public String name() {
        return name;
    }

    /** Whether the group has connected members. */
    public boolean hasMembers() {
        return !members.isEmpty();
    }

    /** The connected members, unordered. */
    public Collection<ConsumerMember> members() {
        return members.values();
    }

    /** The subscription to a topic, or null if no member has one. Hot: called for every pull. */
    public SubscriptionData subscriptionOrNull(String topic) {
        return subscriptions.get(topic);
    }

    /** The subscription of one member to a topic, or null if it has none. */
    public SubscriptionData subscriptionOrNull(Connection connection, String topic) {
        ConsumerMember member = members.get(connection);
        return member == null ? null : member.subscriptions().get(topic);
    }

    /** Whether a connection is that of a member which consumes in this way. */
    public boolean hasMember(Connection connection, ConsumeType type) {
        ConsumerMember member = members.get(connection);
        return member != null && member.data().consumeType() == type;
    }

    /** All subscriptions by topic. */
    public Map<String, SubscriptionData> subscriptions() {
        return subscriptions;
    }

    public ConsumeType consumeType() {
        return consumeType;
    }

    public MessageModel messageModel() {
        return messageModel;
    }

    public boolean isBroadcasting() {
        return messageModel == MessageModel.BROADCASTING;
    }

    public ConsumeFrom consumeFrom() {
        return consumeFrom;
    }

    /** Where one member begins; the group's setting if the connection has sent no heartbeat yet. */
    public ConsumeFrom consumeFrom(Connection connection) {
        ConsumerMember member = members.get(connection);
        return member == null ? consumeFrom : member.data().consumeFromWhere();
    }

    /** The distinct client ids of the members, sorted. */
    public List<String> clientIds() {
        TreeSet<String> ids = new TreeSet<>();
        for (ConsumerMember member : members.values()) {
            ids.add(member.clientId());
        }
        return List.copyOf(ids);
    }

    /** The client id of a connection; empty before its first heartbeat. */
    public Optional<String> clientId(Connection connection) {
        return Optional.ofNullable(members.get(connection)).map(ConsumerMember::clientId);
    }

    ConsumerMember memberOrNull(Connection connection) {
        return members.get(connection);
    }

    /** Adds a member; its consume type and message model become the group's. */
    ConsumerGroup with(String groupName, ConsumerMember member) {
        Map<Connection, ConsumerMember> more = new HashMap<>(members);
        more.put(member.connection(), member);
        return new ConsumerGroup(
                groupName,
                more,
                member.data().consumeType(),
                member.data().messageModel(),
                member.data().consumeFromWhere());
    }

    /** Removes the member of that connection. */
    ConsumerGroup without(Connection connection) {
        Map<Connection, ConsumerMember> fewer = new HashMap<>(members);
        fewer.remove(connection);
        return new ConsumerGroup(name, fewer, consumeType, messageModel, consumeFrom);
    }

    /** Whether both snapshots have the same subscriptions, apart from versions. */
    boolean hasSameSubscriptions(ConsumerGroup other) {
        if (!subscriptions.keySet().equals(other.subscriptions.keySet())) {
            return false;
        }
        for (SubscriptionData mine : subscriptions.values()) {
            if (!isSameExpression(mine, other.subscriptions.get(mine.topic()))) {
                return false;
            }
        }
        return true;
    }

    static boolean isSameExpression(SubscriptionData one, SubscriptionData other) {
        return one.expressionType().equals(other.expressionType())
                && one.subString().equals(other.subString());
    }

    /** The ids of two members with different subscriptions, or an empty text. */
    String disagreement() {
        ConsumerMember first = null;
        for (ConsumerMember member : members.values()) {
            if (first == null) {
                first = member;
            } else if (!agree(first, member)) {
                return "'" + first.clientId() + "' and '" + member.clientId() + "'";
            }
        }
        return "";
    }

    private static boolean agree(ConsumerMember one, ConsumerMember other) {
        Map<String, SubscriptionData> mine = one.subscriptions();
        Map<String, SubscriptionData> its = other.subscriptions();
        if (!mine.keySet().equals(its.keySet())) {
            return false;
        }
        for (SubscriptionData data : mine.values()) {
            if (!isSameExpression(data, its.get(data.topic()))) {
                return false;
            }
        }
        return true;
    }
}
