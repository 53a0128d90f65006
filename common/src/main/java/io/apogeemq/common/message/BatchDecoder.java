package io.apogeemq.common.message;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.MessageQueue;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Iterates over the messages in the body of a batch send without copying.
 *
 * <pre>
 * one message; the next follows directly, there is no count
 *   0      int32  size of this message including this field
 *   4      int32  magic, 0
 *   8      int32  body checksum, 0
 *  12      int32  flag of the application
 *  16      int32  body length, then the body
 *  20 + n  int16  properties length, then the properties
 * </pre>
 *
 * Source: wire spec, "Sending", batch body. Positions are absolute indexes into the buffer, whose
 * own position is not changed.
 *
 * <p>Threads: confined to its creator. Errors: {@link #next} throws {@link RecordFormatException}
 * (caller) for inconsistent sizes.
 */
public final class BatchDecoder {

    private final ByteBuffer in;
    private int nextPosition;
    private int bodyPosition;
    private int bodyLength;
    private int flag;
    private int propertiesPosition;
    private int propertiesLength;

    /** Reads from the buffer's position to its limit. */
    public BatchDecoder(ByteBuffer in) {
        this.in = in;
        this.nextPosition = in.position();
    }

    /** Advances to the next message; returns false at the end. */
    public boolean next() {
        int start = nextPosition;
        if (start == in.limit()) {
            return false;
        }
        nextPosition = start + sizeAt(in, start);
        flag = in.getInt(start + 12);
        bodyPosition = start + 20;
        bodyLength = in.getInt(start + 16);
        propertiesPosition = start + 22 + bodyLength;
        propertiesLength = nextPosition - propertiesPosition;
        return true;
    }

    /** Checks the lengths of the message at this index, and returns its size. */
    static int sizeAt(ByteBuffer in, int start) {
        int available = in.limit() - start;
        if (available < BatchEncoder.FIXED_BYTES) {
            throw damaged("size", available, available);
        }
        int size = in.getInt(start);
        if (size < BatchEncoder.FIXED_BYTES || size > available) {
            throw damaged("size", size, available);
        }
        int varying = size - BatchEncoder.FIXED_BYTES;
        int body = in.getInt(start + 16);
        if (body < 0 || body > varying) {
            throw damaged("body length", body, varying);
        }
        int properties = in.getShort(start + 20 + body);
        if (properties < 0 || properties != varying - body) {
            throw damaged("properties length", properties, varying - body);
        }
        return size;
    }

    public int flag() {
        return flag;
    }

    public int bodyPosition() {
        return bodyPosition;
    }

    public int bodyLength() {
        return bodyLength;
    }

    public int propertiesPosition() {
        return propertiesPosition;
    }

    public int propertiesLength() {
        return propertiesLength;
    }

    /** A copy of the body. */
    public byte[] body() {
        return copy(bodyPosition, bodyLength);
    }

    public MessageProperties properties() {
        return MessageProperties.parseLater(copy(propertiesPosition, propertiesLength), null);
    }

    /** The properties that reach a consumer, followed by those in {@code added}, which is shared and not copied. */
    MessageProperties properties(byte[] added, MessageQueue queueOrNull) {
        return MessageProperties.parseLater(
                copy(propertiesPosition, propertiesLength), added, queueOrNull);
    }

    private byte[] copy(int position, int length) {
        if (in.hasArray()) { // saves zeroing the copy
            int from = in.arrayOffset() + position;
            return Arrays.copyOfRange(in.array(), from, from + length);
        }
        byte[] copy = new byte[length];
        in.get(position, copy);
        return copy;
    }

    private static RecordFormatException damaged(String field, int value, int room) {
        return new RecordFormatException(
                ErrorCategory.CALLER,
                "batch cannot be read, " + field + " '" + value + "' with " + room + " bytes left");
    }
}
