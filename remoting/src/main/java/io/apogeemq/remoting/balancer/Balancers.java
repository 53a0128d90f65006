package io.apogeemq.remoting.balancer;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The load balancers whose PROXY header is believed, for all ports of a process. A listed one must begin each
 * connection with a header. That of any other peer is skipped.
 *
 * <p>Threads: safe for any thread.
 */
public final class Balancers {
    private static final Logger log = LoggerFactory.getLogger(Balancers.class);

    /** Some balancers hold the header back until the client has sent its first bytes. */
    private static final int HEADER_SECONDS = 30;

    /** Set once the header of a listed balancer has arrived. */
    private static final AttributeKey<SocketAddress> CLIENT =
            AttributeKey.valueOf(Balancers.class, "client");

    private final AtomicInteger connections;
    private final BiConsumer<SocketAddress, String> onRefusal;
    private final LogThrottle refusals = new LogThrottle(Duration.ofSeconds(10), Clock.SYSTEM);
    private volatile AddressSet listed = AddressSet.NONE;
    private volatile int maxConnections;

    /**
     * @param connections of the process; one that waits for its header counts too
     * @param onRefusal gets each peer that is closed, and the reason. It must not block
     */
    public Balancers(AtomicInteger connections, BiConsumer<SocketAddress, String> onRefusal) {
        this.connections = connections;
        this.onRefusal = onRefusal;
    }

    /** The address of the peer of an accepted channel, or of the client that a listed balancer has named. */
    public static SocketAddress clientOf(Channel accepted) {
        return accepted.hasAttr(CLIENT) ? accepted.attr(CLIENT).get() : accepted.remoteAddress();
    }

    /** Call before the ports open. */
    public void trust(AddressSet addresses, int maxConnectionsOfProcess) {
        maxConnections = maxConnectionsOfProcess;
        listed = addresses;
    }

    /** Whether it comes from a listed balancer, whose header has not arrived yet. */
    public boolean lacksHeader(Channel accepted) {
        return !accepted.hasAttr(CLIENT)
                && accepted.remoteAddress() instanceof InetSocketAddress peer
                && listed.contains(IpAddress.of(peer.getAddress()));
    }

    /**
     * Waits for the header on a registered channel without other handlers. Call on its io thread.
     *
     * @param serve adds the handlers, which then see the channel become active and get the bytes behind the header
     */
    public void awaitHeader(Channel accepted, Runnable serve) {
        if (connections.incrementAndGet() > maxConnections) {
            connections.decrementAndGet();
            refuse(
                    accepted,
                    "the server has as many connections as it can take; raise -Xmx and ulimit -n");
            return;
        }
        Runnable giveUp =
                () ->
                        refuse(
                                accepted,
                                "a balancer sent no PROXY header in "
                                        + HEADER_SECONDS
                                        + " seconds");
        Future<?> timer = accepted.eventLoop().schedule(giveUp, HEADER_SECONDS, TimeUnit.SECONDS);
        accepted.closeFuture()
                .addListener(
                        closed -> {
                            if (!accepted.hasAttr(CLIENT)) {
                                timer.cancel(false);
                                connections.decrementAndGet();
                            }
                        });
        accepted.pipeline()
                .addFirst(
                        new ProxyHeader(
                                this,
                                client -> {
                                    timer.cancel(false);
                                    connections.decrementAndGet();
                                    accepted.attr(CLIENT).set(client);
                                    if (accepted.parent().isOpen()) {
                                        serve.run();
                                    } else {
                                        accepted.close(); // the server has stopped meanwhile
                                    }
                                }));
    }

    /** Lets the other peers send a header too. Call when all handlers that read first are in place. */
    public void skipHeader(Channel accepted) {
        if (!accepted.hasAttr(CLIENT)) {
            accepted.pipeline().addFirst(new ProxyHeader(this));
        }
    }

    void refuse(Channel channel, String reason) {
        onRefusal.accept(channel.remoteAddress(), reason);
        refusals.warn(
                log,
                "refused a connection: {} peer={} local={}",
                reason,
                channel.remoteAddress(),
                channel.localAddress());
        channel.close();
    }
}
