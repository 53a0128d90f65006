package io.apogeemq.common.group;

/** How a group gets the messages of a topic, as far as its settings say. Its clients choose between pull and pop. */
public enum GroupKind {
    /** In any order. */
    PLAIN,
    /** Each queue in order. */
    ORDERLY,
    /** Each message group in order. */
    KEY_ORDER,
    /** Each channel in order. */
    LITE;

    public static GroupKind of(SubscriptionGroupConfig group, String topic) {
        if (topic.equals(group.attributes().get(LiteAttributes.BIND_TOPIC))) {
            return LITE;
        }
        if (KeyOrder.isSet(group)) {
            return KEY_ORDER;
        }
        return group.consumeMessageOrderly() ? ORDERLY : PLAIN;
    }
}
