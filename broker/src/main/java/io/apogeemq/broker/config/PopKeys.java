package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;

/** Settings of POP consumption. */
public final class PopKeys {
    /** Any text is accepted, as in RocketMQ, where all but "true" means false. */
    public static final ConfigKey ENABLE_RETRY_TOPIC_V2 =
            ConfigKey.string("enableRetryTopicV2")
                    .defaultsTo("false")
                    .reloadable()
                    .means(
                            "true: popped messages are retried through %RETRY%group+topic, not %RETRY%group_topic; both are always read")
                    .build();

    public static final ConfigKey MAX_POP_LEASES_PER_GROUP =
            ConfigKey.integer("maxPopLeasesPerGroup")
                    .defaultsTo(100_000)
                    .range(1, 1_000_000)
                    .reloadable()
                    .means(
                            "messages that a group may have popped and not acknowledged; at the limit its pops wait")
                    .build();

    public static final ConfigKey MAX_POP_LEASES =
            ConfigKey.integer("maxPopLeases")
                    .defaultsTo(500_000)
                    .range(1, 10_000_000)
                    .reloadable()
                    .means("the same for all groups together")
                    .build();

    private PopKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {ENABLE_RETRY_TOPIC_V2, MAX_POP_LEASES_PER_GROUP, MAX_POP_LEASES};
    }
}
