package io.apogeemq.remoting.client;

import io.apogeemq.remoting.tls.Failures;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.remoting.transport.RequestReceiver;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * One connection per address, opened on demand and reopened when it breaks.
 *
 * <p>Threads: safe for any thread.
 */
final class ConnectionPool {
    private final ClientConfig config;
    private final EventLoops loops;
    private final EventLoop ofPeer; // null unless it connects for a peer of a server
    private final RequestReceiver receiver;
    private final ConcurrentMap<String, Opening> byAddress = new ConcurrentHashMap<>();
    private final TlsClient tls; // null: plaintext
    private final boolean ownsTls;
    private volatile boolean closed;

    ConnectionPool(ClientConfig config, EventLoops loops, RequestReceiver receiver) {
        this.config = config;
        this.loops = loops;
        this.receiver = receiver;
        boolean isOfServer = config.tls().equals(loops.clientTls());
        this.ownsTls = config.tls().isEnabled() && !isOfServer;
        if (ownsTls) {
            this.tls = new TlsClient(config.tls());
        } else {
            this.tls = isOfServer ? loops.tlsClient().orElse(null) : null;
        }
        this.ofPeer = null;
    }

    /** A pool on other threads that shares the settings and the TLS of its parent. */
    ConnectionPool(ConnectionPool parent, EventLoop ofPeer, RequestReceiver receiver) {
        this.config = parent.config;
        this.loops = parent.loops;
        this.receiver = receiver;
        this.tls = parent.tls;
        this.ownsTls = false;
        this.ofPeer = ofPeer;
    }

    void prepareTls() {
        if (tls != null) {
            tls.prepare();
        }
    }

    /** The open connection to the address, or one that is being opened. */
    Opening get(String address) {
        Opening known = byAddress.get(address);
        if (known != null && isUsable(known)) {
            return known;
        }
        if (closed) {
            var refused = new Opening();
            refused.completeExceptionally(new RemotingException.Closed(address));
            return refused;
        }
        return byAddress.compute(
                address,
                (key, present) -> present != null && isUsable(present) ? present : open(key));
    }

    /** The open connection, or null. */
    ChannelConnection openConnection(String address) {
        Opening known = byAddress.get(address);
        if (known == null || !known.isDrained() || known.isCompletedExceptionally()) {
            return null;
        }
        ChannelConnection connection = known.join();
        return connection.isOpen() ? connection : null;
    }

    boolean hasConnectedWithin(String address, Duration time) {
        Opening known = byAddress.get(address);
        return known != null
                && openConnection(address) != null
                && System.nanoTime() - known.endedNanos() < time.toNanos();
    }

    boolean isFinishingHandshake(String address, Duration time) {
        Opening known = byAddress.get(address);
        return known != null && known.isFinishingHandshake(time);
    }

    /** Forgets a connection whose server is shutting down; calls in flight on it complete. */
    void forget(String address, ChannelConnection connection) {
        byAddress.computeIfPresent(
                address, (key, present) -> openConnection(key) == connection ? null : present);
    }

    void close() {
        closed = true;
        byAddress.forEach(
                (address, connection) -> {
                    connection.completeExceptionally(new RemotingException.Closed(address));
                    connection.thenAccept(ChannelConnection::close); // if it was open
                });
        byAddress.clear();
        if (ownsTls) {
            tls.close();
        }
    }

    private static boolean isUsable(Opening connection) {
        if (!connection.isDone()) {
            return true;
        }
        return !connection.isCompletedExceptionally() && connection.join().isOpen();
    }

    private Opening open(String address) {
        HostAndPort peer = HostAndPort.parse(address);
        Opening opened = new Opening();
        peer.resolve()
                .thenCompose(resolved -> dialAndWatch(peer, resolved, opened))
                .whenComplete(
                        (channel, failure) -> {
                            if (failure == null) {
                                hand(address, channel, opened);
                            } else {
                                opened.completeExceptionally(
                                        new RemotingException.ConnectFailed(
                                                address, failure.getCause()));
                            }
                        });
        return opened;
    }

    private CompletableFuture<Channel> dialAndWatch(
            HostAndPort peer, InetSocketAddress address, Opening opened) {
        return dial(peer, address, opened)
                .thenApply(
                        channel -> {
                            MovedNames.watchIfServer(peer, address, channel);
                            return channel;
                        });
    }

    private CompletableFuture<Channel> dial(
            HostAndPort peer, InetSocketAddress address, Opening opened) {
        Optional<Bootstrap> inProcess =
                ofPeer == null
                        ? Optional.empty()
                        : Channels.diallerInProcess(loops, ofPeer, peer.host(), address);
        if (inProcess.isPresent()) {
            return connect(inProcess.get(), address, channel -> {});
        }
        Bootstrap socket = Channels.dialler(loops, ofPeer == null ? loops.group() : ofPeer);
        if (tls == null) {
            return connect(socket, address, channel -> {});
        }
        opened.notePreparation(Duration.ofSeconds(30)); // a cold JVM on a busy machine
        return tls.handshake(peer.host(), peer.port(), loops.allocator(), opened::noteAnswer)
                .whenComplete((handshake, failure) -> opened.notePreparation(Duration.ZERO))
                .thenCompose(
                        handshake ->
                                connect(socket, address, handshake::addTo)
                                        .thenCompose(
                                                channel ->
                                                        handshake
                                                                .done()
                                                                .thenApply(done -> channel)));
    }

    private CompletableFuture<Channel> connect(
            Bootstrap dialler, InetSocketAddress address, Consumer<Channel> prepare) {
        ChannelFuture connecting =
                Channels.connect(
                        loops,
                        dialler,
                        address,
                        config.connectTimeout(),
                        config.connection(),
                        receiver,
                        prepare);
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        connecting.addListener(
                done -> {
                    if (done.isSuccess()) {
                        countIfForPeer(connecting.channel());
                        connected.complete(connecting.channel());
                    } else {
                        connected.completeExceptionally(done.cause());
                    }
                });
        return connected;
    }

    /** Such sockets grow with the peers, so they must stop new ones before the store runs out of descriptors. */
    private void countIfForPeer(Channel channel) {
        if (ofPeer != null && Channels.isSocket(channel)) {
            loops.accepted().incrementAndGet();
            channel.closeFuture().addListener(closed -> loops.accepted().decrementAndGet());
        }
    }

    private void hand(String address, Channel channel, Opening opened) {
        ChannelConnection connection = channel.pipeline().get(ChannelConnection.class);
        if (connection == null && tls != null) {
            opened.completeExceptionally(
                    new RemotingException.Closed(address, Failures.CLOSED_AFTER_HANDSHAKE));
        } else if (connection == null || !opened.complete(connection)) {
            channel.close();
            opened.completeExceptionally(new RemotingException.Closed(address));
        } else if (closed) { // while the connection was opened
            connection.close();
        }
    }
}
