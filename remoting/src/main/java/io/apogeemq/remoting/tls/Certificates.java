package io.apogeemq.remoting.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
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

    // What a key may do, as basicConstraints, keyUsage and extKeyUsage.
    private static final Der IS_ONLY_AUTHORITY = critical("551d13", "30060101ff020100");
    private static final Der IS_NO_AUTHORITY = critical("551d13", "3000");
    private static final Der SIGNS_CERTIFICATES = critical("551d0f", "03020106");
    private static final Der SIGNS_HANDSHAKES = critical("551d0f", "03020780");
    private static final Der SERVER_AND_CLIENT =
            extension(
                    "551d25",
                    Der.sequence(Der.oid("2b06010505070301"), Der.oid("2b06010505070302")));

    private static final Pattern HOST_NAME =
            Pattern.compile("(?![\\d.]+$)\\w[\\w-]*(\\.\\w[\\w-]*)*");
    private static final int MAX_COMMON_NAME = 64;
    private static final int VERSION_FIELD = 0xa0;
    private static final int EXTENSIONS_FIELD = 0xa3;
    private static final int SERIAL_BITS = 120;
    private static final int FIRST_LONG_YEAR = 2050;
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);
    private static final int GENERATED_DAYS = 3650;

    /** A name with its keys. Those of an issuer are on P-256. */
    record Party(X500Principal name, KeyPair keys) {
        static Party named(String commonName, KeyPair keys) {
            return new Party(new X500Principal("CN=" + commonName), keys);
        }

        private static Party of(CertifiedKey it) {
            var keys = new KeyPair(it.certificate().getPublicKey(), it.key());
            return new Party(it.certificate().getSubjectX500Principal(), keys);
        }
    }

    private Certificates() {}

    /** A new key with a self-signed certificate for localhost. */
    static Identity generate() {
        var self = new Party(GENERATED_NAME, newKeys());
        Der names = alternativeNames(List.of("localhost", "127.0.0.1"));
        CertifiedKey made = certify(self, self, GENERATED_DAYS, names);
        return new Identity(made.key(), made.chain());
    }

    /** A new key that has signed itself as an authority. */
    public static CertifiedKey newAuthority(String commonName, int days) {
        Party self = Party.named(commonName, newKeys());
        Der id = extension(KEY_ID, keyId(self));
        return certify(self, self, days, IS_ONLY_AUTHORITY, SIGNS_CERTIFICATES, id);
    }

    /** The same name and key with a later end, so that the certificates which it has signed stay valid. */
    public static CertifiedKey extend(CertifiedKey authority, int days) {
        Party self = Party.of(authority);
        Der id = extension(KEY_ID, keyId(authority));
        return certify(self, self, days, IS_ONLY_AUTHORITY, SIGNS_CERTIFICATES, id);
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
        String name = hosts.get(0).substring(0, Math.min(hosts.get(0).length(), MAX_COMMON_NAME));
        Party server = Party.named(name, newKeys());
        Der issuerId = Der.sequence(new Der(0x80, keyId(authority).content()));
        return certify(
                server,
                Party.of(authority),
                days,
                IS_NO_AUTHORITY,
                SIGNS_HANDSHAKES,
                SERVER_AND_CLIENT,
                alternativeNames(hosts),
                extension(KEY_ID, keyId(server)),
                extension(ISSUER_KEY_ID, issuerId));
    }

    private static CertifiedKey certify(Party subject, Party issuer, int days, Der... extensions) {
        Instant start = Instant.now().minus(CLOCK_SKEW);
        Instant end = Instant.now().plus(Duration.ofDays(days));
        try {
            X509Certificate certificate = issue(subject, issuer, start, end, extensions);
            return new CertifiedKey(subject.keys().getPrivate(), List.of(certificate));
        } catch (GeneralSecurityException e) {
            throw new TlsException("'" + issuer.name() + "' can't sign with its key: " + e, e);
        }
    }

    /** OpenSSL finds an issuer by this, so an authority keeps the one that it has. */
    private static Der keyId(CertifiedKey authority) {
        byte[] value = authority.certificate().getExtensionValue("2.5.29.14");
        return value == null ? keyId(Party.of(authority)) : Der.parse(Der.parse(value).content());
    }

    /** Any value that is unique to the key will do, and the end of a public key is random. */
    private static Der keyId(Party party) {
        byte[] key = party.keys().getPublic().getEncoded();
        return new Der(Der.OCTET_STRING, Arrays.copyOfRange(key, key.length - 20, key.length));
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
            throw new TlsException("this Java can't make keys on P-256: " + e, e);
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
            Party subject, Party issuer, Instant notBefore, Instant notAfter, Der... extensions)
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
                        Der.parse(subject.keys().getPublic().getEncoded()),
                        Der.of(EXTENSIONS_FIELD, Der.sequence(extensions)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuer.keys().getPrivate());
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
