package io.apogeemq.remoting.transport;

import io.apogeemq.remoting.balancer.Balancers;
import io.apogeemq.remoting.tls.TlsServer;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens listening and client channels with their options. */
public final class Channels {
    /** All clients come at once after a failover. Linux lowers it to net.core.somaxconn. */
    private static final int BACKLOG = 8192;

    private Channels() {}

    /**
     * Starts listening.
     *
     * @param admit chooses who serves a new connection
     */
    public static ChannelFuture listen(
            EventLoops loops,
            InetSocketAddress address,
            ConnectionOptions options,
            Function<Channel, RequestReceiver> admit) {
        ChannelFuture bound =
                listener(loops)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark(options))
                        .childHandler(accepting(loops, options, admit, true))
                        .bind(address);
        // Not in a listener, which can run after the caller has gone on and dialled the port.
        loops.ownPorts().add(bound.channel(), it -> serve(it, loops, options, admit));
        return bound;
    }

    /** Serves a channel that another listener has accepted, admitted and registered. */
    public static void serve(
            Channel accepted,
            EventLoops loops,
            ConnectionOptions options,
            RequestReceiver receiver) {
        serve(accepted, loops, options, any -> receiver);
    }

    private static void serve(
            Channel accepted,
            EventLoops loops,
            ConnectionOptions options,
            Function<Channel, RequestReceiver> admit) {
        accepted.config()
                .setAllocator(loops.allocator())
                .setWriteBufferWaterMark(waterMark(options))
                .setOption(ChannelOption.TCP_NODELAY, true);
        accepted.pipeline().addLast(accepting(loops, options, admit, false));
    }

    /** @param takesHeader of the PROXY protocol; not within the process, nor behind another listener */
    private static ChannelInitializer<Channel> accepting(
            EventLoops loops,
            ConnectionOptions options,
            Function<Channel, RequestReceiver> admit,
            boolean takesHeader) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (takesHeader && loops.balancers().lacksHeader(channel)) {
                    loops.balancers().awaitHeader(channel, () -> addHandlers(channel));
                    return;
                }
                addHandlers(channel);
                if (takesHeader) {
                    loops.balancers().skipHeader(channel);
                }
            }

            private void addHandlers(Channel channel) {
                if (Balancers.clientOf(channel) instanceof InetSocketAddress peer) {
                    equip(channel, peer, loops, options, admit.apply(channel), true);
                    if (isSocket(channel)) {
                        loops.tls().addTo(channel, TlsServer.Protocol.REMOTING);
                    }
                } else {
                    channel.close(); // it has gone already
                }
            }
        };
    }

    /** The threads and socket options of a listening channel, for any protocol. */
    public static ServerBootstrap listener(EventLoops loops) {
        return new ServerBootstrap()
                .group(loops.routing().group(), loops.group())
                .handler(closingWhileHung(loops))
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, loops.allocator());
    }

    /** Clients that keep trying would otherwise take all file descriptors. */
    private static ChannelHandler closingWhileHung(EventLoops loops) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                if (loops.areAllHung()) {
                    ((Channel) accepted).unsafe().closeForcibly();
                } else {
                    ctx.fireChannelRead(accepted);
                }
            }
        };
    }

    /** Opens sockets on these threads. */
    public static Bootstrap dialler(EventLoops loops, EventLoopGroup threads) {
        return new Bootstrap()
                .group(threads)
                .channel(loops.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true);
    }

    /**
     * Opens one channel to a server in this process, which takes no TLS there. Empty if the server is elsewhere.
     *
     * @param host as it was given, before it was resolved to the address
     */
    public static Optional<Bootstrap> diallerInProcess(
            EventLoops loops, EventLoop thread, String host, InetSocketAddress address) {
        return loops.ownPorts()
                .channelTo(host, address)
                .map(
                        channel ->
                                new Bootstrap()
                                        .group(thread)
                                        .channelFactory((ChannelFactory<Channel>) () -> channel));
    }

    /** Ends a connection for its peer, also while its io thread is stuck. Any thread. */
    public static void sever(Channel channel) {
        try {
            if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
                socket.shutdown();
            } else if (channel.unsafe() instanceof NioUnsafe nio
                    && nio.ch() instanceof SocketChannel socket) {
                socket.shutdownOutput().shutdownInput();
            }
        } catch (IOException e) {
            // It is closed already.
        }
    }

    /** Whether it takes a file descriptor. */
    public static boolean isSocket(Channel channel) {
        return !(channel instanceof InProcessChannel);
    }

    /**
     * Starts connecting; the channel's last handler is its {@link ChannelConnection}.
     *
     * @param prepare gets the channel before it connects
     */
    public static ChannelFuture connect(
            EventLoops loops,
            Bootstrap dialler,
            InetSocketAddress address,
            Duration timeout,
            ConnectionOptions options,
            RequestReceiver receiver,
            Consumer<Channel> prepare) {
        return dialler.option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
                .option(ChannelOption.ALLOCATOR, loops.allocator())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark(options))
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                equip(channel, address, loops, options, receiver, false);
                                prepare.accept(channel);
                            }
                        })
                .connect(address);
    }

    private static void equip(
            Channel channel,
            InetSocketAddress peer,
            EventLoops loops,
            ConnectionOptions options,
            RequestReceiver receiver,
            boolean accepted) {
        ChannelConnection connection =
                new ChannelConnection(
                        channel, peer, options, receiver, loops.ioThreadState(), accepted);
        channel.config()
                .setRecvByteBufAllocator(
                        connection
                                .readBuffers()
                                .maxMessagesPerRead(loops.transport().maxReadsInARow()));

        channel.pipeline().addLast(connection);
    }

    private static WriteBufferWaterMark waterMark(ConnectionOptions options) {
        return new WriteBufferWaterMark(options.maxUnsentBytes() / 2, options.maxUnsentBytes());
    }
}
