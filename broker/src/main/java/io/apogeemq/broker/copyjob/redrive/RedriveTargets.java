package io.apogeemq.broker.copyjob.redrive;

import io.apogeemq.broker.redelivery.Namespaces;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.SystemTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.Priority;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Decides which topics dead letters can be sent to.
 *
 * <p>Threads: safe for any thread.
 */
public final class RedriveTargets {
    /** A group that pops does not read its own retry topic. */
    public interface PopRetries {
        /** The topic, created if missing, from which the group pops retries of a topic; empty if it pulls them. */
        Optional<String> topicFor(String group, String origin, boolean wasPopped);
    }

    private final TopicConfigs topics;
    private final PopRetries popRetries;
    private final SystemTopics systemTopics;
    private final BiPredicate<String, String> hasOffsets;
    private final BiPredicate<String, String> readsLightQueues;

    /**
     * @param hasOffsets whether a group has offsets in a topic
     * @param readsLightQueues whether it has some in the light queues of a topic
     */
    public RedriveTargets(
            TopicConfigs topics,
            SystemTopics systemTopics,
            PopRetries popRetries,
            BiPredicate<String, String> hasOffsets,
            BiPredicate<String, String> readsLightQueues) {
        this.readsLightQueues = readsLightQueues;
        this.hasOffsets = hasOffsets;
        this.popRetries = popRetries;
        this.topics = topics;
        this.systemTopics = systemTopics;
    }

    /** Where a dead letter goes that is sent back to its group. */
    String retryTopic(String group, String origin, boolean wasPopped) {
        return popRetries
                .topicFor(group, origin, wasPopped && !readsOnlyLightQueues(group, origin))
                .orElse(GroupName.retryTopic(group));
    }

    /** Why a group would never get a letter that it has popped, if that is sent back to it; empty if it would. */
    String problemOfPopped(String group, String origin) {
        return readsOnlyLightQueues(group, origin)
                        && !hasOffsets.test(group, GroupName.retryTopic(group))
                ? "group '"
                        + group
                        + "' pops light queues, and has no retry topic: redrive with --toOrigin"
                : "";
    }

    private boolean readsOnlyLightQueues(String group, String topic) {
        return !hasOffsets.test(group, topic) && readsLightQueues.test(group, topic);
    }

    /**
     * The topic that a dead letter means by its origin. A client writes that name without its namespace, and
     * needs no right on the topic of that name outside it.
     */
    String originalTopic(String group, String origin) {
        String full = Namespaces.inThatOf(group, origin);
        return origin.isEmpty() || full.equals(origin) || hasOffsets.test(group, origin)
                ? origin
                : full;
    }

    /** Why {@link #originalTopic} is only a guess; empty if it is not. */
    String doubt(String group, String origin) {
        String meant = originalTopic(group, origin);
        return origin.isEmpty() || meant.equals(origin) || hasOffsets.test(group, meant)
                ? ""
                : "the message names topic '%s' without a namespace, and its group has no offsets in '%s': name a target topic"
                        .formatted(origin, meant);
    }

    boolean exists(String topic) {
        return topics.find(topic).isPresent();
    }

    void create(String deadLetters) {
        topics.createIfAbsent(TopicConfig.of(deadLetters, 1, 1, QueuePermission.READ_WRITE));
    }

    /** Why nothing can be sent to the topic; empty if it can. */
    String problem(String topic) {
        if (topic.isEmpty()) {
            return "the message does not say which topic it came from: name a target topic";
        }
        if (systemTopics.contains(topic) || TopicName.isDeadLetter(topic)) {
            return "topic '" + topic + "' is internal: name one that applications consume";
        }
        TopicConfig found = topics.find(topic).orElse(null);
        if (found == null) {
            return "topic '"
                    + topic
                    + "' does not exist on this broker: "
                    + (TopicName.isRetry(topic)
                            ? "start a consumer of the group, which creates it"
                            : "create it (mqadmin updateTopic) or name another one");
        }
        if (!QueuePermission.isWritable(found.perm()) || found.writeQueueNums() < 1) {
            return "topic '" + topic + "' accepts no messages: give it the permission to write";
        }
        return "";
    }

    /** A queue of the topic: that of the priority if it has levels, else the next one for the next letter. */
    int queue(String topic, SourceRecord letter) {
        return topics.queueOfCopy(
                topic,
                Priority.parse(letter.property(PropertyKeys.PRIORITY)),
                letter.queueOffset());
    }
}
