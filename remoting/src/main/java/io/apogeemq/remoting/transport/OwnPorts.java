package io.apogeemq.remoting.transport;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The ports that are served on one set of io threads, for connections that need not leave the process.
 *
 * <p>Threads: safe for any thread.
 */
final class OwnPorts {
    /** Servers tell clients apart by their address. Operating systems usually give out only higher ports. */
    private static final int CLIENT_PORTS = 32_767;

    private record Port(Channel listening, Consumer<Channel> serve) {
        boolean isAt(InetSocketAddress address, boolean isOfThisMachine) {
            return listening.isActive()
                    && listening.localAddress() instanceof InetSocketAddress bound
                    && bound.getPort() == address.getPort()
                    && (bound.getAddress().isAnyLocalAddress()
                            ? isOfThisMachine
                            : bound.equals(address));
        }
    }

    private final List<Port> open = new CopyOnWriteArrayList<>();
    private final AtomicInteger clients = new AtomicInteger();

    /** The interfaces would not tell: a balancer's address can be on one, and lead to other machines. */
    private volatile String ownHost = "";

    void setOwnHost(String host) {
        ownHost = host;
    }

    /**
     * May be called before the channel is bound. The port counts only while it is bound.
     *
     * @param serve gets the server's end of each connection, before that is registered
     */
    void add(Channel listening, Consumer<Channel> serve) {
        Port port = new Port(listening, serve);
        open.add(port);
        listening.closeFuture().addListener(closed -> open.remove(port));
    }

    /** A client's channel that is not connected yet; empty if the address is not ours. */
    Optional<Channel> channelTo(String host, InetSocketAddress server) {
        boolean isOfThisMachine = server.getAddress().isLoopbackAddress() || host.equals(ownHost);
        for (Port port : open) {
            if (port.isAt(server, isOfThisMachine)) {
                int number = 1 + Math.floorMod(clients.getAndIncrement(), CLIENT_PORTS);
                var channel =
                        new InProcessChannel(
                                new InetSocketAddress(server.getAddress(), number), server);
                port.serve().accept(channel.otherEnd());
                return Optional.of(channel);
            }
        }
        return Optional.empty();
    }
}
