package io.apogeemq.http;

import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Listens on one port, and gives every request to one handler. Until the first connection it starts
 * no thread and loads no class of the codec. TLS is as its {@link EventLoops} have it; a request
 * without the TLS or the certificate that they require gets status 403.
 *
 * <p>Threads: started and closed by one thread. Close it before its {@link EventLoops}.
 */
public final class HttpServer implements AutoCloseable {
    private static final int BODIES_IN_MEMORY = 4;

    private final EventLoops loops;
    private final HttpLimits limits;
    private final Handler handler;
    private final Set<String> probes;
    private final BoundedExecutor handlers;
    private final BoundedExecutor streams;
    private final Semaphore freeConnections;
    private final Semaphore freeStreams;
    private final Semaphore freeBodyBytes;
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private volatile Channel listening;
    private volatile InetSocketAddress bound;
    private volatile boolean closed;

    /** Its threads are named after {@code name}. */
    public HttpServer(String name, EventLoops loops, HttpLimits limits, Handler handler) {
        this(name, loops, limits, handler, Set.of());
    }

    /**
     * @param probes paths that are served in plaintext even if TLS is enforced
     */
    public HttpServer(
            String name, EventLoops loops, HttpLimits limits, Handler handler, Set<String> probes) {
        this.probes = Set.copyOf(probes);
        this.loops = loops;
        this.limits = limits;
        this.handler = handler;
        this.handlers = new BoundedExecutor(name, limits.handlerThreads(), limits.maxConnections());
        this.streams =
                new BoundedExecutor(name + "-stream", limits.maxStreams(), limits.maxStreams());
        this.freeConnections = new Semaphore(limits.maxConnections());
        this.freeStreams = new Semaphore(limits.maxStreams());
        this.freeBodyBytes =
                new Semaphore(Math.multiplyExact(BODIES_IN_MEMORY, limits.maxBodyBytes()));
    }

    /**
     * Starts listening. After a failure it can be called again, with another port.
     *
     * @param port 0 for any free one
     * @throws HttpPortUnavailable if the port is taken, or the address is not one of this machine
     */
    public void start(String host, int port) {
        var address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new HttpPortUnavailable(host, port, "unknown host", null);
        }
        ChannelFuture binding =
                Channels.listener(loops)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        admit(channel);
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw new HttpPortUnavailable(
                    host, port, binding.cause().getMessage(), binding.cause());
        }
        listening = binding.channel();
        bound = (InetSocketAddress) listening.localAddress();
    }

    /** The port of a started server; the actual one if 0 was asked for. */
    public int port() {
        return bound.getPort();
    }

    /** The scheme that works: {@code https} if TLS is enforced, else {@code http}. */
    public String scheme() {
        return loops.tls().mode() == TlsMode.ENFORCING ? "https" : "http";
    }

    /** The address on which a started server listens. */
    public InetAddress address() {
        return bound.getAddress();
    }

    /** Stops listening, ends connections and streams, and waits for the handlers. */
    @Override
    public void close() {
        closed = true;
        if (listening != null) {
            listening.close().awaitUninterruptibly();
        }
        for (Channel connection : List.copyOf(connections)) {
            connection.close().awaitUninterruptibly();
        }
        handlers.close();
        streams.close();
    }

    private void admit(Channel channel) {
        if (!freeConnections.tryAcquire()) {
            channel.close();
            return;
        }
        connections.add(channel);
        channel.closeFuture()
                .addListener(
                        ended -> {
                            connections.remove(channel);
                            freeConnections.release();
                        });
        if (closed) {
            channel.close();
        } else {
            HttpConnection.attach(this, channel);
            loops.tls().addTo(channel, TlsServer.Protocol.HTTP);
        }
    }

    /** Refuses a request that lacks what TLS requires. */
    void checkTls(Channel channel, String target) {
        Optional<String> objection = loops.tls().objection(channel);
        if (objection.isPresent() && !probes.contains(target)) {
            throw new HttpError(403, objection.get());
        }
    }

    HttpLimits limits() {
        return limits;
    }

    Handler handler() {
        return handler;
    }

    boolean tryHandle(Runnable exchange) {
        return handlers.tryExecute(exchange);
    }

    static HttpError tooManyWaiting() {
        return new HttpError(503, "too many requests are waiting; try again");
    }

    boolean tryStream(Runnable stream) {
        return freeStreams.tryAcquire()
                && streams.tryExecute(
                        () -> {
                            try {
                                stream.run();
                            } finally {
                                freeStreams.release();
                            }
                        });
    }

    boolean reserveBodyBytes(int bytes) {
        return freeBodyBytes.tryAcquire(bytes);
    }

    void releaseBodyBytes(int bytes) {
        freeBodyBytes.release(bytes);
    }
}
