package io.apogeemq.admin.operations.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.admin.operations.RouteDeletion;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Deletes a consumer group with its retry and dead-letter topics. Deleting a missing group succeeds.
 *
 * <p>Threads: confined to the calling thread.
 */
public final class GroupDeletion {
    private final AdminClient admin;
    private final String group;
    private final boolean removesOffsets;
    private final List<String> ownTopics;
    private final Set<String> kept = ConcurrentHashMap.newKeySet();

    public GroupDeletion(AdminClient admin, String group, boolean removesOffsets) {
        this.admin = admin;
        this.group = group;
        this.removesOffsets = removesOffsets;
        this.ownTopics = List.of(GroupName.retryTopic(group), GroupName.deadLetterTopic(group));
    }

    /** What the group has yet to read, with its retries and open dead letters, or the failure of a broker that does not tell. */
    public Asked<Long> unreadOn(List<String> addresses) {
        Asked<Long> sum = Asked.of("", () -> 0L);
        for (String address : addresses) {
            if (sum.answer().isPresent()) {
                long before = sum.answer().get();
                sum = Asked.of(address, () -> before + lagOn(address, "") + deadLettersOn(address));
            }
        }
        return sum;
    }

    private long lagOn(String address, String topicOrAll) {
        return admin.backlog().onBroker(address, group, topicOrAll).stream()
                .filter(it -> !it.isBroadcasting())
                .mapToLong(it -> it.lag().unconsumed())
                .sum();
    }

    /** RocketMQ's broker keeps no states, so all of its dead letters count. */
    private long deadLettersOn(String address) {
        return admin.deadLetters()
                .states(address, group)
                .map(it -> it.count(LetterState.OPEN))
                .orElseGet(() -> storedIn(address, GroupName.deadLetterTopic(group)));
    }

    private long storedIn(String address, String topic) {
        BrokerContents broker = admin.cluster().contents(address);
        return broker.topic(topic).isEmpty() ? 0 : LossChecks.stored(broker, topic, 0);
    }

    /** Whoever keeps the offsets wants the unread messages too. A topic stays in doubt. */
    private boolean keepsUnread(String address, String topic) {
        Supplier<Long> unread =
                () -> TopicName.isRetry(topic) ? lagOn(address, topic) : deadLettersOn(address);
        return !removesOffsets && Asked.of(address, unread).answer().orElse(1L) > 0;
    }

    /** Returns a warning, usually empty. */
    public String onBroker(String address) {
        List<String> unread = ownTopics.stream().filter(it -> keepsUnread(address, it)).toList();
        admin.groups().delete(address, group, removesOffsets);
        String warning = "";
        for (String topic : ownTopics) {
            Optional<String> other = popperOf(address, topic);
            if (unread.contains(topic)) {
                kept.add(topic);
                warning =
                        "the unread messages of "
                                + String.join(" and ", unread)
                                + " are kept for a new group of this name";
            } else if (other.isEmpty()) {
                deleteIfThere(address, topic);
            } else if (kept.add(topic)) {
                warning =
                        "topic '"
                                + topic
                                + "' is kept: group '"
                                + other.get()
                                + "' pops its retries there";
            }
        }
        return warning;
    }

    /** Call after all masters of the cluster. */
    public void deleteRoutes(String clusterName, Consumer<String> warnings) {
        ownTopics.stream()
                .filter(topic -> !kept.contains(topic))
                .forEach(topic -> RouteDeletion.delete(admin, clusterName, topic, warnings));
    }

    /** The retry topic of "a_b" may hold what the group "a" has yet to pop of the topic "b". */
    private Optional<String> popperOf(String address, String topic) {
        if (!TopicName.isRetry(topic) || group.indexOf('_') < 0) {
            return Optional.empty();
        }
        try {
            return admin.topics().groupsOn(address, topic).stream()
                    .filter(other -> TopicMark.isPopRetryTopic(other, topic))
                    .findFirst();
        } catch (BrokerRefusedException e) { // the right to delete a group is enough
            return Optional.empty();
        }
    }

    private void deleteIfThere(String address, String topic) {
        try {
            admin.topics().delete(address, topic);
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.TOPIC_NOT_EXIST) {
                throw e;
            }
        }
    }
}
