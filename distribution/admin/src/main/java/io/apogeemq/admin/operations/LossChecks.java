package io.apogeemq.admin.operations;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import java.time.Duration;
import java.util.List;

/**
 * Asks a broker whether a change would hide or drop unconsumed messages, so that a command can refuse before it changes
 * any replica set. Apache's brokers and those of earlier releases don't tell, so there every message counts.
 *
 * <p>Errors: each method throws the refusal, which names {@code --dropUnconsumed}.
 */
public final class LossChecks {
    private static final String RESERVED_TIME = RetentionKeys.FILE_RESERVED_TIME.name();

    private LossChecks() {}

    /** @param wanted their attributes are changes, by name with its sign */
    public static void ofUpdate(AdminClient admin, String address, List<TopicConfig> wanted) {
        BrokerContents broker = admin.cluster().contents(address);
        if (wanted.isEmpty() || isAnswered(() -> broker.previewTopics(wanted))) {
            return;
        }
        for (TopicConfig topic : wanted) {
            String name = topic.topicName();
            int kept = topic.readQueueNums();
            TopicConfig old = broker.topic(name).orElse(topic);
            boolean shrinks =
                    kept < old.readQueueNums() || topic.writeQueueNums() < old.writeQueueNums();
            if (shrinks && stored(broker, name, kept) > 0) {
                throw untold(address, "the removed queues of topic '" + name + "' have");
            }
        }
    }

    public static void ofDeletion(AdminClient admin, String address, String topic) {
        BrokerContents broker = admin.cluster().contents(address);
        if (!isAnswered(() -> broker.previewDeletion(topic)) && broker.topic(topic).isPresent()) {
            throw untold(address, "topic '" + topic + "' has delayed or");
        }
    }

    /** @param value empty for the removal of the stored value, which every broker checks when it is asked for that */
    public static void ofSetting(AdminClient admin, String address, String key, String value) {
        if (key.equals(RESERVED_TIME)
                && !isAnswered(() -> admin.cluster().contents(address).previewRetention(value))
                && SettingValue.of(key, value) instanceof Duration after
                && SettingValue.of(
                                key, admin.cluster().brokerConfig(address).getOrDefault(key, value))
                        instanceof Duration before
                && after.compareTo(before) < 0) {
            throw untold(address, "the lower fileReservedTime would drop");
        }
    }

    /** The messages of a topic, from this queue on. */
    public static long stored(BrokerContents broker, String topic, int firstQueueId) {
        return broker.queues(topic).entrySet().stream()
                .filter(it -> it.getKey().queueId() >= firstQueueId)
                .mapToLong(it -> it.getValue().maxOffset() - it.getValue().minOffset())
                .sum();
    }

    private static boolean isAnswered(Runnable preview) {
        try {
            preview.run();
            return true;
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                return false;
            }
            throw e;
        }
    }

    private static MqException untold(String address, String what) {
        return new MqException(
                ErrorCategory.CALLER,
                "broker '%s' does not tell whether %s unconsumed messages; nothing was changed. To go on, add --dropUnconsumed"
                        .formatted(address, what));
    }
}
