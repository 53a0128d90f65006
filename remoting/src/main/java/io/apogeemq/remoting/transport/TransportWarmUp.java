package io.apogeemq.remoting.transport;

import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.NetUtil;

/** Starts an io thread and loads the code that a first request needs, without any traffic. */
public final class TransportWarmUp {
    private static final long WAIT_MILLIS = 3000;

    private TransportWarmUp() {}

    /** Opens and closes a socket, and encodes and decodes the request, which is released. */
    public static void run(EventLoops loops, RemotingCommand sample) {
        ChannelFuture registered =
                new Bootstrap()
                        .group(loops.group())
                        .channel(loops.clientChannel())
                        .option(ChannelOption.ALLOCATOR, loops.allocator())
                        .handler(new ChannelInboundHandlerAdapter())
                        .register()
                        .addListener(ChannelFutureListener.CLOSE);
        NetUtil.isValidIpV4Address("127.0.0.1"); // its class scans the network interfaces
        ByteBuf frame = loops.allocator().directBuffer();
        try {
            new FrameEncoder().encode(sample, frame);
            new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts()).decode(frame);
        } finally {
            frame.release();
            sample.release();
        }
        if (!loops.isIoThread()) {
            registered.awaitUninterruptibly(WAIT_MILLIS);
        }
    }
}
