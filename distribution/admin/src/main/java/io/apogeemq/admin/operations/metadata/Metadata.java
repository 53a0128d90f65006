package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The topics and groups of a broker, a cluster or a file, by name. Threads: immutable.
 *
 * @param settings what RocketMQ's two tables lack; empty for a broker that can't tell
 */
public record Metadata(
        SortedMap<String, TopicConfig> topics,
        SortedMap<String, SubscriptionGroupConfig> groups,
        Optional<List<Setting>> settings) {
    public static final String TOPICS = "topicConfigTable";
    public static final String GROUPS = "subscriptionGroupTable";
    public static final String SETTINGS = "settings";

    public Metadata {
        topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    /** What users have on a broker, with retry and dead-letter topics. */
    public static Metadata of(AdminClient admin, String address) {
        requireNoPlan(plans(admin, address));
        return asItIs(admin, address, admin.cluster().contents(address));
    }

    public static List<GrowthPlan> plans(AdminClient admin, String address) {
        return ifKnown(() -> admin.growth().plans(address)).orElse(List.of());
    }

    /** Also with the temporary settings of topics that grow or move. */
    static Metadata asItIs(AdminClient admin, String address, BrokerContents broker) {
        Set<String> reserved = broker.systemTopics();
        SortedMap<String, TopicConfig> topics = new TreeMap<>(broker.topics());
        topics.keySet().removeIf(name -> reserved.contains(name) || TopicName.isSystem(name));
        SortedMap<String, SubscriptionGroupConfig> groups = new TreeMap<>(broker.groups());
        groups.keySet().removeIf(GroupName::isSystem);
        return new Metadata(
                topics,
                groups,
                ifKnown(() -> admin.growth().settings(address)).map(Metadata::beyondTables));
    }

    private static List<Setting> beyondTables(List<Setting> all) {
        return all.stream()
                .filter(
                        it ->
                                !List.of(
                                                Setting.TOPIC,
                                                Setting.GROUP,
                                                Setting.GROUP_QUOTA,
                                                Setting.GROUP_ATTRIBUTES)
                                        .contains(it.kind()))
                .toList();
    }

    /** Empty for RocketMQ's broker, or one of a release without that request. */
    private static <T> Optional<T> ifKnown(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** A plan closes a topic for a while, and has its queues on two brokers. */
    public static void requireNoPlan(List<GrowthPlan> plans) {
        for (GrowthPlan plan : plans) {
            if (!plan.topic().equals(GrowthPlan.WHOLE_BROKER)) {
                throw new CommandFailed(
                        ("topic '%s' has temporary settings while %s is under way; try again when"
                                        + " that is done, see 'mqadmin %2$s -t %3$s --status'")
                                .formatted(
                                        plan.topic(),
                                        plan.command(),
                                        ShellQuoting.nested(plan.topic())));
            }
        }
    }

    /** Attributes as brokers take them: a name without a sign is one to set. */
    public static Map<String, String> asChanges(Map<String, String> attributes) {
        Map<String, String> changes = new TreeMap<>();
        attributes.forEach(
                (name, value) ->
                        changes.put(
                                name.startsWith("+") || name.startsWith("-") ? name : "+" + name,
                                value));
        return changes;
    }

    /**
     * Creates or updates the topics on a broker, then the groups.
     *
     * @param most in a request, which changes all or none
     */
    public void applyTo(AdminClient admin, String address, int most, boolean dropUnconsumed) {
        BrokerContents broker = admin.cluster().contents(address);
        inParts(topicChanges(), most, it -> broker.updateTopics(it, dropUnconsumed));
        inParts(
                groups.values().stream()
                        .map(it -> it.toBuilder().attributes(asChanges(it.attributes())).build())
                        .toList(),
                most,
                broker::updateGroups);
        inParts(settings.orElse(List.of()), most, it -> admin.growth().putSettings(address, it));
    }

    private static <T> void inParts(List<T> all, int most, Consumer<List<T>> request) {
        for (int from = 0; from < all.size(); from += most) {
            request.accept(all.subList(from, Math.min(all.size(), from + most)));
        }
    }

    /** Throws if the broker would refuse these topics, since they drop unconsumed messages. */
    public void requireHarmless(AdminClient admin, String address) {
        LossChecks.ofUpdate(admin, address, topicChanges());
    }

    private List<TopicConfig> topicChanges() {
        return topics.values().stream()
                .map(it -> it.withAttributes(asChanges(it.attributes())))
                .toList();
    }
}
