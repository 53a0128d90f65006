package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one broker knows about a group. Immutable.
 *
 * @param node the master, or a slave if there is none
 * @param members empty inside if none is connected
 * @param inspection RocketMQ's brokers have none
 */
record BrokerView(
        BrokerNode node,
        Asked<Optional<ConsumerConnection>> members,
        Asked<List<TopicLag>> lag,
        Asked<Rules> rules,
        Asked<GroupInspection> inspection) {

    /** @param config empty if the broker doesn't have the group */
    record Rules(Optional<SubscriptionGroupConfig> config, Set<String> pausedTopics) {}

    BrokerView withItsPartOf(List<TopicLag> more) {
        Stream<TopicLag> own =
                more.stream().filter(it -> it.brokerName().equals(node.brokerName()));
        return new BrokerView(
                node,
                members,
                lag.map(it -> Stream.concat(it.stream(), own).toList()),
                rules,
                inspection);
    }

    Optional<ConsumerConnection> connected() {
        return members.answer().flatMap(it -> it);
    }

    List<TopicLag> lags() {
        return lag.answer().orElse(List.of());
    }

    /** Empty if the group has no offsets in the topic here. */
    Optional<TopicLag> lag(String topic) {
        return lags().stream().filter(it -> it.topic().equals(topic)).findAny();
    }

    /** Then members own no queues of it, and the broker knows what they have. */
    boolean isPopped(String topic) {
        return lag(topic).filter(TopicLag::isPopping).isPresent();
    }

    long behind(String topic) {
        return lag(topic).map(it -> it.lag().behind()).orElse(0L);
    }

    Optional<QueueLag> lag(String topic, int queueId) {
        return lag(topic).stream()
                .flatMap(it -> it.queues().stream())
                .filter(it -> it.queueId() == queueId)
                .findAny();
    }

    Optional<GroupInspection.Topic> inspected(String topic) {
        return inspection.answer().stream()
                .flatMap(it -> it.topics().stream())
                .filter(it -> it.name().equals(topic))
                .findAny();
    }

    Optional<SubscriptionGroupConfig> config() {
        return rules.answer().flatMap(Rules::config);
    }

    long connectedMillis() {
        return inspection.answer().map(GroupInspection::connectedMillis).orElse(0L);
    }

    /** Whether the quota holds messages back: it is used up, and more than a second's worth waits. */
    boolean isOverQuota() {
        long ready = lags().stream().mapToLong(it -> it.lag().ready()).sum();
        return inspection.answer().filter(GroupInspection::isQuotaUsedUp).isPresent()
                && ready > quota().messagesPerSecond();
    }

    Quota quota() {
        return config().map(it -> Quota.of(it.attributes())).orElse(Quota.NONE);
    }

    /** Whether the broker refuses the group's pulls of this topic by a setting of the group or its own. */
    boolean forbids(String topic) {
        return rules.answer().filter(it -> it.pausedTopics.contains(topic)).isPresent()
                || config().filter(it -> !it.consumeEnable()).isPresent()
                || !isReadable();
    }

    boolean isReadable() {
        return inspection
                .answer()
                .map(it -> QueuePermission.isReadable(it.brokerPermission()))
                .orElse(true);
    }

    /** The inspection, for a check that only matters if members are connected and messages wait. */
    Optional<GroupInspection> inspectionOfBacklog(Kind check, Findings findings) {
        boolean isClear =
                lag.answer().isPresent() && lags().stream().allMatch(it -> it.lag().behind() == 0);
        boolean isOffline = members.answer().filter(Optional::isEmpty).isPresent();
        return isClear || isOffline ? inspection.answer() : inspection.neededFor(check, findings);
    }
}
