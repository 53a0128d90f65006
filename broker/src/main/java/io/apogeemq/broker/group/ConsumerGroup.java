package io.apogeemq.broker.group;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.TopicSets;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.transport.Connection;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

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
        // Members with hidden groups change nothing for the others.
        Optional<ConsumerData> decisive =
                members.values().stream().anyMatch(ConsumerMember::hasOwnGroup)
                        ? members.values().stream()
                                .min(Comparator.comparing(ConsumerMember::hasOwnGroup))
                                .map(ConsumerMember::data)
                        : Optional.empty();
        this.consumeType = decisive.map(ConsumerData::consumeType).orElse(consumeType);
        this.messageModel = decisive.map(ConsumerData::messageModel).orElse(messageModel);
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

    /** A subscription that wants all that any member wants of a topic, or null if none has one. */
    public SubscriptionData widestOrNull(String topic) {
        if (members.size() < 2) {
            return subscriptions.get(topic);
        }
        List<SubscriptionData> all =
                members.values().stream()
                        .map(it -> it.subscriptions().get(topic))
                        .filter(Objects::nonNull)
                        .toList();
        if (all.stream().allMatch(it -> isSameExpression(it, all.get(0)))) {
            return subscriptions.get(topic);
        }
        List<String> tags =
                all.stream()
                        .map(it -> it.isTagType() ? it.normalExpression() : SubscriptionData.ALL)
                        .distinct()
                        .sorted()
                        .toList();
        String union =
                tags.contains(SubscriptionData.ALL)
                        ? SubscriptionData.ALL
                        : String.join(" || ", tags);
        return new SubscriptionData(
                topic, union, SubscriptionData.TAG, 0, Set.of(), Set.of(), false);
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
        return clientIds(members.values(), any -> true);
    }

    /** The client id of a connection; empty before its first heartbeat. */
    public Optional<String> clientId(Connection connection) {
        return Optional.ofNullable(members.get(connection)).map(ConsumerMember::clientId);
    }

    public ConsumerMember memberOrNull(Connection connection) {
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
                && (one.subString().equals(other.subString())
                        || one.normalExpression().equals(other.normalExpression()));
    }

    /** The topics that members filter differently. Members that differ in anything also do so in the retry topic. */
    public Set<String> disputedTopics() {
        String retries = GroupName.retryTopic(name);
        Set<String> disputed = new TreeSet<>();
        ConsumerMember firstRetrying = null;
        for (ConsumerMember member : members.values()) {
            if (member.isBroadcasting()) {
                continue;
            }
            for (SubscriptionData own : member.subscriptions().values()) {
                if (!isSameExpression(own, subscriptions.get(own.topic()))) {
                    disputed.add(own.topic());
                }
            }
            if (member.subscriptions().containsKey(retries)) {
                firstRetrying = firstRetrying == null ? member : firstRetrying;
                if (!agree(firstRetrying, member)) {
                    disputed.add(retries);
                }
            }
        }
        return disputed;
    }

    /** Whether members have different topics, and any two have either the same topics or none in common. */
    public boolean isSplitByTopic() {
        return members.values().stream()
                        .anyMatch(it -> it.subscriptions().size() < subscriptions.size())
                && TopicSets.areSplit(sharers().stream().map(this::topicsOf).toList());
    }

    /** The members that get queues. An idle one would leave its share unread. */
    private Collection<ConsumerMember> sharers() {
        return members.values().stream().noneMatch(this::hasTopics)
                ? members.values()
                : members.values().stream()
                        .filter(it -> !it.isIdle() && (isBroadcasting() || !it.hasOwnGroup()))
                        .toList();
    }

    /**
     * The sorted ids of the members among which a client divides the queues of all its topics. An idle member does not
     * find itself there, and so gives up the retry queue.
     */
    List<String> clientIdsFor(Connection asking) {
        ConsumerMember member = members.get(asking);
        if (member == null) {
            return clientIds(sharers(), any -> true);
        }
        member.noteDividing();
        if (member.isIdle() || !isSplitByTopic()) {
            return clientIds(sharers(), any -> true);
        }
        Set<String> topics = topicsOf(member);
        return clientIds(sharers(), it -> topicsOf(it).equals(topics));
    }

    /** The same for one topic. A member without subscriptions may read any. */
    List<String> clientIdsFor(Connection asking, String topic) {
        return TopicName.isRetry(topic) || subscriptionOrNull(asking, topic) == null
                ? clientIdsFor(asking)
                : clientIds(
                        sharers(),
                        it ->
                                it.subscriptions().isEmpty()
                                        || it.subscriptions().containsKey(topic));
    }

    private static List<String> clientIds(
            Collection<ConsumerMember> among, Predicate<ConsumerMember> which) {
        return among.stream()
                .filter(which)
                .map(ConsumerMember::clientId)
                .distinct()
                .sorted()
                .toList();
    }

    /** Copies no set, because a client asks for the members once for each of its topics. */
    private boolean hasTopics(ConsumerMember member) {
        Map<String, SubscriptionData> own = member.subscriptions();
        return own.size() > (own.containsKey(GroupName.retryTopic(name)) ? 1 : 0);
    }

    private Set<String> topicsOf(ConsumerMember member) {
        Set<String> topics = new HashSet<>(member.subscriptions().keySet());
        topics.remove(GroupName.retryTopic(name));
        return topics;
    }

    /** The ids of two members with different subscriptions, or an empty text. */
    String disagreement() {
        ConsumerMember first = null;
        for (ConsumerMember member : members.values()) {
            if (member.subscriptions().isEmpty()) {
                continue; // a gateway may learn them only from its first receive
            }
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
