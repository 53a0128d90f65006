package io.apogeemq.remoting.tls;

import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.remoting.tls.ClientTls.Check;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The connecting side of TLS.
 *
 * <p>Threads: safe for any thread. Owns a thread {@code tls-client}, which reads files and verifies
 * certificates, and ends when it is idle.
 */
public final class TlsClient implements AutoCloseable {
    private static final int MAX_WAITING = 4096;

    private final ClientTls settings;
    private final Renewing<SslContext> context;
    private final BoundedExecutor thread = new BoundedExecutor("tls-client", 1, MAX_WAITING);

    /** TLS for one connection that is about to be opened. */
    public static final class Handshake {
        private final SslHandler handler;
        private final Runnable onAnswer;
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        private Handshake(SslHandler handler, Runnable onAnswer) {
            this.onAnswer = onAnswer;
            this.handler = handler;
            handler.setHandshakeTimeoutMillis(TlsServer.HANDSHAKE_TIMEOUT.toMillis());
        }

        /** Puts TLS in front of the handlers of a channel that is not yet connected. */
        public void addTo(Channel channel) {
            channel.pipeline().addFirst(TlsStarted.HANDLER, handler);
            channel.pipeline().fireUserEventTriggered(TlsStarted.EVENT);
            channel.pipeline().addFirst(new FirstAnswer());
            handler.handshakeFuture().addListener(result -> ended(result.cause()));
        }

        private void ended(Throwable failure) {
            if (failure == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(Failures.ofClient(failure));
            }
        }

        private final class FirstAnswer extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                onAnswer.run();
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
            }
        }

        /** Fails with a {@link TlsException}. */
        public CompletableFuture<Void> done() {
            return done;
        }
    }

    /** Reads no file yet. */
    public TlsClient(ClientTls settings) {
        if (!settings.isEnabled()) {
            throw new IllegalArgumentException("TLS is off in these settings");
        }
        this.settings = settings;
        List<Path> files = new ArrayList<>();
        settings.keys().ifPresent(keys -> files.addAll(List.of(keys.certificate(), keys.key())));
        if (settings.check() != Check.NOTHING) {
            settings.trusted().ifPresent(files::add);
            settings.ownCertificate().ifPresent(files::add);
        }
        this.context = new Renewing<>(files, this::build);
    }

    private TlsClient(TlsClient original) {
        this.settings = original.settings;
        this.context = original.context;
    }

    /** The same certificates for handshakes that must not wait behind these. Close both. */
    public TlsClient withOwnThread() {
        return new TlsClient(this);
    }

    /**
     * Reads the files now, so that a mistake shows at once and the first request does not wait.
     *
     * @throws TlsException if they can't be used
     */
    public void prepare() {
        context.get();
    }

    /**
     * Makes what a new connection needs, without blocking. Fails with a {@link TlsException}.
     *
     * @param onAnswer runs when the server has sent its first bytes
     */
    public CompletableFuture<Handshake> handshake(
            String host, int port, ByteBufAllocator allocator, Runnable onAnswer) {
        var made = new CompletableFuture<Handshake>();
        Runnable make =
                () -> {
                    try {
                        made.complete(
                                new Handshake(
                                        context.get()
                                                .newHandler(allocator, bare(host), port, thread),
                                        onAnswer));
                    } catch (RuntimeException e) {
                        made.completeExceptionally(e);
                    }
                };
        if (!thread.tryExecute(make)) {
            made.completeExceptionally(
                    new TlsException("the client is closed, or opens too many connections"));
        }
        return made;
    }

    /**
     * An engine for a connection without Netty; release it with {@code ReferenceCountUtil}. Blocks.
     *
     * @throws TlsException if the files can't be used
     */
    public SSLEngine newEngine(String host, int port) {
        return context.get().newEngine(ByteBufAllocator.DEFAULT, bare(host), port);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private SslContext build(Map<Path, PemFile> files)
            throws GeneralSecurityException, SSLException {
        SslContextBuilder builder =
                Contexts.with(settings.algorithms(), SslContextBuilder.forClient())
                        .endpointIdentificationAlgorithm(
                                settings.check() == Check.CERTIFICATE_AND_NAME ? "HTTPS" : null);
        if (settings.keys().isPresent()) {
            KeyFiles keys = settings.keys().get();
            Identity identity =
                    Identity.of(
                            files.get(keys.certificate()), files.get(keys.key()), keys.password());
            builder.keyManager(identity.key(), Contexts.chain(identity));
        }
        if (settings.check() == Check.NOTHING) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else {
            List<X509Certificate> own =
                    settings.ownCertificate()
                            .map(file -> files.get(file).certificates())
                            .orElse(List.of());
            builder.trustManager(
                    new ServerTrust(
                            settings.trusted().map(file -> files.get(file).certificates()), own));
        }
        return warmedUp(builder.build());
    }

    /** The first ClientHello loads many classes, and Netty writes it on the io thread. */
    private static SslContext warmedUp(SslContext context) throws SSLException {
        SSLEngine engine = context.newEngine(ByteBufAllocator.DEFAULT, "localhost", 1);
        try {
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        } finally {
            ReferenceCountUtil.release(engine);
        }
        return context;
    }

    @Override
    public void close() {
        thread.close();
    }
}
