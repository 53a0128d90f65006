package io.apogeemq.remoting.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/** Makes certificates (RFC 5280), signed with P-256 keys. Netty's generator takes seconds, and Bouncy Castle would slow every start. */
public final class Certificates {
    private static final X500Principal GENERATED_NAME =
            new X500Principal("CN=localhost,O=ApogeeMQ generated");

    /** Tags of alternative names. */
    private static final int DNS_NAME = 0x82;

    private static final int IP_ADDRESS = 0x87;

    private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
    private static final String ALTERNATIVE_NAMES = "551d11";
    private static final String KEY_ID = "551d0e";
    private static final String ISSUER_KEY_ID = "551d23";

    /** Critical: an authority without intermediates, whose key signs certificates and revocation lists. */
    private static final List<Der> OF_AUTHORITY =
            List.of(critical("551d13", "30060101ff020100"), critical("551d0f", "03020106"));

    /** No authority, a key that signs, and the purposes serverAuth and clientAuth. */
    private static final List<Der> OF_SERVER =
            List.of(
                    critical("551d13", "3000"),
                    critical("551d0f", "03020780"),
                    extension(
                            "551d25",
                            Der.sequence(
                                    Der.oid("2b06010505070301"), Der.oid("2b06010505070302"))));

    private static final Pattern HOST_NAME =
            Pattern.compile("(?![\\d.]+$)\\w[\\w-]*(\\.\\w[\\w-]*)*");
    private static final int MAX_COMMON_NAME = 64;
    private static final int VERSION_FIELD = 0xa0;
    private static final int EXTENSIONS_FIELD = 0xa3;
    private static final int SERIAL_BITS = 120;
    private static final int FIRST_LONG_YEAR = 2050;
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);
    private static final Duration GENERATED_LIFE = Duration.ofDays(3650);

    /** A name with a public key. */
    record Subject(X500Principal name, PublicKey key) {}

    /** A name with a private key on P-256. */
    record Issuer(X500Principal name, PrivateKey key) {}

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
                        List.of(alternativeNames(List.of("localhost", "127.0.0.1"))));
        return new Identity(keys.getPrivate(), List.of(certificate));
    }

    /** A new key that has signed itself as an authority. */
    public static CertifiedKey newAuthority(String commonName, int days) {
        KeyPair keys = newKeys();
        var subject = new Subject(new X500Principal("CN=" + commonName), keys.getPublic());
        return authority(subject, keys.getPrivate(), keyId(keys.getPublic()), days);
    }

    /** The same name and key with a later end, so that the certificates which it has signed stay valid. */
    public static CertifiedKey extend(CertifiedKey authority, int days) {
        X509Certificate old = authority.certificate();
        var subject = new Subject(old.getSubjectX500Principal(), old.getPublicKey());
        return authority(subject, authority.key(), keyId(old), days);
    }

    private static CertifiedKey authority(Subject subject, PrivateKey key, Der keyId, int days) {
        List<Der> extensions = new ArrayList<>(OF_AUTHORITY);
        extensions.add(extension(KEY_ID, keyId));
        return certified(key, subject, new Issuer(subject.name(), key), days, extensions);
    }

    /**
     * A new key for a server, which is also a client of other servers.
     *
     * @param hosts names and addresses; the first is also the certificate's subject
     */
    public static CertifiedKey newServer(CertifiedKey authority, List<String> hosts, int days) {
        for (String host : hosts) {
            if (!HOST_NAME.matcher(host).matches()
                    && NetUtil.createByteArrayFromIpAddressString(host) == null) {
                throw new TlsException("'" + host + "' can't be the name in a certificate");
            }
        }
        KeyPair keys = newKeys();
        List<Der> extensions = new ArrayList<>(OF_SERVER);
        extensions.add(alternativeNames(hosts));
        extensions.add(extension(KEY_ID, keyId(keys.getPublic())));
        // Python's default context refuses a certificate without it.
        extensions.add(
                extension(
                        ISSUER_KEY_ID,
                        Der.sequence(new Der(0x80, keyId(authority.certificate()).content()))));
        String name = hosts.get(0).substring(0, Math.min(hosts.get(0).length(), MAX_COMMON_NAME));
        return certified(
                keys.getPrivate(),
                new Subject(new X500Principal("CN=" + name), keys.getPublic()),
                new Issuer(authority.certificate().getSubjectX500Principal(), authority.key()),
                days,
                extensions);
    }

    private static CertifiedKey certified(
            PrivateKey key, Subject subject, Issuer issuer, int days, List<Der> extensions) {
        Instant now = Instant.now();
        Instant end = now.plus(Duration.ofDays(days));
        try {
            return new CertifiedKey(
                    key, List.of(issue(subject, issuer, now.minus(CLOCK_SKEW), end, extensions)));
        } catch (GeneralSecurityException e) {
            throw failed(e);
        }
    }

    /** OpenSSL finds an issuer by this, so an authority keeps the one that it has. */
    private static Der keyId(X509Certificate certificate) {
        byte[] value = certificate.getExtensionValue("2.5.29.14");
        return value == null
                ? keyId(certificate.getPublicKey())
                : Der.parse(Der.parse(value).content());
    }

    private static Der keyId(PublicKey key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return new Der(Der.OCTET_STRING, Arrays.copyOf(hash, 20));
        } catch (GeneralSecurityException e) {
            throw failed(e);
        }
    }

    static boolean isGenerated(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(GENERATED_NAME);
    }

    static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw failed(e);
        }
    }

    /** The extension with the host names and addresses of a subject. */
    static Der alternativeNames(List<String> hosts) {
        List<Der> names = new ArrayList<>();
        for (String host : hosts) {
            byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
            names.add(
                    address == null
                            ? new Der(DNS_NAME, host.getBytes(US_ASCII))
                            : new Der(IP_ADDRESS, address));
        }
        return extension(ALTERNATIVE_NAMES, Der.sequence(names.toArray(Der[]::new)));
    }

    private static Der extension(String oid, Der value) {
        return Der.sequence(Der.oid(oid), Der.of(Der.OCTET_STRING, value));
    }

    private static Der critical(String oid, String hexValue) {
        return Der.sequence(
                Der.oid(oid),
                new Der(Der.BOOLEAN, new byte[] {-1}),
                new Der(Der.OCTET_STRING, HexFormat.of().parseHex(hexValue)));
    }

    static X509Certificate issue(
            Subject subject,
            Issuer issuer,
            Instant notBefore,
            Instant notAfter,
            List<Der> extensions)
            throws GeneralSecurityException {
        Der algorithm = Der.sequence(Der.oid(ECDSA_WITH_SHA256));
        Der content =
                Der.sequence(
                        Der.of(VERSION_FIELD, new Der(Der.INTEGER, new byte[] {2})),
                        new Der(
                                Der.INTEGER,
                                new BigInteger(SERIAL_BITS, new SecureRandom()).toByteArray()),
                        algorithm,
                        Der.parse(issuer.name().getEncoded()),
                        Der.sequence(time(notBefore), time(notAfter)),
                        Der.parse(subject.name().getEncoded()),
                        Der.parse(subject.key().getEncoded()),
                        Der.of(EXTENSIONS_FIELD, Der.sequence(extensions.toArray(Der[]::new))));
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

    private static TlsException failed(GeneralSecurityException e) {
        return new TlsException(
                "no certificate can be made (" + e.getMessage() + "); you can bring your own", e);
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
