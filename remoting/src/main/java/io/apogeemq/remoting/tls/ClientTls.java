package io.apogeemq.remoting.tls;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Whether and how a client connects with TLS.
 *
 * <pre>{@code
 * ClientTls.trusting(Path.of("ca.pem"))
 *         .withKeys(new KeyFiles(Path.of("orders.pem"), Path.of("orders.key")))
 * }</pre>
 *
 * <p>New connections use files that have changed. Threads: immutable.
 */
public final class ClientTls {
    /** Plaintext. */
    public static final ClientTls OFF = of(Check.PLAINTEXT, Optional.empty());

    /** What is checked of a server. */
    enum Check {
        PLAINTEXT,
        NOTHING,
        CERTIFICATE,
        CERTIFICATE_AND_NAME
    }

    private final Check check;
    private final Optional<Path> trusted;
    private final Optional<KeyFiles> keys;
    private final Optional<Path> ownCertificate;
    private final Algorithms algorithms;

    /**
     * @param ownCertificate of the server in this process; a peer that has its key is trusted
     */
    ClientTls(
            Check check,
            Optional<Path> trusted,
            Optional<KeyFiles> keys,
            Optional<Path> ownCertificate,
            Algorithms algorithms) {
        this.check = check;
        this.trusted = trusted;
        this.keys = keys;
        this.ownCertificate = ownCertificate;
        this.algorithms = algorithms;
    }

    private static ClientTls of(Check check, Optional<Path> trusted) {
        return new ClientTls(
                check, trusted, Optional.empty(), Optional.empty(), Algorithms.DEFAULT);
    }

    /** Verifies certificate and host name, with the authorities that the JVM trusts. */
    public static ClientTls verified() {
        return of(Check.CERTIFICATE_AND_NAME, Optional.empty());
    }

    /** Verifies certificate and host name, with only the certificates of a PEM file. */
    public static ClientTls trusting(Path certificates) {
        return of(Check.CERTIFICATE_AND_NAME, Optional.of(certificates));
    }

    /** Encrypts, but accepts any certificate: whoever can redirect the connection can read it. */
    public static ClientTls unverified() {
        return of(Check.NOTHING, Optional.empty());
    }

    /**
     * As the {@code tls.*} system properties, {@code tls.config.file} and the variables {@code
     * APOGEE_TLS_*} say; {@link #OFF} unless {@code tls.enable} is true.
     *
     * @throws io.apogeemq.common.config.ConfigException if a value is wrong
     */
    public static ClientTls ofProcess() {
        return ofProcess(System.getenv());
    }

    /** The same with these variables in place of the environment. */
    public static ClientTls ofProcess(Map<String, String> environment) {
        return TlsSettings.ofClient(System.getProperties(), environment);
    }

    /** Presents a certificate to servers that ask for one. */
    public ClientTls withKeys(KeyFiles own) {
        requireNonNull(own, "own");
        return new ClientTls(check, trusted, Optional.of(own), ownCertificate, algorithms);
    }

    /** Accepts a trusted certificate whatever names it has. */
    public ClientTls withoutHostNameCheck() {
        return check == Check.CERTIFICATE_AND_NAME
                ? new ClientTls(Check.CERTIFICATE, trusted, keys, ownCertificate, algorithms)
                : this;
    }

    public boolean isEnabled() {
        return check != Check.PLAINTEXT;
    }

    Check check() {
        return check;
    }

    Optional<Path> trusted() {
        return trusted;
    }

    Optional<KeyFiles> keys() {
        return keys;
    }

    Optional<Path> ownCertificate() {
        return ownCertificate;
    }

    Algorithms algorithms() {
        return algorithms;
    }

    @Override
    public String toString() {
        return "ClientTls[check=" + check + ", trusted=" + trusted + ", keys=" + keys + ']';
    }
}
