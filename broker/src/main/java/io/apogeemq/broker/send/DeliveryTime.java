package io.apogeemq.broker.send;

import io.apogeemq.broker.send.PropertyNames.Treatment;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestRefused;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Reads when a message is to be delivered.
 *
 * <p>Allocates strings, but few messages have such a property.
 *
 * <p>Threads: immutable.
 */
final class DeliveryTime {
    private final Clock clock;

    DeliveryTime(Clock clock) {
        this.clock = clock;
    }

    /**
     * The value of a property that delays a message.
     *
     * @param text contains the property in {@code [start .. end)}; its name ends at {@code nameEnd}
     * @throws RequestRefused if it is not a number
     */
    static long number(byte[] text, int start, int nameEnd, int end) {
        String value = new String(text, nameEnd + 1, end - nameEnd - 1, StandardCharsets.UTF_8);
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            String name = new String(text, start, nameEnd - start, StandardCharsets.UTF_8);
            throw IllegalMessage.notANumber(name, value);
        }
    }

    /**
     * Whether the message waits for the end of a transaction.
     *
     * @param text contains the property's value in {@code [start .. end)}
     */
    static boolean isTransactional(byte[] text, int start, int end) {
        return Boolean.parseBoolean(new String(text, start, end - start, StandardCharsets.UTF_8));
    }

    /**
     * When a message is due.
     *
     * @param kind of the property that counts
     * @return milliseconds since 1970; 0 if it is due now
     */
    long dueMillis(Treatment kind, long value) {
        long now = clock.millis();
        if (kind == Treatment.DELIVER_AT) {
            return value > now ? value : 0;
        }
        if (value <= 0) {
            return 0;
        }
        long delay = kind == Treatment.DELAY_SECONDS ? TimeUnit.SECONDS.toMillis(value) : value;
        return delay > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + delay;
    }
}
