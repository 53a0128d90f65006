package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.tls.Certificates.Party;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A certificate authority that writes PEM files into a test's folder. */
public final class TestAuthority {
    private static final Duration LIFE = Duration.ofDays(365);

    /** The extension basicConstraints, with cA set. */
    private static final Der IS_AUTHORITY =
            Der.sequence(
                    Der.oid("551d13"),
                    Der.of(Der.OCTET_STRING, Der.sequence(new Der(Der.BOOLEAN, new byte[] {-1}))));

    private static final Der IS_NO_AUTHORITY =
            Der.sequence(Der.oid("551d13"), Der.of(Der.OCTET_STRING, Der.sequence()));

    private final Path folder;
    private final Party issuer;
    private final Path certificate;
    private final String chain; // what its subjects present behind their own certificate

    /** A root, whose certificate is {@code name.pem}. */
    public TestAuthority(Path folder, String name) {
        this(folder, name, null);
    }

    private TestAuthority(Path folder, String name, TestAuthority parent) {
        this.folder = folder;
        KeyPair keys = newKeys("EC");
        this.issuer = Party.named(name, keys);
        Party signer = parent == null ? issuer : parent.issuer;
        String own = sign(signer, name, keys, Instant.now().plus(LIFE), IS_AUTHORITY);
        this.certificate = write(folder.resolve(name + ".pem"), own);
        this.chain = parent == null ? "" : own + parent.chain;
    }

    public TestAuthority intermediate(String name) {
        return new TestAuthority(folder, name, this);
    }

    /** The file for those who trust it. */
    public Path certificate() {
        return certificate;
    }

    /** Writes {@code name.pem} and {@code name.key}, valid for a year for these names or addresses. */
    public KeyFiles issue(String name, String... hosts) {
        return issue(name, Instant.now().plus(LIFE), hosts);
    }

    public KeyFiles issue(String name, Instant notAfter, String... hosts) {
        return issue(name, newKeys("EC"), notAfter, hosts);
    }

    /** Its host is only the common name, as old scripts make them. */
    public KeyFiles issueWithoutNames(String host) {
        return issue(host, newKeys("EC"), Instant.now().plus(LIFE), IS_NO_AUTHORITY);
    }

    public KeyFiles issueRsa(String name, String... hosts) {
        return issue(name, newKeys("RSA"), Instant.now().plus(LIFE), hosts);
    }

    /** The {@code tls.*} keys for a server or a client that has these files and trusts this. */
    public Map<String, String> settings(KeyFiles own) {
        Map<String, String> settings = new HashMap<>();
        for (String side : new String[] {"tls.server.", "tls.client."}) {
            settings.put(side + "certPath", own.certificate().toString());
            settings.put(side + "keyPath", own.key().toString());
            settings.put(side + "trustCertPath", certificate.toString());
        }
        return settings;
    }

    private KeyFiles issue(String name, KeyPair keys, Instant notAfter, String... hosts) {
        List<String> names = hosts.length == 0 ? List.of(name) : List.of(hosts);
        return issue(name, keys, notAfter, Certificates.alternativeNames(names));
    }

    private KeyFiles issue(String name, KeyPair keys, Instant notAfter, Der extension) {
        String own = sign(issuer, name, keys, notAfter, extension);
        return new KeyFiles(
                write(folder.resolve(name + ".pem"), own + chain),
                write(
                        folder.resolve(name + ".key"),
                        pem("PRIVATE KEY", keys.getPrivate().getEncoded())));
    }

    private static String sign(
            Party signer, String name, KeyPair keys, Instant notAfter, Der extension) {
        try {
            var subject = Party.named(name, keys);
            Instant notBefore = Instant.now().minus(LIFE);
            return pem(
                    "CERTIFICATE",
                    Certificates.issue(subject, signer, notBefore, notAfter, extension)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static KeyPair newKeys(String algorithm) {
        try {
            if (algorithm.equals("EC")) {
                return Certificates.newKeys();
            }
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String pem(String label, byte[] der) {
        return Pem.block(label, der);
    }

    private static Path write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
