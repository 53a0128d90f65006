package io.apogeemq.broker.send;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.ByteSearch;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.topic.TopicName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Refuses a batch with a message that has to wait, since all messages of a batch arrive at once. A received
 * message that is sent on has its delay or transaction behind it.
 *
 * <p>Threads: safe for any thread. Errors: {@code RequestRefused}.
 */
final class BatchedWaits {
    private static final List<String> WAITS = PropertyKeys.Trait.WAITS.names();
    private static final byte[][] NAMES =
            Stream.concat(WAITS.stream(), Stream.of(PropertyKeys.START_DELIVER_TIME))
                    .map(it -> it.getBytes(StandardCharsets.US_ASCII))
                    .toArray(byte[][]::new);

    private final StartTimes startTimes;
    private final Clock clock;

    BatchedWaits(StartTimes startTimes, Clock clock) {
        this.startTimes = startTimes;
        this.clock = clock;
    }

    /** Takes all properties of a message. Hot: each of the names has an L or an M, which are quick to find. */
    void check(String topic, ByteBuffer text, int at, int length) {
        int end = at + length;
        if (ByteSearch.first(text, at, end, (byte) 'L') == end
                && ByteSearch.first(text, at, end, (byte) 'M') == end) {
            return;
        }
        for (byte[] name : NAMES) {
            if (PropertyScanner.find(text, at, length, name) != PropertyScanner.NOT_FOUND) {
                byte[] copy = new byte[length];
                text.get(at, copy);
                check(topic, copy, 0, length);
                return;
            }
        }
    }

    /** The same for a message that is likely to have such a property. */
    void check(String topic, byte[] text, int at, int length) {
        MessageProperties properties = MessageProperties.parse(text, at, length);
        for (String name : WAITS) {
            if (holdsBack(name, properties) && !TopicName.isDeadLetter(topic)) {
                throw IllegalMessage.waitsInBatch(name);
            }
        }
        long startTime = StartTimes.parse(properties.getOr(PropertyKeys.START_DELIVER_TIME, "0"));
        if (startTimes.isAhead(topic, startTime)) {
            startTimes.cannotWait(topic, "it is in a batch");
        }
    }

    private boolean holdsBack(String name, MessageProperties properties) {
        String value = properties.getOr(name, "");
        boolean isTime = name.equals(PropertyKeys.TIMER_DELIVER_MS);
        if (value.isEmpty() || (!isTime && wasReceived(properties))) {
            return false;
        }
        return name.equals(PropertyKeys.TRANSACTION_PREPARED)
                ? Boolean.parseBoolean(value)
                : StartTimes.parse(value) > (isTime ? clock.millis() : 0);
    }

    private static boolean wasReceived(MessageProperties properties) {
        return properties.has(PropertyKeys.REAL_TOPIC)
                || properties.has(PropertyKeys.TRANSACTION_ID)
                || properties.has(PropertyKeys.TIMER_OUT_MS);
    }
}
