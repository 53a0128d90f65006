package io.apogeemq.broker.redelivery;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordLayout;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Makes the properties of a copy fit into a record. A producer may have used all the room, so what
 * brokers and clients add for information gives way. The application's properties never do.
 */
public final class PropertyRoom {
    private static final int MAX_BYTES =
            MessageProperties.MAX_BYTES - RecordLayout.RECORD_CRC_BYTES;

    /** Least useful first. */
    private static final List<String> INFORMATIVE =
            List.of(
                    PropertyKeys.WAIT,
                    PropertyKeys.MIN_OFFSET,
                    PropertyKeys.MAX_OFFSET,
                    PropertyKeys.CONSUME_START_TIME,
                    PropertyKeys.RECONSUME_TIME,
                    PropertyKeys.MAX_RECONSUME_TIMES,
                    PropertyKeys.TIMER_ENQUEUE_MS,
                    PropertyKeys.TIMER_DEQUEUE_MS,
                    PropertyKeys.TIMER_ROLL_TIMES,
                    PropertyKeys.DLQ_ORIGIN_MESSAGE_ID,
                    PropertyKeys.DLQ_ORIGIN_TOPIC,
                    PropertyKeys.REDRIVEN_MESSAGE_ID,
                    PropertyKeys.REDRIVEN_FROM,
                    PropertyKeys.ORIGIN_MESSAGE_ID,
                    PropertyKeys.TRACE_ON,
                    PropertyKeys.REGION,
                    PropertyKeys.CLUSTER,
                    PropertyKeys.TRANSACTION_CHECK_TIMES);

    private static final List<String> OF_A_RETRY =
            List.of(PropertyKeys.DELAY, PropertyKeys.RETRY_TOPIC);

    private PropertyRoom() {}

    /** Whether a record holds these encoded properties, and its checksum. */
    public static boolean fits(byte[] properties) {
        return properties.length < MAX_BYTES
                || (properties.length == MAX_BYTES
                        && properties[MAX_BYTES - 1] == MessageProperties.VALUE_END);
    }

    /** Leaves out informative properties as far as needed. That may not be enough. */
    public static byte[] trimmed(byte[] properties) {
        return fits(properties) ? properties : without(properties, INFORMATIVE);
    }

    /** For dead letters and redrives: as a last resort, also leaves out where the message came from. */
    public static byte[] trimmedFully(byte[] properties) {
        return without(trimmed(properties), OF_A_RETRY);
    }

    private static byte[] without(byte[] properties, List<String> names) {
        byte[] kept = properties;
        for (int i = 0; i < names.size() && !fits(kept); i++) {
            kept = PropertyScanner.without(kept, names.get(i).getBytes(StandardCharsets.US_ASCII));
        }
        return kept;
    }
}
