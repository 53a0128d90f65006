package io.apogeemq.common.message;

import io.apogeemq.common.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Which of the properties that a producer gave a message of a batch reach its consumers. */
public final class BatchProperties {
    /** Set by brokers, or by the consumer of a message that is sent on. Single sends lose them too. */
    public static final List<String> NOT_FROM_PRODUCERS = PropertyKeys.Trait.STRIPPED.names();

    private static final byte[][] DROPPED =
            Stream.concat(NOT_FROM_PRODUCERS.stream(), PropertyKeys.Trait.WAITS.names().stream())
                    .map(BatchProperties::ascii)
                    .toArray(byte[][]::new);
    private static final byte[] TRANSIENT = ascii(PropertyKeys.TRANSIENT_PREFIX);

    private BatchProperties() {}

    /** Whether brokers treat the message in a batch as they do alone. Only such messages may be gathered. */
    public static boolean fitsIntoBatch(Message message) {
        return !TopicName.isRetry(message.topic())
                && !TopicName.isDeadLetter(message.topic())
                && !message.properties().anyName(name -> !PropertyKeys.Trait.BATCHED.isOf(name));
    }

    /**
     * Copies the properties of {@code text[start .. end)} that stay, each with its terminator.
     *
     * @param target has room for one byte more than the text
     * @return the number of bytes copied
     */
    public static int copyStaying(byte[] text, int start, int end, byte[] target) {
        int length = 0;
        for (int from = start; from < end; ) {
            int entryEnd = PropertyScanner.valueEnd(text, from, end);
            if (stays(text, from, entryEnd)) {
                System.arraycopy(text, from, target, length, entryEnd - from);
                length += entryEnd - from;
                target[length++] = (byte) MessageProperties.VALUE_END;
            }
            from = entryEnd + 1;
        }
        return length;
    }

    /** Whether the property {@code text[start .. end)} is well formed, and one that stays. */
    public static boolean stays(byte[] text, int start, int end) {
        int nameEnd = PropertyScanner.nameEnd(text, start, end);
        if (nameEnd == start || nameEnd >= end - 1) {
            return false;
        }
        for (byte[] name : DROPPED) {
            if (name.length == nameEnd - start && begins(text, start, name)) {
                return false;
            }
        }
        return nameEnd - start < TRANSIENT.length || !begins(text, start, TRANSIENT);
    }

    private static boolean begins(byte[] text, int start, byte[] name) {
        return text[start] == name[0]
                && Arrays.equals(text, start, start + name.length, name, 0, name.length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
