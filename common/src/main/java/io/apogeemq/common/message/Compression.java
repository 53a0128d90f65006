package io.apogeemq.common.message;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStream;
import io.apogeemq.common.error.ErrorCategory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;

/**
 * Compresses the bodies of records, and decompresses them with a size limit. The formats are those
 * of Apache's clients: zlib stream, LZ4 frame, zstd frame.
 *
 * <p>A few kilobytes can expand to gigabytes. Decompression stops at the caller's limit, and
 * allocates memory for actual output, never by a size field of the input. Zstd's window is limited
 * to 128 MiB by the library, and takes memory only as it fills with output.
 *
 * <p>Applications may have older versions of the libraries, so this class uses only what zstd-jni
 * 1.5.2 and lz4-java 1.8 have.
 *
 * <p>Threads: safe for any thread.
 */
public final class Compression {
    private static final int ZLIB_LEVEL = 5; // as in Apache's client
    private static final int ZSTD_LEVEL = 3;

    /** Takes half the time of level 3, for a size within a few percent of it. */
    private static final int ZSTD_BATCH_LEVEL = 1;

    /** Logs and JSON rarely shrink more, so their output needs no second buffer. */
    private static final int EXPECTED_RATIO = 8;

    private static final int MAX_FIRST_BYTES = 1024 * 1024;

    private Compression() {}

    /** Compresses the first {@code length} bytes. */
    public static byte[] compress(CompressionType type, byte[] plain, int length) {
        try {
            return switch (type) {
                case ZLIB -> zlib(plain, length);
                case LZ4 -> lz4(plain, length);
                case ZSTD -> zstd(plain, length, ZSTD_LEVEL);
            };
        } catch (IOException e) { // the streams write to memory
            throw new UncheckedIOException(e);
        }
    }

    /** As {@link #compress}, but in favour of speed, since a producer's next batch waits for it. */
    public static byte[] compressBatch(CompressionType type, byte[] plain, int length) {
        return type == CompressionType.ZSTD
                ? zstd(plain, length, ZSTD_BATCH_LEVEL)
                : compress(type, plain, length);
    }

    /** Compresses one array after the other to zstd frames, and allocates only those. Confined to one thread. */
    public static final class ZstdFrames {
        private byte[] room = new byte[0];

        /** The frame of the first {@code length} bytes. */
        public byte[] of(byte[] plain, int length, int level) {
            int bound = (int) Zstd.compressBound(length);
            if (room.length < bound) {
                room = new byte[Math.max(bound, (int) Zstd.compressBound(plain.length))];
            }
            long size = Zstd.compressByteArray(room, 0, room.length, plain, 0, length, level);
            return Arrays.copyOf(room, (int) size);
        }
    }

    /**
     * Decompresses a body.
     *
     * @return a buffer whose array starts with the output, and may be longer
     * @throws RecordFormatException (caller) if the input is damaged or its output exceeds the limit
     */
    public static ByteBuffer decompress(CompressionType type, byte[] compressed, int maxBytes) {
        if (type == CompressionType.ZSTD) {
            try (ZstdWorkspace zstd = ZstdWorkspace.borrow()) {
                ByteBuffer plain = zstd.decompressOrNull(compressed, maxBytes, byte[]::new);
                if (plain != null) {
                    return plain;
                }
            }
        }
        return streamed(type, compressed, maxBytes);
    }

    /** As {@link #decompress}, but the output is only valid until the reader returns. */
    static <T> T readPlain(
            CompressionType type, byte[] compressed, int maxBytes, Function<ByteBuffer, T> reader) {
        if (type == CompressionType.ZSTD) {
            try (ZstdWorkspace zstd = ZstdWorkspace.borrow()) {
                ByteBuffer plain = zstd.decompressOrNull(compressed, maxBytes, zstd::room);
                if (plain != null) {
                    return reader.apply(plain);
                }
            }
        }
        return reader.apply(streamed(type, compressed, maxBytes));
    }

    private static ByteBuffer streamed(CompressionType type, byte[] compressed, int maxBytes) {
        ByteBuffer plain;
        boolean hasMore;
        try (InputStream in = reader(type, compressed)) {
            plain = read(in, compressed.length, maxBytes);
            hasMore = plain.limit() == maxBytes && in.read() >= 0;
        } catch (IOException | RuntimeException e) { // the libraries throw many kinds
            throw refused(compressed, "is not what " + type + " makes: " + e.getMessage());
        }
        if (hasMore) {
            throw refused(
                    compressed,
                    type
                            + " decompresses to more than the "
                            + maxBytes
                            + " bytes allowed; raise the limit if such bodies are expected");
        }
        return plain;
    }

    private static InputStream reader(CompressionType type, byte[] compressed) throws IOException {
        InputStream in = new ByteArrayInputStream(compressed);
        return switch (type) {
            case ZLIB -> new InflaterInputStream(in);
            case LZ4 -> new LZ4FrameInputStream(in);
            case ZSTD -> new ZstdInputStream(in);
        };
    }

    private static ByteBuffer read(InputStream in, int compressedBytes, int maxBytes)
            throws IOException {
        long expected = Math.min(MAX_FIRST_BYTES, 64 + (long) EXPECTED_RATIO * compressedBytes);
        byte[] plain = new byte[(int) Math.min(maxBytes, expected)];
        int length = in.readNBytes(plain, 0, plain.length);
        while (length == plain.length && length < maxBytes) {
            plain = Arrays.copyOf(plain, (int) Math.min(maxBytes, 2L * length));
            length += in.readNBytes(plain, length, plain.length - length);
        }
        return ByteBuffer.wrap(plain, 0, length);
    }

    private static byte[] zstd(byte[] plain, int length, int level) {
        try (ZstdWorkspace zstd = ZstdWorkspace.borrow()) {
            return zstd.compress(plain, length, level);
        }
    }

    private static byte[] zlib(byte[] plain, int length) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(length / 2 + 64);
        Deflater deflater = new Deflater(ZLIB_LEVEL);
        try (OutputStream stream = new DeflaterOutputStream(out, deflater, 8 * 1024)) {
            stream.write(plain, 0, length);
        } finally {
            deflater.end(); // frees native memory
        }
        return out.toByteArray();
    }

    private static byte[] lz4(byte[] plain, int length) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(length / 2 + 64);
        try (OutputStream frame =
                new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB)) {
            frame.write(plain, 0, length);
        }
        return out.toByteArray();
    }

    private static RecordFormatException refused(byte[] compressed, String problem) {
        return new RecordFormatException(
                ErrorCategory.CALLER, "body of " + compressed.length + " bytes " + problem);
    }
}
