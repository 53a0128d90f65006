package io.apogeemq.broker.group;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a message that a consumer could not process is tried again or becomes a dead
 * letter.
 *
 * <p>Source: broker spec, "Retry and dead letters", sections 2, 3 and 5.
 *
 * <p>Threads: safe for any thread.
 */
public final class RetryRules {
    /** Level of the first retry; each further one is a level higher. */
    private static final int FIRST_LEVEL = 3;

    /** After so many new groups, the limits of deleted ones are forgotten. */
    private static final int SWEEP_GROUPS = 256;

    private final int delayLevels;
    private final GroupConfigs groups;
    private final QueueLocks locks;

    /** By group: the limit that its consumers last named; negative: the group's own. */
    private final Map<String, Integer> askedLimits = new ConcurrentHashMap<>();

    private final Map<String, Integer> limitsOfPops = new ConcurrentHashMap<>(); // the same

    /**
     * @param delayLevels number of delay levels
     */
    public RetryRules(int delayLevels, GroupConfigs groups, QueueLocks locks) {
        this.delayLevels = delayLevels;
        this.groups = groups;
        this.locks = locks;
    }

    /**
     * The settings of a group, which may be created.
     *
     * @throws RequestRefused if it does not exist
     */
    public SubscriptionGroupConfig group(String name, Reply payer) {
        SubscriptionGroupConfig group = groups.findOrCreate(name, payer);
        if (group == null) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group not exist, " + name + ": create it first");
        }
        return group;
    }

    /** Whether the group exists that a retry or dead-letter topic is named after. */
    public boolean hasGroup(String topic) {
        return GroupName.ofRetryOrDeadLetterTopic(topic).map(groups::findOrNull).isPresent();
    }

    /**
     * Whether a message that was sent back becomes a dead letter.
     *
     * @param reconsumeTimes how often it was sent back before
     * @param askedLevel the consumer's choice; negative: dead letter
     * @param askedLimit the consumer's limit, negative: the group's
     */
    public boolean isDead(
            SubscriptionGroupConfig group, int reconsumeTimes, int askedLevel, int askedLimit) {
        return askedLevel < 0
                || group.retryQueueNums() <= 0
                || reconsumeTimes >= limit(group, askedLimit);
    }

    /**
     * Redirects a message that a client sends to a retry topic itself to the dead letters if its
     * attempts are used up.
     *
     * <p>Orderly consumers do that only when all attempts are used up, and don't count the last
     * one. They are known by the locks that they hold on queues of the topic, or of the retry
     * topic, since they may give a message to a master that lacks its topic.
     *
     * @param originTopic where the message comes from
     */
    public SendMessageRequestHeader redirected(
            SendMessageRequestHeader header, String originTopic, Reply payer) {
        String name = GroupName.ofRetryOrDeadLetterTopic(header.topic()).orElseThrow();
        SubscriptionGroupConfig group = group(name, payer);
        int limit = limit(group, header.maxReconsumeTimes());
        boolean isDead =
                header.reconsumeTimes() > limit
                        || header.reconsumeTimes() == limit
                                && (locks.isLocked(name, originTopic)
                                        || locks.isLocked(name, header.topic()));
        return isDead ? header.to(GroupName.deadLetterTopic(name), 0) : header;
    }

    /** Notes the limit of a consumer that pops, or sends a message back; negative: the group's. Hot. */
    public void noteLimit(String group, int askedLimit, boolean pops) {
        Map<String, Integer> limits = pops ? limitsOfPops : askedLimits;
        Integer known = limits.get(group);
        if ((known == null || known != askedLimit) && groups.findOrNull(group) != null) {
            limits.put(group, askedLimit);
            if (known == null && limits.size() % SWEEP_GROUPS == 0) {
                limits.keySet().removeIf(name -> groups.findOrNull(name) == null);
            }
        }
    }

    /** How many retries a pulled message gets; 0 until a consumer has told this master. */
    public int limitOf(String group) {
        int asked = askedLimits.getOrDefault(group, 0);
        return asked < 0 ? configuredLimitOf(group) : asked;
    }

    /** The same for a popped message, whose consumer can only lower the broker's limit. */
    public int limitOfPopped(String group, int ofBroker) {
        int asked = limitsOfPops.getOrDefault(group, 0);
        return asked < 0 ? ofBroker : Math.min(asked, ofBroker);
    }

    /** The limit in the group's settings; 0 if there is no such group. */
    public int configuredLimitOf(String group) {
        SubscriptionGroupConfig config = groups.findOrNull(group);
        return config == null ? 0 : config.retryMaxTimes();
    }

    private static int limit(SubscriptionGroupConfig group, int askedLimit) {
        return askedLimit >= 0 ? askedLimit : group.retryMaxTimes();
    }

    /**
     * The delay before the next attempt by the group's own policy; empty if the delay levels apply,
     * as they do when the consumer asks for one.
     */
    public OptionalLong delayMillis(
            SubscriptionGroupConfig group, int reconsumeTimes, int askedLevel) {
        return askedLevel == 0
                ? group.groupRetryPolicy().ownDelayMillis(reconsumeTimes)
                : OptionalLong.empty();
    }

    /** The delay level of the next attempt. */
    public int level(int reconsumeTimes, int askedLevel) {
        int level = askedLevel == 0 ? FIRST_LEVEL + reconsumeTimes : askedLevel;
        return Math.min(level, delayLevels);
    }
}
