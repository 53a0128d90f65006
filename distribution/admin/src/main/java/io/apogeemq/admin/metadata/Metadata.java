package io.apogeemq.admin.metadata;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The topics and groups of a broker, a cluster or a file, by name. Threads: immutable. */
record Metadata(
        SortedMap<String, TopicConfig> topics, SortedMap<String, SubscriptionGroupConfig> groups) {
    static final String TOPICS = "topicConfigTable";
    static final String GROUPS = "subscriptionGroupTable";

    Metadata {
        topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    /** What users have on a broker, with retry and dead-letter topics. */
    static Metadata of(AdminClient admin, String address) {
        requireNoPlan(admin, address);
        BrokerContents broker = admin.cluster().contents(address);
        Set<String> reserved = broker.systemTopics();
        SortedMap<String, TopicConfig> topics = new TreeMap<>(broker.topics());
        topics.keySet().removeIf(name -> reserved.contains(name) || TopicName.isSystem(name));
        SortedMap<String, SubscriptionGroupConfig> groups = new TreeMap<>(broker.groups());
        groups.keySet().removeIf(GroupName::isSystem);
        return new Metadata(topics, groups);
    }

    /** A plan closes a topic for a while, and has its queues on two brokers. */
    private static void requireNoPlan(AdminClient admin, String address) {
        List<GrowthPlan> plans;
        try {
            plans = admin.growth().plans(address);
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                return; // RocketMQ's broker
            }
            throw e;
        }
        for (GrowthPlan plan : plans) {
            if (!plan.topic().equals(GrowthPlan.WHOLE_BROKER)) {
                throw new CommandFailed(
                        ("topic '%s' has temporary settings while %s is under way; try again when"
                                        + " that is done, see 'mqadmin %2$s -t %1$s --status'")
                                .formatted(plan.topic(), plan.command()));
            }
        }
    }

    /** Attributes as brokers take them: a name without a sign is one to set. */
    static Map<String, String> asChanges(Map<String, String> attributes) {
        Map<String, String> changes = new TreeMap<>();
        attributes.forEach(
                (name, value) ->
                        changes.put(
                                name.startsWith("+") || name.startsWith("-") ? name : "+" + name,
                                value));
        return changes;
    }

    /** Creates or updates the topics on a broker, then the groups; each of the two all or none. */
    void applyTo(BrokerContents broker) {
        if (!topics.isEmpty()) {
            broker.updateTopics(
                    topics.values().stream()
                            .map(it -> it.withAttributes(asChanges(it.attributes())))
                            .toList());
        }
        if (!groups.isEmpty()) {
            broker.updateGroups(
                    groups.values().stream()
                            .map(
                                    it ->
                                            it.toBuilder()
                                                    .attributes(asChanges(it.attributes()))
                                                    .build())
                            .toList());
        }
    }
}
