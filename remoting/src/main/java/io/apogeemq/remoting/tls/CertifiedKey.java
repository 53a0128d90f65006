package io.apogeemq.remoting.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/**
 * A private key with its certificates, for the tools that hand them out to servers.
 *
 * <p>Threads: immutable. Errors: {@link TlsException}.
 *
 * @param chain the key's certificate, then each issuer
 */
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
    private static final int MAX_FLIGHTS = 100;
    private static final int BUFFER_BYTES = 128 * 1024;

    public CertifiedKey {
        chain = List.copyOf(chain);
    }

    /** Reads files as a server does, and leaves out whatever else they hold. */
    public static CertifiedKey read(KeyFiles files) {
        return of(PemFile.read(files.certificate()), PemFile.read(files.key()), files.password());
    }

    static CertifiedKey of(PemFile certificates, PemFile key, String password) {
        Identity identity = Identity.of(certificates, key, password);
        return new CertifiedKey(identity.key(), identity.chain());
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    public Instant expiry() {
        return chain.stream()
                .map(it -> it.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /** A store in memory with this one entry. */
    private KeyStore asStore(String alias, char[] password)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(alias, key, password, chain.toArray(X509Certificate[]::new));
        return store;
    }

    /** Tries a handshake in memory, so that the JDK judges names, dates, usage and issuers as for a client. */
    public void requireAccepted(String host, List<X509Certificate> authorities) {
        try {
            char[] noPassword = {};
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(asStore("server", noPassword), noPassword);
            TrustManager[] trust = {new ServerTrust(Optional.of(authorities), List.of())};
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust, null);
            SSLEngine client = context.createSSLEngine(host, 0);
            SSLParameters parameters = client.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            client.setSSLParameters(parameters);
            shakeHands(client, context.createSSLEngine());
        } catch (GeneralSecurityException | IOException e) {
            // What follows a semicolon is advice for a client.
            throw new TlsException(String.valueOf(e.getMessage()).split("; ", 2)[0], e);
        }
    }

    private static void shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
        client.setUseClientMode(true);
        server.setUseClientMode(false);
        client.beginHandshake();
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        for (int i = 0; i < MAX_FLIGHTS; i++) {
            pass(client, toServer, server);
            pass(server, toClient, client);
            if (client.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
                client.getSession().getPeerCertificates(); // throws unless it has verified them
                return;
            }
        }
        throw new SSLException("a handshake with this certificate does not end");
    }

    private static void pass(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
        from.wrap(ByteBuffer.allocate(0), wire);
        to.unwrap(wire.flip(), ByteBuffer.allocate(to.getSession().getApplicationBufferSize()));
        wire.compact();
        for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
            task.run();
        }
    }

    /** Replaces a pair of files. Between the steps one has both certificates, so a crash leaves a pair that works. */
    void replace(KeyFiles files) throws IOException {
        String previous = Pem.of(Pem.certificates(files.certificate()));
        Pem.replace(files.certificate(), Pem.of(chain) + previous);
        Pem.replace(files.key(), Pem.of(key));
        Pem.replace(files.certificate(), Pem.of(chain));
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
