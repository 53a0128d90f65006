package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Objects;
import java.util.Set;

/**
 * Selects dead letters of a group; a message must satisfy all conditions.
 *
 * @param ids ids assigned by the producer, or offset ids of the dead letters; none: any
 * @param key one of the message's keys; empty: any
 * @param originTopic topic that the group consumed the message from; empty: any
 * @param beginMillis first time at which it became a dead letter
 * @param endMillis last time, inclusive
 */
@Wire.Default
public record DeadLetterFilter(
        Set<String> ids,
        String key,
        String originTopic,
        long beginMillis,
        @Wire.Default(Long.MAX_VALUE) long endMillis)
        implements BoundBody {

    /** Selects all dead letters. */
    public static final DeadLetterFilter ALL =
            new DeadLetterFilter(Set.of(), "", "", 0, Long.MAX_VALUE);

    public DeadLetterFilter {
        ids = Set.copyOf(ids);
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(originTopic, "originTopic");
    }

    /**
     * Whether a dead letter is selected.
     *
     * @param offsetId its offset id
     */
    public boolean matches(MessageProperties properties, String offsetId, long storeMillis) {
        long deadSince = CarriedFrom.deadSince(properties, storeMillis);
        return deadSince >= beginMillis
                && deadSince <= endMillis
                && (ids.isEmpty()
                        || ids.contains(offsetId)
                        || ids.contains(properties.getOr(PropertyKeys.UNIQUE_KEY, offsetId)))
                && (key.isEmpty()
                        || Message.splitKeys(properties.getOr(PropertyKeys.KEYS, "")).contains(key))
                && (originTopic.isEmpty() || originTopic.equals(originTopic(properties)));
    }

    /** The topic that the group consumed a dead letter from; empty if it is unknown. */
    public static String originTopic(MessageProperties properties) {
        return properties.getOr(
                PropertyKeys.DLQ_ORIGIN_TOPIC, properties.getOr(PropertyKeys.RETRY_TOPIC, ""));
    }
}
