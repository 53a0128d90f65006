package io.apogeemq.grpc.message;

import apache.rocketmq.v2.Code;
import com.github.luben.zstd.ZstdInputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.status.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;

/**
 * Unpacks compressed bodies, since the two families of clients can't read each other's formats. The
 * first bytes tell the format: SDKs call zlib GZIP too, and Apache's proxy stores GZIP as zlib.
 *
 * <p>A few kilobytes can expand to gigabytes, so a large body is measured before memory is allocated.
 *
 * <p>Errors: a {@link Refusal}, MESSAGE_BODY_TOO_LARGE or MESSAGE_CORRUPTED.
 */
public final class Bodies {
    /** Unpacking so much takes about as long as handing it to another thread and back. */
    private static final int SMALL_BYTES = 32 * 1024;

    private static final int GZIP_MAGIC = 0x1F8B; // two bytes
    private static final int ZSTD_MAGIC = 0x28B52FFD;
    private static final int LZ4_MAGIC = 0x04224D18;

    private Bodies() {}

    /** The plain body; at once if it is small, else from another thread. */
    public static CompletableFuture<ByteString> unpack(
            Client client, ByteString packed, int maxBytes) {
        if (packed.size() <= SMALL_BYTES && isDeflated(packed)) {
            int limit = Math.min(SMALL_BYTES, maxBytes);
            try (InputStream in = open(packed)) {
                byte[] plain = in.readNBytes(limit + 1);
                if (plain.length <= limit) {
                    return CompletableFuture.completedFuture(
                            UnsafeByteOperations.unsafeWrap(plain));
                }
            } catch (IOException e) {
                return CompletableFuture.failedFuture(damaged(e));
            }
        }
        return client.elsewhere(() -> unpack(packed, maxBytes));
    }

    /** Whether a compressed body is zlib or gzip. */
    public static boolean isDeflated(ByteString packed) {
        int magic = magic(packed);
        return magic != ZSTD_MAGIC && magic != LZ4_MAGIC;
    }

    /** Blocks for as long as it takes to unpack {@code maxBytes} twice. */
    static ByteString unpack(ByteString packed, int maxBytes) {
        try {
            byte[] plain = new byte[plainSize(packed, maxBytes)];
            try (InputStream in = open(packed)) {
                in.readNBytes(plain, 0, plain.length);
            }
            return UnsafeByteOperations.unsafeWrap(plain);
        } catch (Refusal e) {
            throw e;
        } catch (IOException | RuntimeException e) { // the libraries throw many kinds
            throw damaged(e);
        }
    }

    private static int plainSize(ByteString packed, int maxBytes) throws IOException {
        byte[] chunk = new byte[SMALL_BYTES];
        long size = 0;
        try (InputStream in = open(packed)) {
            for (int read = 0; read >= 0; read = in.read(chunk)) {
                size += read;
                if (size > maxBytes) {
                    throw new Refusal(
                            Code.MESSAGE_BODY_TOO_LARGE,
                            "the compressed body unpacks to more than "
                                    + maxBytes
                                    + " bytes: send less, or raise maxMessageSize");
                }
            }
        }
        return (int) size;
    }

    private static InputStream open(ByteString packed) throws IOException {
        int magic = magic(packed);
        if (magic == ZSTD_MAGIC) {
            return new ZstdInputStream(packed.newInput());
        }
        if (magic == LZ4_MAGIC) {
            return new LZ4FrameInputStream(packed.newInput());
        }
        return magic >>> Short.SIZE == GZIP_MAGIC
                ? new GZIPInputStream(packed.newInput())
                : new InflaterInputStream(packed.newInput());
    }

    private static int magic(ByteString packed) {
        return packed.size() < Integer.BYTES ? 0 : packed.asReadOnlyByteBuffer().getInt();
    }

    private static Refusal damaged(Exception cause) {
        return new Refusal(
                Code.MESSAGE_CORRUPTED,
                "the body is marked as compressed, but can't be unpacked: " + cause.getMessage());
    }
}
