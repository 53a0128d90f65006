package io.apogeemq.admin.operation;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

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
    private final Set<String> kept = new HashSet<>();

    public GroupDeletion(AdminClient admin, String group, boolean removesOffsets) {
        this.admin = admin;
        this.group = group;
        this.removesOffsets = removesOffsets;
        this.ownTopics = List.of(GroupName.retryTopic(group), GroupName.deadLetterTopic(group));
    }

    /** Returns a warning, usually empty. */
    public String onBroker(String address) {
        admin.groups().delete(address, group, removesOffsets);
        String warning = "";
        for (String topic : ownTopics) {
            Optional<String> other = popperOf(address, topic);
            if (other.isEmpty()) {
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
                .forEach(topic -> TopicDeletion.deleteRoute(admin, clusterName, topic, warnings));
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
