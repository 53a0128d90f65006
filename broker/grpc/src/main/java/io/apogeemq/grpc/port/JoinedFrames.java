package io.apogeemq.grpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the small writes of HTTP/2 into one for each TLS record. TLS and the socket would queue, count and confirm each
 * of them alone. A write still succeeds only when the socket has taken it.
 *
 * <p>Threads: confined to the connection's io thread.
 */
public final class JoinedFrames extends ChannelOutboundHandlerAdapter {
    private static final int RECORD_BYTES = 16 * 1024;

    /** Not worth a copy. */
    private static final int LARGE_BYTES = 4096;

    private final List<ByteBuf> parts = new ArrayList<>();
    private List<ChannelPromise> promises = new ArrayList<>();
    private int bytes;
    private boolean isUnflushed = true;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf part = (ByteBuf) message;
        boolean isLarge = part.readableBytes() >= LARGE_BYTES;
        if (isLarge || bytes + part.readableBytes() > RECORD_BYTES) {
            pass(ctx);
        }
        if (isLarge) {
            isUnflushed = true;
            ctx.write(part, promise);
        } else {
            parts.add(part);
            promises.add(promise);
            bytes += part.readableBytes();
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        pass(ctx);
        if (isUnflushed) { // HTTP/2 flushes after every read, and TLS would work on nothing
            isUnflushed = false;
            ctx.flush();
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        pass(ctx);
        ctx.close(promise);
    }

    /** The closed channel fails and releases what is left. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        pass(ctx);
    }

    private void pass(ChannelHandlerContext ctx) {
        if (parts.isEmpty()) {
            return;
        }
        ByteBuf joined = allocate(ctx);
        for (ByteBuf part : parts) {
            joined.writeBytes(part, part.readerIndex(), part.readableBytes());
            part.release();
        }
        List<ChannelPromise> passed = promises;
        parts.clear();
        promises = new ArrayList<>();
        bytes = 0;
        isUnflushed = true;
        ctx.write(joined).addListener(written -> complete(passed, written.cause()));
    }

    /** Without direct memory, the next handler fails the write, and HTTP/2 ends the connection. */
    private ByteBuf allocate(ChannelHandlerContext ctx) {
        try {
            return ctx.alloc().directBuffer(bytes);
        } catch (OutOfMemoryError e) {
            return Unpooled.buffer(bytes);
        }
    }

    private static void complete(List<ChannelPromise> promises, Throwable failure) {
        for (ChannelPromise promise : promises) {
            if (failure == null) {
                promise.trySuccess();
            } else {
                promise.tryFailure(failure);
            }
        }
    }
}
