package io.apogeemq.broker.redelivery;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A copy to be appended: its source, and what differs from it. Body, flag, and time and host of
 * birth are those of the source.
 *
 * @param sysFlag without the bits for IPv6 hosts: the store sets those
 * @param properties encoded
 */
public record Copy(
        SourceRecord source,
        String topic,
        int queueId,
        int sysFlag,
        int reconsumeTimes,
        byte[] properties) {

    /** A copy to another queue without other changes. */
    public static Copy of(SourceRecord source, String topic, int queueId) {
        int sysFlag = source.sysFlag() & ~(SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6);
        // RocketMQ keeps no room for a checksum.
        byte[] properties = PropertyRoom.trimmed(source.encodedProperties());
        var copy = new Copy(source, topic, queueId, sysFlag, source.reconsumeTimes(), properties);
        // That mark is only true of the record that has it.
        return source.isCopy() ? copy.without(PropertyKeys.CARRIED_FROM) : copy;
    }

    /** A copy to the queue that the message was sent to; empty if its properties name none. */
    public static Optional<Copy> toRealTopic(SourceRecord source) {
        String topic = source.property(PropertyKeys.REAL_TOPIC);
        String queueId = source.property(PropertyKeys.REAL_QUEUE_ID);
        if (topic.isEmpty()) {
            return Optional.empty();
        }
        try {
            Copy copy = of(source, topic, Integer.parseInt(queueId));
            // The delay of a retry is not the application's: it must not count if that sends it on.
            return Optional.of(TopicName.isRetry(topic) ? copy.without(PropertyKeys.DELAY) : copy);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Without the properties of these names. */
    public Copy without(String... names) {
        byte[] kept = properties;
        for (String name : names) {
            kept = PropertyScanner.without(kept, name.getBytes(StandardCharsets.US_ASCII));
        }
        return withEncoded(kept);
    }

    /** Sets a property. The others keep their bytes: decoding would inflate what is not UTF-8. */
    public Copy with(String name, String value) {
        return without(name)
                .withMoreProperties(MessageProperties.EMPTY.with(name, value).encodeToBytes());
    }

    /** See {@link PropertyRoom#trimmed}. */
    public Copy trimmed() {
        return withEncoded(PropertyRoom.trimmed(properties));
    }

    /** See {@link PropertyRoom#trimmedFully}. */
    public Copy trimmedFully() {
        return withEncoded(PropertyRoom.trimmedFully(properties));
    }

    /** Whether a record has room for the properties. */
    public boolean fits() {
        return PropertyRoom.fits(properties);
    }

    private Copy withEncoded(byte[] changed) {
        return new Copy(source, topic, queueId, sysFlag, reconsumeTimes, changed);
    }

    /**
     * Adds properties without parsing the others: of equal names, the last one counts.
     *
     * @param encoded in the format of {@link MessageProperties}
     */
    public Copy withMoreProperties(byte[] encoded) {
        int length = properties.length;
        boolean isOpen = length > 0 && properties[length - 1] != MessageProperties.VALUE_END;
        int start = isOpen ? length + 1 : length;
        byte[] all = Arrays.copyOf(properties, start + encoded.length);
        if (isOpen) {
            all[length] = MessageProperties.VALUE_END;
        }
        System.arraycopy(encoded, 0, all, start, encoded.length);
        return new Copy(source, topic, queueId, sysFlag, reconsumeTimes, all);
    }

    public Copy withReconsumeTimes(int times) {
        return new Copy(source, topic, queueId, sysFlag, times, properties);
    }

    public Copy withSysFlag(int flags) {
        return new Copy(source, topic, queueId, flags, reconsumeTimes, properties);
    }
}
