package io.apogeemq.admin.operations.group;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Pauses and resumes a group on the topics of one broker.
 *
 * <p>The retries of all its topics share one retry topic. That is paused, too: otherwise the retries
 * would go on failing until they are dead letters. It is resumed with the last paused topic.
 */
public record GroupPause(AdminClient admin, String group) {
    public void pause(String address, Collection<String> topics, boolean keepsRetries) {
        topics.forEach(topic -> admin.flowControl().pause(address, group, topic));
        if (!keepsRetries) {
            admin.flowControl().pause(address, group, GroupName.retryTopic(group));
        }
    }

    /** Returns the topics that are still paused. */
    public SortedSet<String> resume(String address, Collection<String> topics) {
        String retries = GroupName.retryTopic(group);
        topics.forEach(topic -> admin.flowControl().resume(address, group, topic));
        SortedSet<String> left = pausedTopics(address);
        if (left.stream().allMatch(retries::equals)) {
            admin.flowControl().resume(address, group, retries);
            left.clear();
        }
        return left;
    }

    /** A user who may not list groups learns only of the topics that the group consumes. */
    public SortedSet<String> pausedTopics(String address) {
        try {
            return admin.flowControl().pausedTopics(address, group);
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return admin.backlog().onBroker(address, group, "").stream()
                    .filter(TopicLag::isPaused)
                    .map(TopicLag::topic)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
