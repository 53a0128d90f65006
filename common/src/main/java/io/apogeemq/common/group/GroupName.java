package io.apogeemq.common.group;

import io.apogeemq.common.topic.TopicName;
import java.util.Optional;
import java.util.Set;

/**
 * Rules for group names, the topics derived from them, and built-in groups. Source: broker spec,
 * "Topics" section 3, "Groups" section 1, "Retry" section 1.
 */
public final class GroupName {
    /** Leaves room for the retry prefix in a topic name. */
    public static final int MAX_LENGTH = 120;

    public static final String DEFAULT_PRODUCER = "DEFAULT_PRODUCER";
    public static final String DEFAULT_CONSUMER = "DEFAULT_CONSUMER";
    public static final String CLIENT_INNER_PRODUCER = "CLIENT_INNER_PRODUCER";
    public static final String TOOLS_CONSUMER = "TOOLS_CONSUMER";
    public static final String SYSTEM_PREFIX = "CID_RMQ_SYS_";

    private static final Set<String> BUILT_IN =
            Set.of(
                    TOOLS_CONSUMER,
                    "FILTERSRV_CONSUMER",
                    "SELF_TEST_C_GROUP",
                    "CID_ONS-HTTP-PROXY",
                    "CID_ONSAPI_PULL",
                    "CID_ONSAPI_PERMISSION",
                    "CID_ONSAPI_OWNER",
                    "CID_RMQ_SYS_TRANS");

    private GroupName() {}

    /** Why the name is invalid; empty if it is valid. */
    public static Optional<String> problem(String group) {
        if (group.isBlank()) {
            return Optional.of("The specified group is blank.");
        }
        if (!TopicName.hasLegalCharacters(group)) {
            return Optional.of(
                    "The specified group: "
                            + group
                            + ", contains illegal characters, allowing only ^[%|a-zA-Z0-9_-]+$");
        }
        if (group.length() > MAX_LENGTH) {
            return Optional.of(
                    "The specified group: "
                            + group
                            + ", is longer than group max length "
                            + MAX_LENGTH
                            + ".");
        }
        return Optional.empty();
    }

    /** Groups that exist on every broker with default settings. */
    public static Set<String> builtIn() {
        return BUILT_IN;
    }

    /** Whether the group is internal; users cannot create or delete such groups. */
    public static boolean isSystem(String group) {
        return BUILT_IN.contains(group) || group.startsWith(SYSTEM_PREFIX);
    }

    /** Topic of messages to be redelivered to the group. */
    public static String retryTopic(String group) {
        return TopicName.RETRY_PREFIX + group;
    }

    /** Topic of messages that the group failed to consume. */
    public static String deadLetterTopic(String group) {
        return TopicName.DEAD_LETTER_PREFIX + group;
    }

    /** Topic of messages that the group popped but did not acknowledge. */
    public static String popRetryTopic(String group, String topic) {
        return TopicName.RETRY_PREFIX + group + '_' + topic;
    }

    /** The newer, unambiguous form of {@link #popRetryTopic}. */
    public static String popRetryTopicV2(String group, String topic) {
        return TopicName.RETRY_PREFIX + group + '+' + topic;
    }

    /**
     * The group of a retry or dead-letter topic; empty for any other topic. A {@link #popRetryTopic}
     * can't be told from that of a group named {@code group_topic}: only its offsets show whose it is.
     */
    public static Optional<String> ofRetryOrDeadLetterTopic(String topic) {
        if (TopicName.isRetry(topic)) {
            int plus = topic.indexOf('+');
            return Optional.of(
                    topic.substring(
                            TopicName.RETRY_PREFIX.length(), plus < 0 ? topic.length() : plus));
        }
        if (TopicName.isDeadLetter(topic)) {
            return Optional.of(topic.substring(TopicName.DEAD_LETTER_PREFIX.length()));
        }
        return Optional.empty();
    }
}
