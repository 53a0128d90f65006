package io.apogeemq.broker.subscription;

import static io.apogeemq.broker.config.BrokerConfigKeys.SUBSCRIPTION_WAIT_TIME;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.store.retention.LogHolds;
import java.time.Duration;
import java.util.Optional;

/**
 * How long messages wait for a member that wants them.
 *
 * <p>Threads: safe for any thread.
 */
record WaitTimes(Core core) {
    /** The limit that the user has set. Without one, a queue waits until its message {@link #isDue}. */
    Optional<Duration> ofQueue(String group) {
        return Optional.ofNullable(core.groups().configs().findOrNull(group))
                .flatMap(it -> GroupAttributes.SUBSCRIPTION_WAIT.in(it.attributes()))
                .or(
                        () ->
                                Optional.of(ofRetry())
                                        .filter(any -> settings().isSet(SUBSCRIPTION_WAIT_TIME)));
    }

    Duration ofRetry() {
        return settings().duration(SUBSCRIPTION_WAIT_TIME);
    }

    long ageMillis(SourceRecord message) {
        return message.ageMillis(core.host().store());
    }

    /** Whether retention is about to take a message. */
    boolean isDue(String topic, long ageMillis, long physicalOffset) {
        Duration retention =
                core.topics()
                        .configs()
                        .find(topic)
                        .flatMap(Retention::of)
                        .orElseGet(() -> RetentionKeys.read(settings()).fileReservedTime());
        LogHolds holds = core.host().store().retention().holds();
        return ageMillis > retention.toMillis() / 10 * 9
                || physicalOffset < Math.max(holds.dueBelow(), holds.wantedBelow());
    }

    private ConfigValues settings() {
        return core.host().live().values();
    }
}
