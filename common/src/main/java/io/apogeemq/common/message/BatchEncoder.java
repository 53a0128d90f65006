package io.apogeemq.common.message;

import io.apogeemq.common.error.ErrorCategory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the body of a batch send, one message after the other; see {@link BatchDecoder} for the
 * format. Topic and queue are in the request header.
 *
 * <pre>{@code
 * encoder.begin(flag, body);
 * encoder.property("KEYS", "order-4711");
 * encoder.end();
 * }</pre>
 *
 * <p>Threads: confined to one thread at a time. Hot path: allocates only when the buffer grows.
 */
public final class BatchEncoder {
    static final int FIXED_BYTES = 22;

    private static final int MAX_BYTES = Integer.MAX_VALUE - 8;
    private static final int MAX_UTF8_BYTES = 3; // per char

    /** Longer texts are encoded faster by the JDK, in spite of its copy. */
    private static final int MAX_LOOP_CHARS = 16;

    private byte[] bytes;
    private int length; // of the complete messages
    private int position; // end of the message that is being written
    private int propertiesStart;

    /**
     * @param expectedBytes initial size of the buffer
     */
    public BatchEncoder(int expectedBytes) {
        this.bytes = new byte[expectedBytes];
    }

    /**
     * Encodes a list of messages.
     *
     * @throws RecordFormatException (caller) if the properties of a message or the batch are
     *     too large
     */
    public static byte[] encode(List<Message> messages) {
        BatchEncoder encoder = new BatchEncoder(256 * messages.size());
        for (Message message : messages) {
            encoder.begin(message.flag(), message.body());
            message.properties().forEach(encoder::property);
            encoder.end();
        }
        return Arrays.copyOf(encoder.bytes, encoder.length);
    }

    /** Starts a message; an unfinished one is dropped. */
    public void begin(int flag, byte[] body) {
        position = length;
        makeRoom((long) FIXED_BYTES + body.length);
        ByteBuffer.wrap(bytes, position, FIXED_BYTES)
                .putInt(0) // set at the end
                .putInt(0)
                .putInt(0)
                .putInt(flag)
                .putInt(body.length);
        System.arraycopy(body, 0, bytes, position + 20, body.length);
        position += FIXED_BYTES + body.length;
        propertiesStart = position;
    }

    /** Appends a property to the started message. */
    public void property(String name, String value) {
        makeRoom((long) MAX_UTF8_BYTES * (name.length() + value.length()) + 2);
        putText(name);
        bytes[position++] = MessageProperties.NAME_END;
        putText(value);
        bytes[position++] = MessageProperties.VALUE_END;
    }

    /**
     * Completes the started message.
     *
     * @throws RecordFormatException (caller) if its properties are too large; it is not part of the
     *     batch then
     */
    public void end() {
        int propertiesBytes = position - propertiesStart;
        if (propertiesBytes > MessageProperties.MAX_BYTES) {
            throw tooLarge("properties of a message", propertiesBytes);
        }
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.putInt(length, position - length);
        out.putShort(propertiesStart - Short.BYTES, (short) propertiesBytes);
        length = position;
    }

    /** Number of bytes of the complete messages. */
    public int length() {
        return length;
    }

    /** The buffer, which starts with the complete messages. Not a copy. */
    public byte[] buffer() {
        return bytes;
    }

    private void putText(String text) {
        int chars = text.length();
        if (chars <= MAX_LOOP_CHARS) {
            byte[] to = bytes;
            int start = position;
            int bits = 0;
            for (int i = 0; i < chars; i++) {
                char c = text.charAt(i);
                bits |= c;
                to[start + i] = (byte) c;
            }
            if (bits < 0x80) {
                position = start + chars;
                return;
            }
        }
        putUtf8(text);
    }

    private void putUtf8(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(encoded, 0, bytes, position, encoded.length);
        position += encoded.length;
    }

    private void makeRoom(long more) {
        long needed = position + more;
        if (needed <= bytes.length) {
            return;
        }
        if (needed > MAX_BYTES) {
            throw tooLarge("batch", needed);
        }
        bytes =
                Arrays.copyOf(
                        bytes, (int) Math.min(MAX_BYTES, Math.max(needed, 2L * bytes.length)));
    }

    private static RecordFormatException tooLarge(String what, long bytes) {
        return new RecordFormatException(
                ErrorCategory.CALLER,
                what + " of a batch has " + bytes + " bytes, which is too large; split it");
    }
}
