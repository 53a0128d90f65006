package io.apogeemq.common.message;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.IntFunction;

/**
 * A context and a buffer that serve one zstd frame after the other, and so stay in the processor's cache.
 * A process keeps at most four, each with about 160 KiB of native memory and up to 1 MiB of heap.
 *
 * <p>Threads: confined to the thread that has borrowed it, until that closes it.
 */
final class ZstdWorkspace implements AutoCloseable {
    private static final int MAX_BYTES = 1024 * 1024;
    private static final Deque<ZstdWorkspace> IDLE = new LinkedBlockingDeque<>(4);

    private final ZstdDecompressCtx decompressor = new ZstdDecompressCtx();
    private byte[] buffer = {};

    private ZstdWorkspace() {}

    static ZstdWorkspace borrow() {
        ZstdWorkspace idle = IDLE.pollFirst();
        return idle != null ? idle : new ZstdWorkspace();
    }

    /** An array of at least this length, with any content. The next call may return the same. */
    byte[] room(int bytes) {
        if (bytes > MAX_BYTES) {
            return new byte[bytes];
        }
        if (buffer.length < bytes) {
            buffer = new byte[Math.min(MAX_BYTES, bytes + bytes / 4)];
        }
        return buffer;
    }

    /** The frame of the first {@code length} bytes. */
    byte[] compress(byte[] plain, int length, int level) {
        byte[] frame = room(Math.toIntExact(Zstd.compressBound(length)));
        long size = Zstd.compressByteArray(frame, 0, frame.length, plain, 0, length, level);
        return Arrays.copyOf(frame, (int) size);
    }

    /**
     * A frame that states a small size needs no stream, whose buffers and finalizer cost as much as the
     * work itself. Null for any other input, about which the stream then decides.
     *
     * @param arrays gives the array for an output of that size
     */
    @SuppressWarnings(
            "deprecation") // Apache's 4.9 client brings a zstd-jni that lacks the successor
    ByteBuffer decompressOrNull(byte[] frame, int maxBytes, IntFunction<byte[]> arrays) {
        try {
            long stated = Zstd.decompressedSize(frame);
            if (stated <= 0 || stated > Math.min(maxBytes, MAX_BYTES)) {
                return null;
            }
            byte[] plain = arrays.apply((int) stated);
            int size =
                    decompressor.decompressByteArray(
                            plain, 0, (int) stated, frame, 0, frame.length);
            return size == stated ? ByteBuffer.wrap(plain, 0, size) : null;
        } catch (RuntimeException e) {
            return null;
        }
    }

    @Override
    public void close() {
        if (!IDLE.offerFirst(this)) {
            decompressor.close();
        }
    }
}
