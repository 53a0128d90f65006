package io.apogeemq.remoting.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Makes certificates (RFC 5280), signed with P-256 keys. Netty's generator takes seconds. */
final class Certificates {
    static final String GENERATED_NAME = "CN=localhost,O=ApogeeMQ generated";

    /** Tags of alternative names. */
    static final int DNS_NAME = 0x82;

    static final int IP_ADDRESS = 0x87;

    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
    private static final String ALTERNATIVE_NAMES = "551d11";
    private static final int VERSION_FIELD = 0xa0;
    private static final int EXTENSIONS_FIELD = 0xa3;
    private static final int SERIAL_BITS = 120;
    private static final int FIRST_LONG_YEAR = 2050;
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);
    private static final Duration GENERATED_LIFE = Duration.ofDays(3650);

    /** A name with a public key. */
    record Subject(String name, PublicKey key) {}

    /** A name with a private key on P-256. */
    record Issuer(String name, PrivateKey key) {}

    private Certificates() {}

    /** A new key with a self-signed certificate for localhost. */
    static Identity generate() throws GeneralSecurityException {
        KeyPair keys = newKeys();
        Instant now = Instant.now();
        X509Certificate certificate =
                issue(
                        new Subject(GENERATED_NAME, keys.getPublic()),
                        new Issuer(GENERATED_NAME, keys.getPrivate()),
                        now.minus(CLOCK_SKEW),
                        now.plus(GENERATED_LIFE),
                        alternativeNames(
                                new Der(DNS_NAME, "localhost".getBytes(US_ASCII)),
                                new Der(IP_ADDRESS, new byte[] {127, 0, 0, 1})));
        return new Identity(keys.getPrivate(), List.of(certificate));
    }

    static boolean isGenerated(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(new X500Principal(GENERATED_NAME));
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** The extension with the host names and addresses of a subject. */
    static Der alternativeNames(Der... names) {
        return Der.sequence(
                Der.oid(ALTERNATIVE_NAMES), Der.of(Der.OCTET_STRING, Der.sequence(names)));
    }

    static X509Certificate issue(
            Subject subject, Issuer issuer, Instant notBefore, Instant notAfter, Der extension)
            throws GeneralSecurityException {
        Der algorithm = Der.sequence(Der.oid(ECDSA_WITH_SHA256));
        Der content =
                Der.sequence(
                        Der.of(VERSION_FIELD, new Der(Der.INTEGER, new byte[] {2})),
                        new Der(
                                Der.INTEGER,
                                new BigInteger(SERIAL_BITS, new SecureRandom()).toByteArray()),
                        algorithm,
                        Der.parse(new X500Principal(issuer.name()).getEncoded()),
                        Der.sequence(time(notBefore), time(notAfter)),
                        Der.parse(new X500Principal(subject.name()).getEncoded()),
                        Der.parse(subject.key().getEncoded()),
                        Der.of(EXTENSIONS_FIELD, Der.sequence(extension)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuer.key());
        signature.update(content.encoded());
        byte[] signed = signature.sign();
        byte[] bits = new byte[1 + signed.length]; // begins with the number of unused bits
        System.arraycopy(signed, 0, bits, 1, signed.length);
        byte[] der = Der.sequence(content, algorithm, new Der(Der.BIT_STRING, bits)).encoded();
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(der));
    }

    private static Der time(Instant instant) {
        var utc = instant.atOffset(ZoneOffset.UTC);
        boolean isShort = utc.getYear() < FIRST_LONG_YEAR;
        String pattern = (isShort ? "yy" : "yyyy") + "MMddHHmmss'Z'";
        return new Der(
                isShort ? Der.UTC_TIME : Der.GENERALIZED_TIME,
                DateTimeFormatter.ofPattern(pattern).format(utc).getBytes(US_ASCII));
    }
}
