package io.apogeemq.client.admin;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.group.UpdateGroupForbiddenRequestHeader;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Quotas and pauses. Each broker has its own, so every operation names one.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class FlowControl {
    private final AdminCalls calls;
    private final Cluster cluster;
    private final Topics topics;
    private final Groups groups;

    FlowControl(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {
        this.calls = calls;
        this.cluster = cluster;
        this.topics = topics;
        this.groups = groups;
    }

    /** The topics that the user may see, and whose sends have a quota. */
    public SortedMap<String, Quota> topicQuotas(String brokerAddress) {
        return quotas(cluster.contents(brokerAddress).visible().topics(), TopicConfig::attributes);
    }

    /** The groups that the user may see, and whose reads have a quota. */
    public SortedMap<String, Quota> groupQuotas(String brokerAddress) {
        return quotas(
                cluster.contents(brokerAddress).visible().groups(),
                SubscriptionGroupConfig::attributes);
    }

    /**
     * Changes the quota for the sends to a topic.
     *
     * @param change makes the new quota from the present one; {@link Quota#NONE} is none
     * @return the new quota
     * @throws NotFoundException if the broker doesn't have the topic
     */
    public Quota updateTopicQuota(String brokerAddress, String topic, UnaryOperator<Quota> change) {
        TopicConfig config = cluster.contents(brokerAddress).topic(topic).orElse(null);
        if (config == null) {
            throw new NotFoundException(
                    "topic '" + topic + "' does not exist on broker '" + brokerAddress + "'");
        }
        Quota quota = change.apply(Quota.of(config.attributes()));
        StringJoiner changes = new StringJoiner(",");
        attributeChanges(quota)
                .forEach((key, value) -> changes.add(value.isEmpty() ? key : key + "=" + value));
        topics.update(brokerAddress, config, changes.toString());
        return quota;
    }

    /**
     * Changes the quota for the reads of a group. Creates the group if the broker doesn't have it.
     *
     * @param change makes the new quota from the present one; {@link Quota#NONE} is none
     * @return the new quota
     */
    public Quota updateGroupQuota(String brokerAddress, String group, UnaryOperator<Quota> change) {
        SubscriptionGroupConfig config =
                groups.config(brokerAddress, group).orElse(SubscriptionGroupConfig.named(group));
        Quota quota = change.apply(Quota.of(config.attributes()));
        groups.update(
                brokerAddress, config.toBuilder().attributes(attributeChanges(quota)).build());
        return quota;
    }

    /**
     * Stops deliveries of a topic to a group. Its retries go on unless its retry topic is paused, too;
     * see {@link GroupName#retryTopic}.
     */
    public void pause(String brokerAddress, String group, String topic) {
        setReadable("pausing", brokerAddress, group, topic, false);
    }

    /** Ends a pause; succeeds if there is none. */
    public void resume(String brokerAddress, String group, String topic) {
        setReadable("resuming", brokerAddress, group, topic, true);
    }

    /** The topics on which a group is paused. */
    public SortedSet<String> pausedTopics(String brokerAddress, String group) {
        Answer all =
                calls.ask(
                        "the request for the pauses of group '" + group + "'",
                        brokerAddress,
                        RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG);
        SortedSet<String> paused = new TreeSet<>();
        SubscriptionGroupTable.fromJson(all.body())
                .forbiddenTable()
                .getOrDefault(group, Map.of())
                .forEach(
                        (topic, bits) -> {
                            if ((bits & GroupForbidden.READ) != 0) {
                                paused.add(topic);
                            }
                        });
        return paused;
    }

    private void setReadable(
            String verb, String brokerAddress, String group, String topic, boolean isReadable) {
        calls.ask(
                verb + " group '" + group + "' on topic '" + topic + "'",
                brokerAddress,
                RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN,
                new UpdateGroupForbiddenRequestHeader(group, topic, String.valueOf(isReadable)));
    }

    private static <T> SortedMap<String, Quota> quotas(
            Map<String, T> configs, Function<T, Map<String, String>> attributes) {
        SortedMap<String, Quota> quotas = new TreeMap<>();
        configs.forEach((name, config) -> quotas.put(name, Quota.of(attributes.apply(config))));
        quotas.values().removeIf(Quota::isUnlimited);
        return quotas;
    }

    /** {@code +name} sets an attribute, {@code -name} removes it. */
    private static Map<String, String> attributeChanges(Quota quota) {
        return Map.ofEntries(
                attributeChange(Quota.MESSAGES, quota.messagesPerSecond()),
                attributeChange(Quota.BYTES, quota.bytesPerSecond()));
    }

    private static Map.Entry<String, String> attributeChange(String name, long perSecond) {
        return perSecond == Quota.UNLIMITED
                ? Map.entry("-" + name, "")
                : Map.entry("+" + name, String.valueOf(perSecond));
    }
}
