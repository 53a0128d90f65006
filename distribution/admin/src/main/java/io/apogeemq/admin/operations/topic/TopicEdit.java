package io.apogeemq.admin.operations.topic;

import io.apogeemq.admin.operations.AttributeChanges;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Changes some settings of a topic on one broker, and keeps all others. */
public final class TopicEdit {
    private TopicEdit() {}

    /** Asks the broker, not the route: wipeWritePerm changes what the route says. */
    public static TopicConfig present(AdminClient admin, String address, String topic) {
        return admin.cluster()
                .contents(address)
                .topic(topic)
                .orElseThrow(
                        () ->
                                new MqException(
                                        ErrorCategory.CALLER,
                                        "broker '"
                                                + address
                                                + "' does not have topic '"
                                                + topic
                                                + "'; 'mqadmin topicRoute' lists its brokers"));
    }

    /** Throws if {@link #apply} would need {@code dropUnconsumed}, and changes nothing. */
    public static void requireHarmless(
            AdminClient admin,
            String address,
            String topic,
            UnaryOperator<TopicConfig> edit,
            Map<String, String> attributes) {
        TopicConfig edited = edit.apply(present(admin, address, topic));
        var changes = AttributeChanges.signed(edited.attributes(), attributes);
        LossChecks.ofUpdate(admin, address, List.of(edited.withAttributes(changes)));
    }

    /**
     * Returns the settings before the change.
     *
     * @param attributes those to change; an empty value removes one
     * @param dropUnconsumed whether the change may hide or drop unconsumed messages
     */
    public static TopicConfig apply(
            AdminClient admin,
            String address,
            String topic,
            UnaryOperator<TopicConfig> edit,
            Map<String, String> attributes,
            boolean dropUnconsumed) {
        TopicConfig before = present(admin, address, topic);
        TopicConfig after = edit.apply(before);
        String changes =
                AttributeChanges.text(AttributeChanges.signed(before.attributes(), attributes));
        if (!after.equals(before) || !changes.isEmpty()) {
            admin.topics().update(address, after, changes, dropUnconsumed);
        }
        return before;
    }
}
