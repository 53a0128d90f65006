package io.apogeemq.grpc.port;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.balancer.Balancers;
import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections, within a limit, and passes them on.
 *
 * <p>Threads: opened and closed by one thread; accepts on an io thread.
 */
public final class GrpcPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrpcPort.class);

    /** Heap of an idle connection with one client, and of its connection to a master. */
    private static final int CONNECTION_BYTES = 32 * 1024;

    private final EventLoops loops;
    private final Channel listening;
    private final int maxOfProcess = ConnectionLimit.ofThisProcess();

    private final LogThrottle rejections = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);
    private volatile Consumer<Channel> receiver; // null until connections are accepted
    private volatile boolean isRefusing;

    /**
     * @param setting that has the port
     * @throws PortUnavailable if the address can't be bound
     */
    public GrpcPort(EventLoops loops, InetSocketAddress address, String setting) {
        this.loops = loops;
        ChannelFuture bound =
                Channels.listener(loops)
                        .option(ChannelOption.AUTO_READ, false)
                        .handler(new Acceptor())
                        .childHandler(new ChannelInboundHandlerAdapter()) // never reached
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new PortUnavailable(
                    address.getHostString(), address.getPort(), setting, bound.cause());
        }
        this.listening = bound.channel();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** @param next gets each channel before it is registered with an io thread; that of a listed balancer after its header */
    public void accept(Consumer<Channel> next) {
        receiver = next;
        listening.config().setAutoRead(true);
    }

    /** Whether each new connection is closed at once. */
    public boolean isRefusing() {
        return isRefusing;
    }

    public void setRefusing(boolean refuses) {
        isRefusing = refuses;
    }

    /** The thread that accepts. */
    public EventLoop thread() {
        return listening.eventLoop();
    }

    /** Stops listening; accepted connections stay open. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
    }

    private boolean admit(Channel accepted) {
        boolean hasRoom = loops.accepted().incrementAndGet() <= maxOfProcess;
        if (hasRoom && ConnectionLimit.charge(loops.budget(), accepted, CONNECTION_BYTES)) {
            accepted.closeFuture().addListener(closed -> countClosed());
            return true;
        }
        countClosed();
        if (!hasRoom) {
            loops.watch().refusals().countSurplusConnection(Balancers.clientOf(accepted));
            rejections.warn(
                    log,
                    "connection limit reached, rejecting gRPC connections; raise -Xmx and ulimit -n for more"
                            + " peer={} limit={}",
                    Balancers.clientOf(accepted),
                    maxOfProcess);
        }
        return false;
    }

    private void countClosed() {

        loops.accepted().decrementAndGet();
    }

    private final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            Channel accepted = (Channel) message;
            if (isRefusing || loops.areAllHung()) {
                accepted.unsafe().closeForcibly();
            } else if (loops.balancers().lacksHeader(accepted)) {
                accepted.config().setAllocator(loops.allocator());
                accepted.pipeline().addLast(new BehindBalancer());
                loops.group().register(accepted);
            } else if (admit(accepted)) {
                receiver.accept(accepted);
            } else {
                accepted.unsafe().closeForcibly();
            }
        }
    }

    /** Only the header tells whose limit the connection counts against. */
    private final class BehindBalancer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel accepted) {
            loops.balancers()
                    .awaitHeader(
                            accepted,
                            () -> {
                                if (admit(accepted)) {
                                    receiver.accept(accepted);
                                } else {
                                    accepted.close();
                                }
                            });
        }
    }
}
