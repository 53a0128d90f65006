package io.apogeemq.client.compress;

import io.apogeemq.client.error.BodyCodecException;
import io.apogeemq.common.message.Compression;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Compresses message bodies, and decompresses them with a size limit.
 *
 * <pre>{@code
 * byte[] small = BodyCodec.compress(CompressionType.ZLIB, body);
 * byte[] body = BodyCodec.decompress(CompressionType.ZLIB, small, BodyCodec.DEFAULT_MAX_BYTES);
 * }</pre>
 *
 * <p>A few kilobytes of zlib can expand to gigabytes, so decompression stops at the caller's limit.
 *
 * <p>Threads: safe for any thread. Errors: {@link BodyCodecException}.
 */
public final class BodyCodec {
    /** Default limit for decompressed bodies, far above what brokers accept uncompressed. */
    public static final int DEFAULT_MAX_BYTES = 32 * 1024 * 1024;

    private BodyCodec() {}

    /** Compresses a body. */
    public static byte[] compress(CompressionType type, byte[] body) {
        return Compression.compress(type, body, body.length);
    }

    /**
     * Decompresses a body.
     *
     * @param maxBytes limit of the decompressed size
     * @throws BodyCodecException if the input is damaged or its output exceeds the limit
     */
    public static byte[] decompress(CompressionType type, byte[] compressed, int maxBytes) {
        try {
            ByteBuffer plain = Compression.decompress(type, compressed, maxBytes);
            return Arrays.copyOf(plain.array(), plain.limit());
        } catch (RecordFormatException e) {
            throw new BodyCodecException(e.getMessage(), e);
        }
    }

    /**
     * The decompressed body of a received message.
     *
     * @param sysFlag the message's flags, which contain the compression type
     */
    public static byte[] plainBody(int sysFlag, byte[] body, int maxBytes) {
        return SysFlag.isCompressed(sysFlag)
                ? decompress(SysFlag.compressionType(sysFlag), body, maxBytes)
                : body;
    }
}
