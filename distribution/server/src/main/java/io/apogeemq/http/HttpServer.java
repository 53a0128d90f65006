package io.apogeemq.http;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on one port, and gives every request to one handler. Until the first connection it starts
 * no thread and loads no class of the codec. TLS is as its {@link EventLoops} have it; a request
 * without the TLS or the certificate that they require gets status 403.
 *
 * <p>Threads: started and closed by one thread. Close it before its {@link EventLoops}.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

    private final LogThrottle atLimit = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);
    private final EventLoops loops;
    private final HttpLimits limits;
    private final Handler handler;
    private final Set<String> probes;
    private final BoundedExecutor handlers;
    private final BoundedExecutor streams;
    private final Semaphore freeStreams;
    private final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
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
        this.freeStreams = new Semaphore(limits.maxStreams());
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
        for (HttpConnection connection : List.copyOf(connections)) {
            connection.close().awaitUninterruptibly();
        }
        handlers.close();
        streams.close();
    }

    private void admit(Channel channel) {
        HttpConnection connection = HttpConnection.attach(this, channel);
        loops.tls().addTo(channel, TlsServer.Protocol.HTTP);
        // Some balancers send one with their health checks, and others don't.
        loops.balancers().skipHeader(channel);
        Charge charge =
                budget().ofAddress(connection.peer())
                        .chargeAnyway(Holding.CONNECTIONS, HttpLimits.CONNECTION_BYTES);
        makeRoomFor(connection);
        channel.closeFuture()
                .addListener(
                        ended -> {
                            connections.remove(connection);
                            charge.release();
                        });
        if (closed) {
            channel.close();
        }
    }

    /** If a full port refused newcomers, idle connections would shut out probes and visitors. */
    private synchronized void makeRoomFor(HttpConnection newcomer) {
        List<HttpConnection> open = List.copyOf(connections);
        if (open.size() >= limits.maxConnections()) {
            Map<InetAddress, Long> counts =
                    open.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            HttpConnection::peer, Collectors.counting()));
            HttpConnection ending =
                    Collections.min(
                            open,
                            Comparator.comparingLong((HttpConnection it) -> -counts.get(it.peer()))
                                    .thenComparingLong(HttpConnection::idleSinceNanos));
            atLimit.warn(
                    log,
                    "the port has its most connections, so it closes the idlest one of the address that has the most limit={} address={}",
                    limits.maxConnections(),
                    ending.peer());
            connections.remove(ending);
            ending.close();
        }
        connections.add(newcomer);
    }

    /** Refuses a request that lacks what TLS requires. */
    void checkTls(Channel channel, String target) {
        Optional<String> objection =
                probes.contains(target) ? Optional.empty() : loops.tls().objection(channel);
        if (objection.isPresent()) {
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

    MemoryBudget budget() {
        return loops.budget();
    }
}
