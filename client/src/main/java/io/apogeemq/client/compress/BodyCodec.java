package io.apogeemq.client.compress;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.ZstdInputStream;
import io.apogeemq.client.error.BodyCodecException;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.SysFlag;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;

/**
 * Compresses message bodies, and decompresses them with a size limit.
 *
 * <pre>{@code
 * byte[] small = BodyCodec.compress(CompressionType.ZLIB, body);
 * byte[] body = BodyCodec.decompress(CompressionType.ZLIB, small, BodyCodec.DEFAULT_MAX_BYTES);
 * }</pre>
 *
 * <p>A few kilobytes of zlib can expand to gigabytes. Decompression stops at the caller's limit,
 * and allocates memory for actual output, never by a size field of the input. Zstd's window
 * is limited to 128 MiB by the library, and takes memory only as it fills with output.
 *
 * <p>Applications may have older versions of the libraries, so this class uses only what zstd-jni
 * 1.5.2 and lz4-java 1.8 have.
 *
 * <p>Threads: safe for any thread. Errors: {@link BodyCodecException}.
 */
public final class BodyCodec {
    /** Default limit for decompressed bodies, far above what brokers accept uncompressed. */
    public static final int DEFAULT_MAX_BYTES = 32 * 1024 * 1024;

    /**
     * @deprecated use {@link #DEFAULT_MAX_BYTES}
     */
    @Deprecated public static final int USUAL_MOST_BYTES = DEFAULT_MAX_BYTES;

    private static final int ZLIB_LEVEL = 5; // as in Apache's client
    private static final int ZSTD_LEVEL = 3;
    private static final int CHUNK_BYTES = 8 * 1024;

    private BodyCodec() {}

    /** Compresses a body. */
    public static byte[] compress(CompressionType type, byte[] body) {
        try {
            return switch (type) {
                case ZLIB -> deflate(body);
                case LZ4 -> lz4(body);
                case ZSTD -> Zstd.compress(body, ZSTD_LEVEL);
            };
        } catch (IOException e) { // the streams write to memory
            throw new BodyCodecException("body cannot be compressed with " + type, e);
        }
    }

    /**
     * Decompresses a body.
     *
     * @param maxBytes limit of the decompressed size
     * @throws BodyCodecException if the input is damaged or its output exceeds the limit
     */
    public static byte[] decompress(CompressionType type, byte[] compressed, int maxBytes) {
        try (InputStream in = reader(type, compressed)) {
            return readAll(in, type, compressed.length, maxBytes);
        } catch (IOException | ZstdException e) {
            throw new BodyCodecException(
                    "body of "
                            + compressed.length
                            + " bytes is not what "
                            + type
                            + " makes: "
                            + e.getMessage(),
                    e);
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

    private static InputStream reader(CompressionType type, byte[] compressed) throws IOException {
        InputStream in = new ByteArrayInputStream(compressed);
        return switch (type) {
            case ZLIB -> new InflaterInputStream(in);
            case LZ4 -> new LZ4FrameInputStream(in);
            case ZSTD -> new ZstdInputStream(in);
        };
    }

    private static byte[] readAll(
            InputStream in, CompressionType type, int compressedBytes, int maxBytes)
            throws IOException {
        ByteArrayOutputStream out =
                new ByteArrayOutputStream(Math.min(maxBytes, Math.max(64, compressedBytes * 2)));
        byte[] chunk = new byte[CHUNK_BYTES];
        int got;
        while ((got = in.read(chunk)) >= 0) {
            if (got > maxBytes - out.size()) {
                throw new BodyCodecException(
                        "body of "
                                + compressedBytes
                                + " bytes "
                                + type
                                + " decompresses to more than the "
                                + maxBytes
                                + " bytes allowed; raise the limit if such bodies are expected");
            }
            out.write(chunk, 0, got);
        }
        return out.toByteArray();
    }

    private static byte[] deflate(byte[] body) {
        Deflater deflater = new Deflater(ZLIB_LEVEL);
        try {
            deflater.setInput(body);
            deflater.finish();
            ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 2 + 64);
            byte[] chunk = new byte[CHUNK_BYTES];
            while (!deflater.finished()) {
                out.write(chunk, 0, deflater.deflate(chunk));
            }
            return out.toByteArray();
        } finally {
            deflater.end(); // frees native memory
        }
    }

    private static byte[] lz4(byte[] body) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 2 + 64);
        try (LZ4FrameOutputStream frame =
                new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB)) {
            frame.write(body);
        }
        return out.toByteArray();
    }
}
