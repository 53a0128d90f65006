package io.apogeemq.remoting.tls;

import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.balancer.Balancers;
import io.apogeemq.remoting.tls.ServerTls.ClientCertificate;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accepting side of TLS, for all ports of a process. The first byte of a connection tells TLS
 * from plaintext. Until one begins with TLS, this starts no thread and loads no implementation.
 *
 * <p>Threads: safe for any thread. Owns the threads {@code tls}, which do the expensive parts of its
 * handshakes, so a flood of them takes half of the cores at most.
 */
public final class TlsServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TlsServer.class);

    /** A connection is closed if its handshake takes longer. */
    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_THREADS = 8;
    private static final int MAX_HANDSHAKES = 1024;

    /** Where memory allows it, all clients of a large cluster can connect again at once. */
    private static final int MAX_HANDSHAKES_IF_LARGE = 8192;

    private static final long LARGE_HEAP_BYTES = 640L << 20;
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** What a port speaks. */
    public enum Protocol {
        /** Frames, or the replicated log. */
        REMOTING,
        /** HTTP/2, offered by ALPN. */
        H2,
        /**
         * HTTP/1.1. Probes can't always use TLS or certificates, so their absence does not close
         * the connection: the server must check each request with {@link #objection}.
         */
        HTTP
    }

    private final TlsServer original; // null: this one has the certificates
    private final ServerTls settings;
    private final OwnCertificate ownCertificate;
    private final Duration handshakeTimeout;
    private final OpenHandshakes handshakes;
    private final PlaintextPeers plaintext = new PlaintextPeers(Clock.SYSTEM);

    private final Set<Channel> inPlaintext;
    private final BoundedExecutor workers;
    private final LogThrottle failures = new LogThrottle(LOG_INTERVAL, Clock.SYSTEM);
    private volatile BiConsumer<SocketAddress, String> onRefusal = (peer, reason) -> {};
    private volatile boolean isEnforced;
    private volatile int unwatchedPort;
    private ServerContexts contexts; // guarded by this; null: not needed so far

    public TlsServer(TlsSettings settings) {
        this(
                settings,
                HANDSHAKE_TIMEOUT,
                Runtime.getRuntime().maxMemory() < LARGE_HEAP_BYTES
                        ? MAX_HANDSHAKES
                        : MAX_HANDSHAKES_IF_LARGE,
                Runtime.getRuntime().availableProcessors());
    }

    TlsServer(TlsSettings settings, Duration handshakeTimeout, int maxHandshakes, int cores) {
        this.original = null;
        this.inPlaintext = ConcurrentHashMap.newKeySet();
        this.settings = settings.server();
        this.ownCertificate = new OwnCertificate(settings);
        this.handshakeTimeout = handshakeTimeout;
        this.handshakes = new OpenHandshakes(maxHandshakes);
        int threads = Math.max(1, Math.min(MAX_THREADS, cores / 2));
        this.workers =
                new BoundedExecutor("tls", threads, 4 * Math.max(MAX_HANDSHAKES, maxHandshakes));
    }

    private TlsServer(TlsServer original) {
        this.original = original;
        this.inPlaintext = original.inPlaintext;
        this.settings = original.settings;
        this.ownCertificate = original.ownCertificate;
        this.handshakeTimeout = original.handshakeTimeout;
        this.onRefusal = original.onRefusal;
        this.handshakes = new OpenHandshakes(MAX_HANDSHAKES / 4);
        this.workers = new BoundedExecutor("control-tls", 1, MAX_HANDSHAKES);
    }

    /** The same certificates for a port whose handshakes must not wait behind these. Close both. */
    public TlsServer withOwnThread() {
        return new TlsServer(this);
    }

    public OwnCertificate ownCertificate() {
        return ownCertificate;
    }

    /** Who is served without TLS, or was. */
    public PlaintextPeers.Seen plaintextPeers() {
        return plaintext.seen();
    }

    /** Leaves the connections to one port out of {@link #plaintextPeers}. */
    public void ignorePlaintextOn(int port) {
        unwatchedPort = port;
    }

    /** Counts it until it closes. */
    void notePlaintext(Channel channel) {
        inPlaintext.add(channel);
        channel.closeFuture().addListener(closed -> inPlaintext.remove(channel));
        if (mode() == TlsMode.ENFORCING) { // since its first byte was judged
            channel.close();
        } else if (Balancers.clientOf(channel) instanceof InetSocketAddress peer
                && !(channel.localAddress() instanceof InetSocketAddress own
                        && own.getPort() == unwatchedPort)) {
            plaintext.connected(peer.getAddress());
            channel.closeFuture().addListener(closed -> plaintext.left(peer.getAddress()));
        }
    }

    /** Takes only TLS from now on, and closes the connections without it. Call it on the original. */
    public void enforce() {
        isEnforced = true;
        inPlaintext.forEach(Channel::close);
    }

    public TlsMode mode() {
        return (original == null ? this : original).isEnforced
                ? TlsMode.ENFORCING
                : settings.mode();
    }

    /**
     * When the certificate that the next client gets expires. Reads its files, so it blocks. Empty if
     * they can't be used, and without any work if none is configured or TLS is disabled.
     */
    public Optional<Instant> certificateExpiry() {
        if (settings.keys().isEmpty() || mode() == TlsMode.DISABLED) {
            return Optional.empty();
        }
        try {
            return Optional.of(contexts().expiry());
        } catch (TlsException e) {
            return Optional.empty(); // the start and each handshake report it
        }
    }

    /**
     * Prepares TLS now if it is enforced or files are named, so that a mistake shows at the start
     * and the first client does not wait. Blocks.
     *
     * @throws TlsException if handshakes would fail; they work once the files are mended
     */
    public void prepare() {
        boolean isConfigured =
                settings.keys().isPresent()
                        || settings.clientCertificate() != ClientCertificate.NONE;
        if (mode() == TlsMode.ENFORCING || (mode() == TlsMode.PERMISSIVE && isConfigured)) {
            contexts().get(Protocol.REMOTING);
        }
    }

    /**
     * Prepares TLS for a port whose clients use it by default, and give up soon. Blocks.
     *
     * @throws TlsException as {@link #prepare}
     */
    public void prepareFor(Protocol protocol) {
        if (mode() != TlsMode.DISABLED) {
            contexts().get(protocol);
        }
    }

    /**
     * Puts TLS in front of the handlers of an accepted channel. What they write is held back until
     * the peer has sent a byte. For plaintext, nothing of this stays in the pipeline; for TLS they
     * get the event {@link TlsStarted} before any bytes.
     */
    public void addTo(Channel accepted, Protocol protocol) {
        accepted.pipeline().addFirst(new FirstByte(this, protocol));
    }

    /** Why a request over HTTP must not be served; empty if it may. A probe is not asked about, since it needs no TLS. */
    public Optional<String> objection(Channel channel) {
        if (!TlsStarted.isOn(channel)) {
            if (mode() == TlsMode.ENFORCING) {
                return Optional.of("this port requires TLS; use https://");
            }
            if (Balancers.clientOf(channel) instanceof InetSocketAddress peer) {
                plaintext.served(peer.getAddress());
            }
            return Optional.empty();
        }
        return settings.clientCertificate() == ClientCertificate.REQUIRE
                        && !ServerHandshake.hasPeerCertificate(channel)
                ? Optional.of("this port requires a client certificate")
                : Optional.empty();
    }

    /**
     * An engine for a connection without Netty; release it with {@code ReferenceCountUtil}. Blocks.
     *
     * @throws TlsException if the certificate can't be used
     */
    public SSLEngine newEngine() {
        return contexts().get(Protocol.REMOTING).newEngine(ByteBufAllocator.DEFAULT);
    }

    synchronized ServerContexts contexts() {
        if (contexts == null) {
            contexts = original == null ? new ServerContexts(settings) : original.contexts();
        }
        return contexts;
    }

    Duration handshakeTimeout() {
        return handshakeTimeout;
    }

    OpenHandshakes handshakes() {
        return handshakes;
    }

    boolean tryExecute(Runnable task) {
        return workers.tryExecute(task);
    }

    /** The listener gets each peer that is not accepted, and the reason. It must not block. */
    public void onRefusal(BiConsumer<SocketAddress, String> listener) {
        onRefusal = listener;
    }

    /** Logs why a peer was not accepted, unless another was logged just now. */
    void refused(Channel channel, String reason) {
        onRefusal.accept(Balancers.clientOf(channel), reason);
        failures.warn(
                log,
                "refused a connection: {} peer={} local={}",
                reason,
                Balancers.clientOf(channel),
                channel.localAddress());
    }

    @Override
    public void close() {
        workers.close();
    }
}
