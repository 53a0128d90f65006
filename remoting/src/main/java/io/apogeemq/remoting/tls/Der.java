package io.apogeemq.remoting.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * One value in the encoding of keys and certificates (X.690), for which the JDK has no public API.
 *
 * <pre>
 * tag, 1 byte | length: one byte below 128, or 128 + n and then n bytes | content
 * </pre>
 *
 * <p>Errors: {@link IllegalArgumentException} for malformed input.
 */
final class Der {
    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int OID = 0x06;
    static final int UTC_TIME = 0x17;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;

    private static final int LONG_FORM = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    private final int tag;
    private final byte[] content;

    Der(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    /** A value that consists of others. */
    static Der of(int tag, Der... parts) {
        var content = new ByteArrayOutputStream();
        for (Der part : parts) {
            content.writeBytes(part.encoded());
        }
        return new Der(tag, content.toByteArray());
    }

    static Der sequence(Der... parts) {
        return of(SEQUENCE, parts);
    }

    /** An object identifier, from its content in hexadecimal. */
    static Der oid(String hex) {
        return new Der(OID, HexFormat.of().parseHex(hex));
    }

    /** The first value in the bytes. */
    static Der parse(byte[] bytes) {
        return read(ByteBuffer.wrap(bytes));
    }

    private static Der read(ByteBuffer in) {
        try {
            int tag = Byte.toUnsignedInt(in.get());
            int length = Byte.toUnsignedInt(in.get());
            if (length >= LONG_FORM) {
                int lengthBytes = length - LONG_FORM;
                require(lengthBytes <= MAX_LENGTH_BYTES);
                length = 0;
                for (int i = 0; i < lengthBytes; i++) {
                    length = (length << 8) | Byte.toUnsignedInt(in.get());
                }
            }
            require(length <= in.remaining());
            byte[] content = new byte[length];
            in.get(content);
            return new Der(tag, content);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed DER", e);
        }
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("malformed DER");
        }
    }

    int tag() {
        return tag;
    }

    byte[] content() {
        return content;
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    /** The values that this one consists of. */
    List<Der> parts() {
        List<Der> parts = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining(); ) {
            parts.add(read(in));
        }
        return parts;
    }

    Der part(int index) {
        List<Der> parts = parts();
        require(index < parts.size());
        return parts.get(index);
    }

    byte[] encoded() {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_FORM) {
            out.write(content.length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / 8;
            out.write(LONG_FORM + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(content.length >> (8 * i));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
