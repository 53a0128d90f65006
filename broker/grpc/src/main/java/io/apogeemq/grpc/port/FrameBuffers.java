package io.apogeemq.grpc.port;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * The allocator of gRPC's connections. One response takes six buffers of a few bytes, which the heap gives more cheaply
 * than the pool. {@link JoinedFrames} copies them right away.
 */
public final class FrameBuffers extends AbstractByteBufAllocator {
    private static final int SMALL_BYTES = 512;

    /** Netty names no size for a block of headers, and ours are short. */
    private static final int FIRST_BYTES = 32;

    private final ByteBufAllocator pool;

    public FrameBuffers(ByteBufAllocator pool) {
        super(true);
        this.pool = pool;
    }

    @Override
    public ByteBuf buffer() {
        return buffer(FIRST_BYTES);
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return buffer(bytes, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf buffer(int bytes, int maxBytes) {
        return bytes <= SMALL_BYTES ? newHeapBuffer(bytes, maxBytes) : pool.buffer(bytes, maxBytes);
    }

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int maxBytes) {
        return bytes <= SMALL_BYTES
                ? new UnpooledHeapByteBuf(this, bytes, maxBytes)
                : pool.heapBuffer(bytes, maxBytes);
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int maxBytes) {
        return pool.directBuffer(bytes, maxBytes);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return pool.isDirectBufferPooled();
    }
}
