package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.tls.ServerTls.ClientCertificate;
import io.apogeemq.remoting.tls.TlsServer.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's contexts, one for each protocol, with the certificate that its files have now.
 *
 * <p>Threads: safe for any thread; blocks. Errors: {@link TlsException}.
 */
final class ServerContexts {
    private static final Logger log = LoggerFactory.getLogger(ServerContexts.class);

    /** Bounds the memory that a flood of handshakes leaves behind. */
    private static final int CACHED_SESSIONS = 1024;

    private final ServerTls settings;
    private final Renewing<Served> contexts;

    private record Served(Map<Protocol, SslContext> byProtocol, Instant expires) {}

    ServerContexts(ServerTls settings) {
        this.settings = settings;
        List<Path> files = new ArrayList<>();
        settings.keys().ifPresent(keys -> files.addAll(List.of(keys.certificate(), keys.key())));
        trustFile().ifPresent(files::add);
        this.contexts = new Renewing<>(files, this::build);
    }

    SslContext get(Protocol protocol) {
        return contexts.get().byProtocol().get(protocol);
    }

    Instant expiry() {
        return contexts.get().expires();
    }

    private boolean verifiesClients() {
        return settings.clientCertificate() != ClientCertificate.NONE && settings.verifiesClients();
    }

    private Optional<Path> trustFile() {
        return verifiesClients() ? settings.trusted() : Optional.empty();
    }

    private Served build(Map<Path, PemFile> files) throws GeneralSecurityException, SSLException {
        if (verifiesClients() && settings.trusted().isEmpty()) {
            throw new TlsException(
                    "tls.server.need.client.auth needs tls.server.trustCertPath, the issuers of"
                            + " client certificates");
        }
        Identity identity = identity(files);
        Optional<List<X509Certificate>> issuers =
                trustFile().map(file -> files.get(file).certificates());
        Map<Protocol, SslContext> built = new EnumMap<>(Protocol.class);
        for (Protocol protocol : Protocol.values()) {
            SslContextBuilder builder = builder(identity, protocol);
            if (issuers.isPresent()) {
                builder.trustManager(issuers.get());
            } else {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            }
            built.put(protocol, builder.build());
        }
        Instant expires = identity.certificate().getNotAfter().toInstant();
        announce(identity, expires);
        return new Served(built, expires);
    }

    private Identity identity(Map<Path, PemFile> files) {
        if (settings.keys().isEmpty()) {
            return Certificates.generate();
        }
        KeyFiles keys = settings.keys().get();
        return Identity.of(files.get(keys.certificate()), files.get(keys.key()), keys.password());
    }

    private SslContextBuilder builder(Identity identity, Protocol protocol)
            throws GeneralSecurityException {
        SslContextBuilder builder =
                Contexts.with(settings.algorithms(), withKey(identity))
                        .sessionCacheSize(CACHED_SESSIONS)
                        .clientAuth(clientAuth(protocol));
        if (protocol == Protocol.H2) {
            builder.applicationProtocolConfig(
                    new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2));
        }
        return builder;
    }

    private static SslContextBuilder withKey(Identity identity) throws GeneralSecurityException {
        X509Certificate[] chain = Contexts.chain(identity);
        if (Contexts.provider() == SslProvider.JDK || !Identity.isRsa(identity.key())) {
            return SslContextBuilder.forServer(identity.key(), chain);
        }
        try {
            return SslContextBuilder.forServer(OpenSslX509KeyManagerFactory.newKeyless(chain))
                    .option(OpenSslContextOption.PRIVATE_KEY_METHOD, new RsaSigner(identity.key()));
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private ClientAuth clientAuth(Protocol protocol) {
        return switch (settings.clientCertificate()) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRE -> protocol == Protocol.HTTP ? ClientAuth.OPTIONAL : ClientAuth.REQUIRE;
        };
    }

    private static void announce(Identity identity, Instant expires) {
        log.info(
                "serving TLS subject={} expires={} provider={}",
                identity,
                expires,
                Contexts.provider());
        if (expires.isBefore(Instant.now())) {
            log.warn(
                    "the certificate has expired, so clients refuse it; renew tls.server.certPath");
        }
    }
}
