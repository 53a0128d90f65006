package io.apogeemq.common.group;

import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The attributes of a topic that has lite topics, and of the groups that read them.
 *
 * <p>Source: lite topics spec, "Attributes".
 */
public final class LiteAttributes {
    public static final String BIND_TOPIC = "lite.bind.topic";
    public static final String MODEL = "lite.sub.model";
    public static final String RESET_AT_EVICTION = "lite.sub.reset.offset.exclusive";
    public static final String RESET_AT_UNSUBSCRIBE = "lite.sub.reset.offset.unsubscribe";
    public static final String CLIENT_QUOTA = "lite.sub.client.quota";
    public static final String MAX_EVENTS = "lite.sub.client.max.event.cnt";
    public static final String WILDCARD = "lite.sub.wildcard";
    public static final String EXCLUSIVE = "Exclusive";
    public static final int USUAL_CLIENT_QUOTA = 2000;

    private LiteAttributes() {}

    public static boolean isLite(TopicConfig topic) {
        return topic.type() == TopicType.LITE;
    }

    /** Empty if its channels stay. */
    public static Optional<Duration> expiration(TopicConfig topic) {
        return TopicAttributes.CHANNEL_EXPIRATION
                .in(topic.attributes())
                .filter(minutes -> minutes > 0 && isLite(topic))
                .map(Duration::ofMinutes);
    }

    /** The parent whose channels the group reads; empty for other groups. */
    public static String boundTopic(SubscriptionGroupConfig group) {
        return group.attributes().getOrDefault(BIND_TOPIC, "");
    }

    public static boolean isExclusive(SubscriptionGroupConfig group) {
        return EXCLUSIVE.equals(group.attributes().get(MODEL));
    }

    /** As in RocketMQ, any value counts. */
    public static boolean isWildcard(SubscriptionGroupConfig group) {
        return group.attributes().containsKey(WILDCARD);
    }

    public static boolean isOn(SubscriptionGroupConfig group, String key) {
        return Boolean.parseBoolean(group.attributes().get(key));
    }

    /** The most channels of one client; empty unless the group sets a limit. */
    public static OptionalInt clientQuota(SubscriptionGroupConfig group) {
        long quota = GroupAttributes.CLIENT_QUOTA.in(group.attributes()).orElse(-1L);
        return quota < 0 ? OptionalInt.empty() : OptionalInt.of((int) quota);
    }
}
