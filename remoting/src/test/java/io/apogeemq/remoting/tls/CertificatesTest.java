package io.apogeemq.remoting.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificatesTest {
    private static final String KEY_ID = "2.5.29.14";
    private static final String ISSUER_KEY_ID = "2.5.29.35";

    /** Made by the JDK's keytool with the options of release 0.9.0. No test depends on its dates. */
    private static final String AUTHORITY_OF_0_9 =
            """
            -----BEGIN PRIVATE KEY-----
            MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCAexdk/EKis2xfm77Dj
            7cOpMA6L3qbgsMsHRMN/mZBvWg==
            -----END PRIVATE KEY-----
            -----BEGIN CERTIFICATE-----
            MIIBeDCCAR+gAwIBAgIIArz82ZkwIk8wCgYIKoZIzj0EAwIwHzEdMBsGA1UEAxMU
            YXBvZ2VlbXEtY2EtWmszdjlReEEwHhcNMjcwMTA3MTgxMzA3WhcNNDcwMTAzMTgx
            MzA3WjAfMR0wGwYDVQQDExRhcG9nZWVtcS1jYS1aazN2OVF4QTBZMBMGByqGSM49
            AgEGCCqGSM49AwEHA0IABCwdaAc0bVxd/d5048VsJuKDP+kOlvJwb959tehBwXG7
            pXBWuUEMph7LVVQvvlSAz85iTWcTXN+LNa6OL4+zhVejRTBDMB0GA1UdDgQWBBSc
            lBQEU4o216QlcXbEb8p3pknxZTAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgw
            BgEB/wIBADAKBggqhkjOPQQDAgNHADBEAiAnRi345k6HYxnCPaGAFGabTzhSQ7Gb
            Nn9y5gpVxnglgQIgWiesyyMj7OwN0Xy1Jpw4yABpP5H09NUS8YINGeYFG9s=
            -----END CERTIFICATE-----
            """;

    private static final String NODE_OF_0_9 =
            """
            -----BEGIN CERTIFICATE-----
            MIIByzCCAXGgAwIBAgIJALPGMyNKtamdMAoGCCqGSM49BAMCMB8xHTAbBgNVBAMT
            FGFwb2dlZW1xLWNhLVprM3Y5UXhBMB4XDTI3MDEwNzE4MTMwOFoXDTQ3MDEwMzE4
            MTMwOFowFjEUMBIGA1UEAxMLbXExLmV4YW1wbGUwWTATBgcqhkjOPQIBBggqhkjO
            PQMBBwNCAAT+ZcDJZXgS+/hb/jmU1lsk3dmezy3XQF7kUFxlWSJ+lUK9kiKObLlx
            JdpUzXqWjXpf6cJGDi6lhDrzNlAZMZIHo4GeMIGbMB0GA1UdDgQWBBThRVuYKytJ
            ycZ+0YX7kRLjoVefdzAOBgNVHQ8BAf8EBAMCB4AwHAYDVR0RBBUwE4ILbXExLmV4
            YW1wbGWHBH8AAAEwDAYDVR0TAQH/BAIwADAfBgNVHSMEGDAWgBSclBQEU4o216Ql
            cXbEb8p3pknxZTAdBgNVHSUEFjAUBggrBgEFBQcDAQYIKwYBBQUHAwIwCgYIKoZI
            zj0EAwIDSAAwRQIhAIP/MDd25IeIGpDro5CGuUIlch2HYQLnp1HygEuz6K6DAiBZ
            AhYnj+pplJS6+bfOC13xORVzljrKiTgpL7xnHulE+g==
            -----END CERTIFICATE-----
            """;

    private final PemFile file = new PemFile(Path.of("ca.pem"), AUTHORITY_OF_0_9);
    private final CertifiedKey oldAuthority = CertifiedKey.of(file, file, "");
    private final X509Certificate oldNode =
            new PemFile(Path.of("node.pem"), NODE_OF_0_9).certificates().get(0);

    @Test
    void aNewAuthorityCertifiesNamesAndAddresses() {
        CertifiedKey authority = Certificates.newAuthority("ca", 10);
        List<String> hosts = List.of("mq1.example", "10.0.0.1", "::1");

        CertifiedKey node = Certificates.newServer(authority, hosts, 5);

        for (String host : hosts) {
            node.requireAccepted(host, authority.chain());
            assertTrue(StrictClients.findName(node.certificate(), host), host);
        }
        assertThrows(TlsException.class, () -> node.requireAccepted("other", authority.chain()));
        assertSameExtensions(oldAuthority.certificate(), authority.certificate(), KEY_ID);
    }

    @Test
    void anAuthorityOfTheLastReleaseIssuesWhatItIssuedThen() {
        CertifiedKey node =
                Certificates.newServer(oldAuthority, List.of("mq1.example", "127.0.0.1"), 5);

        assertTrue(StrictClients.findRoot(node.chain(), oldAuthority.chain()));
        assertEquals(
                oldNode.getSubjectX500Principal(), node.certificate().getSubjectX500Principal());
        assertTrue(oldNode.getNonCriticalExtensionOIDs().contains(ISSUER_KEY_ID));
        assertSameExtensions(oldNode, node.certificate(), KEY_ID);
    }

    @Test
    void anExtendedAuthorityOfTheLastReleaseStillVouchesForItsNodes() {
        CertifiedKey extended = Certificates.extend(oldAuthority, 10_000);

        assertTrue(StrictClients.findRoot(List.of(oldNode), extended.chain()));
        assertEquals(
                extended.chain(), OwnCertificate.extended(oldAuthority.chain(), extended.chain()));
        assertSameExtensions(oldAuthority.certificate(), extended.certificate(), "");
        Certificates.newServer(extended, List.of("mq2"), 5)
                .requireAccepted("mq2", extended.chain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a,O=b", "a b", "10.0.0.256", "a:1", "a..b", "m\u00fcnchen"})
    void refusesWhatIsNoHost(String host) {
        TlsException e =
                assertThrows(
                        TlsException.class,
                        () -> Certificates.newServer(oldAuthority, List.of(host), 5));
        assertEquals("'" + host + "' can't be the name in a certificate", e.getMessage());
    }

    private static void assertSameExtensions(
            X509Certificate expected, X509Certificate actual, String differing) {
        assertEquals(expected.getCriticalExtensionOIDs(), actual.getCriticalExtensionOIDs());
        assertEquals(expected.getNonCriticalExtensionOIDs(), actual.getNonCriticalExtensionOIDs());
        for (var oids :
                List.of(
                        expected.getCriticalExtensionOIDs(),
                        expected.getNonCriticalExtensionOIDs())) {
            for (String oid : oids) {
                if (!oid.equals(differing)) {
                    assertArrayEquals(
                            expected.getExtensionValue(oid), actual.getExtensionValue(oid), oid);
                }
            }
        }
    }
}
