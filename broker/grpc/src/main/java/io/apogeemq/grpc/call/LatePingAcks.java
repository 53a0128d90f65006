package io.apogeemq.grpc.call;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.grpc.port.JoinedFrames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.time.Duration;

/**
 * Holds back the answer to a ping with which grpc-java measures the bandwidth. Such a client pings after
 * every response unless a ping is open, and each ping costs about as much as a call. The answer leaves with
 * the first flush after a second. Pings that check the connection have other bytes, and are answered at once.
 *
 * <p>Threads: confined to the connection's io thread.
 */
public final class LatePingAcks extends ChannelOutboundHandlerAdapter {
    static final Duration DELAY = Duration.ofSeconds(1);

    private static final int FRAME_HEADER_BYTES = 9;

    /** Length 8, type PING, flag ACK, stream 0, and the number 1234. RFC 9113, section 6.7. */
    private static final byte[] ACK =
            ByteBufUtil.decodeHexDump("000008" + "06" + "01" + "00000000" + "00000000000004d2");

    private final ByteBuf ack = Unpooled.wrappedBuffer(ACK);
    private final Clock clock;
    private int restOfFrame; // its payload may look like anything
    private boolean isHeld;
    private long dueNanos;

    LatePingAcks(Clock clock) {
        this.clock = clock;
    }

    /** Adds it together with {@link JoinedFrames}, which drops the flush of a held answer. Call once gRPC serves the channel, and between two frames. */
    public static void addTo(Channel channel) {
        String http2 = channel.pipeline().context(Http2ConnectionHandler.class).name();
        channel.pipeline()
                .addBefore(http2, null, new JoinedFrames())
                .addBefore(http2, null, new LatePingAcks(Clock.SYSTEM));
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            if (restOfFrame == 0 && !isHeld && ByteBufUtil.equals(bytes, ack)) {
                isHeld = true;
                dueNanos = clock.nanoTime() + DELAY.toNanos();
                bytes.release();
                promise.trySuccess();
                return;
            }
            followFrames(bytes);
        }
        ctx.write(message, promise);
    }

    /** Netty never splits the header of a frame. */
    private void followFrames(ByteBuf bytes) {
        int next = bytes.readerIndex() + restOfFrame;
        while (next < bytes.writerIndex()) {
            next += FRAME_HEADER_BYTES + bytes.getUnsignedMedium(next);
        }
        restOfFrame = next - bytes.writerIndex();
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (isHeld && restOfFrame == 0 && clock.nanoTime() - dueNanos >= 0) {
            isHeld = false;
            ctx.write(Unpooled.wrappedBuffer(ACK));
        }
        ctx.flush();
    }
}
