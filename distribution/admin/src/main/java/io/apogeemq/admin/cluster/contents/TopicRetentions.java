package io.apogeemq.admin.cluster.contents;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How long one broker keeps the messages of each topic. Immutable.
 *
 * @param ofBroker its {@code fileReservedTime}; empty if the user may not see that
 */
public record TopicRetentions(Map<String, Duration> byTopic, Optional<Duration> ofBroker) {
    private static final String SETTING = RetentionKeys.FILE_RESERVED_TIME.name();

    /** Takes two requests, however many topics there are. */
    public static TopicRetentions ask(AdminClient admin, String address) {

        Optional<Duration> ofBroker =
                Asked.of(address, () -> admin.cluster().visibleConfig(address))
                        .answer()
                        .map(it -> it.get(SETTING))
                        .map(TopicRetentions::parse);
        Map<String, Duration> byTopic = new HashMap<>();
        for (TopicConfig topic : admin.cluster().contents(address).visible().topics().values()) {
            Retention.of(topic)
                    .or(() -> ofBroker)
                    .ifPresent(it -> byTopic.put(topic.topicName(), it));
        }
        return new TopicRetentions(Map.copyOf(byTopic), ofBroker);
    }

    /** Reads a value of {@code fileReservedTime}. */
    public static Duration parse(String text) {
        List<String> words = List.of(SETTING + "=" + text);
        return RetentionKeys.read(BrokerConfigKeys.SCHEMA.resolver().words(words).resolve())
                .fileReservedTime();
    }

    /** The topic's own retention, or else the broker's. */
    public Optional<Duration> of(String topic) {
        return Optional.ofNullable(byTopic.get(topic)).or(() -> ofBroker);
    }
}
