package io.apogeemq.broker.offset;

import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.Reply;

/**
 * The settings that a group needs to pull from a queue or commit in it, and what it is charged. Both differ
 * between the queues of topics and light queues.
 *
 * <p>Threads: any. Hot.
 */
public final class ReaderRules {
    private final GroupConfigs groups;
    private final TopicConfigs topics;
    private final LightTopics light;

    ReaderRules(GroupConfigs groups, TopicFeature topics) {
        this.groups = groups;
        this.topics = topics.configs();
        this.light = topics.light();
    }

    /** Null if the group does not exist and can't be created. */
    public SubscriptionGroupConfig groupOrNull(String group, String topic, Reply payer) {
        return light.isLight(topic)
                ? groups.findForLightQueue(group, payer)
                : groups.findOrCreate(group, payer);
    }

    /** The same question for a commit that a slave has taken, for which nobody pays. */
    boolean admitsForwarded(String group, String topic) {
        boolean needsNoSettings = light.isLight(topic) && GroupConfigs.isOfLightQueues(group);
        return needsNoSettings || groups.findOrCreate(group) != null;
    }

    void chargeCommit(String group, TopicConfig topic, Reply payer) {
        if (light.isLight(topic.topicName())) {
            groups.charges().committingLight(group, topic.topicName(), payer);
        } else {
            groups.charges().pulling(group, topic, payer);
        }
    }

    public void chargePull(PullMessageRequestHeader pull, TopicConfig topic, Reply payer) {
        String group = pull.consumerGroup();
        if (!light.isLight(pull.topic())) {
            groups.charges().pulling(group, topic, payer);
            return;
        }
        if (PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)) {
            groups.charges().committingLight(group, pull.topic(), payer);
        }
        if (!GroupConfigs.isOfLightQueues(group)) { // those share their counters
            topics.find(light.parentOf(pull.topic()))
                    .ifPresent(parent -> groups.charges().pulling(group, parent, payer));
        }
    }
}
