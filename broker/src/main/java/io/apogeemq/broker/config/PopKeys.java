package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.protocol.pop.RequestMode;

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

    public static final ConfigKey DEFAULT_MESSAGE_REQUEST_MODE =
            ConfigKey.oneOf("defaultMessageRequestMode", RequestMode.Mode.class)
                    .defaultsTo("PULL")
                    .lenient()
                    .reloadable()
                    .means(
                            "for consumers that ask the broker for their queues, unless `mqadmin setConsumeMode` has set a mode")
                    .build();

    public static final ConfigKey DEFAULT_POP_SHARE_QUEUE_NUM =
            ConfigKey.integer("defaultPopShareQueueNum")
                    .defaultsTo(-1)
                    .range(Integer.MIN_VALUE, Integer.MAX_VALUE)
                    .lenient()
                    .reloadable()
                    .means(
                            "with that default, a member also pops the queues of so many others; 0 or less: of all")
                    .build();

    public static final ConfigKey MAX_POP_LEASES_PER_GROUP =
            ConfigKey.integer("maxPopLeasesPerGroup")
                    .defaultsTo(100_000)
                    .range(1, 1_000_000)
                    .reloadable()
                    .means(
                            "messages that a group may have popped and neither acknowledged nor put off; at the limit its pops wait")
                    .build();

    public static final ConfigKey MAX_POP_LEASES =
            ConfigKey.integer("maxPopLeases")
                    .defaultsTo(10_000_000)
                    .range(1, 10_000_000)
                    .reloadable()
                    .means(
                            "the same for all groups together; the memory limits usually apply first")
                    .build();

    public static final ConfigKey PRIORITY_ORDER_ASC =
            ConfigKey.bool("priorityOrderAsc")
                    .defaultsTo("true")
                    .lenient()
                    .reloadable()
                    .means(
                            "true: in a priority topic, higher numbers are more urgent; false: 0 is the most urgent")
                    .build();

    public static final ConfigKey POP_FROM_RETRY_PROBABILITY_FOR_PRIORITY =
            ConfigKey.integer("popFromRetryProbabilityForPriority")
                    .defaultsTo(0)
                    .range(0, 100)
                    .lenient()
                    .reloadable()
                    .means(
                            "percentage of the pops in priority order that read the retries of all levels first; in the others a retry comes with its level")
                    .build();

    public static final ConfigKey MAX_POP_LOOK_AHEAD =
            ConfigKey.integer("maxPopLookAhead")
                    .defaultsTo(5_000)
                    .range(1, 100_000)
                    .reloadable()
                    .means(
                            "for groups with order=key: messages of a queue that may wait for their keys while later ones are popped")
                    .build();

    private PopKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {
            ENABLE_RETRY_TOPIC_V2,
            DEFAULT_MESSAGE_REQUEST_MODE,
            DEFAULT_POP_SHARE_QUEUE_NUM,
            PRIORITY_ORDER_ASC,
            POP_FROM_RETRY_PROBABILITY_FOR_PRIORITY,
            MAX_POP_LEASES_PER_GROUP,
            MAX_POP_LEASES,
            MAX_POP_LOOK_AHEAD
        };
    }
}
