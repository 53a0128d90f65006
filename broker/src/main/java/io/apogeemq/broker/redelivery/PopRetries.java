package io.apogeemq.broker.redelivery;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Tells apart the messages in a retry topic with an ambiguous name. {@code %RETRY%a_b} can hold both the POP retries
 * of group {@code a} for topic {@code b}, and the retries of the group {@code a_b}. The two may be different users.
 */
public final class PopRetries {
    private static final byte[] ORIGIN =
            PropertyKeys.RETRY_TOPIC.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DELAYED_FOR =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] POPPED_BY = "ORIGIN_GROUP".getBytes(StandardCharsets.US_ASCII);

    private PopRetries() {}

    /** Whether the name is ambiguous, and rules limit the sender. Hot. */
    public static boolean mayBeShared(String topic, Rights rights) {
        return TopicName.isRetry(topic) && topic.indexOf('_') >= 0 && !rights.isSuperUser();
    }

    /**
     * Whether a message is no POP retry of the popped topic: it comes from another topic, or was sent back by a
     * group that pulls, which delays it.
     */
    public static boolean isForeign(String storedIn, String popped, byte[] properties, int length) {
        String origin = origin(storedIn, properties, length);
        return (!origin.isEmpty() && !origin.equals(popped))
                || PropertyScanner.text(properties, 0, length, DELAYED_FOR).equals(storedIn);
    }

    /** The topic that a POP retry was popped from, whose rights it needs too. Empty for any other message. */
    public static Optional<String> poppedTopic(SourceRecord record) {
        if (!TopicName.isRetry(record.topic())) {
            return Optional.empty();
        }
        byte[] properties = record.encodedProperties();
        return poppedTopic(record.topic(), properties, properties.length);
    }

    /** The same for the properties of a message in a retry topic. */
    public static Optional<String> poppedTopic(String storedIn, byte[] properties, int length) {
        String origin = origin(storedIn, properties, length);
        boolean isPopRetry =
                !origin.isEmpty()
                        && storedIn.endsWith('_' + origin)
                        && !isForeign(storedIn, origin, properties, length);
        return isPopRetry ? Optional.of(origin) : Optional.empty();
    }

    /** Whether a message that is sent to a retry topic would look like a POP retry that its sender has no right to. */
    public static boolean wouldPassForAnothers(String topic, String origin, Rights rights) {
        if (!topic.endsWith('_' + origin)) {
            return false;
        }
        String group =
                topic.substring(
                        TopicName.RETRY_PREFIX.length(), topic.length() - origin.length() - 1);
        return !rights.mayJoin(group) || !rights.mayUse(origin, Rights.SUB);
    }

    /** For a request that reads or writes a whole topic: Sub on each topic whose POP retries it may hold. */
    public static void requireAllPopped(String topic, Rights rights) {
        if (mayBeShared(topic, rights) && topic.indexOf('+') < 0) {
            for (int at = topic.indexOf('_'); at >= 0; at = topic.indexOf('_', at + 1)) {
                rights.requireTopic(topic.substring(at + 1), Rights.SUB);
            }
        }
    }

    /** RocketMQ's POP retries name their group instead. Empty if they name neither. */
    private static String origin(String storedIn, byte[] properties, int length) {
        String named = PropertyScanner.text(properties, 0, length, ORIGIN);
        if (!named.isEmpty()) {
            return named;
        }
        String prefix =
                GroupName.retryTopic(PropertyScanner.text(properties, 0, length, POPPED_BY)) + '_';
        return storedIn.startsWith(prefix) ? storedIn.substring(prefix.length()) : "";
    }
}
