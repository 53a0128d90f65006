package io.apogeemq.grpc.port;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;

/**
 * The server channel that gRPC insists on creating and binding itself. It has no socket: it is handed the
 * connections that the {@link GrpcPort} accepts.
 */
public final class Handover extends AbstractServerChannel {
    private final ChannelConfig config = new DefaultChannelConfig(this);
    private volatile SocketAddress address; // null until it is bound
    private volatile boolean isOpen = true;

    /** Passes a connection to gRPC. Callable from any thread. */
    public void pass(Channel accepted) {
        pipeline().fireChannelRead(accepted);
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen && address != null;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected void doBind(SocketAddress local) {
        address = local;
    }

    @Override
    protected void doBeginRead() {}

    @Override
    protected void doClose() {
        isOpen = false;
    }
}
