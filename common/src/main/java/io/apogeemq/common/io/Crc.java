package io.apogeemq.common.io;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** The CRC-32 (IEEE) of bytes that are all at hand. */
public final class Crc {

    private Crc() {}

    public static int of(byte[] bytes) {
        return of(bytes, bytes.length);
    }

    /** Of the first bytes. */
    public static int of(byte[] bytes, int length) {
        return of(ByteBuffer.wrap(bytes, 0, length));
    }

    /** Of the remaining bytes; the buffer's position stays. */
    public static int of(ByteBuffer bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
