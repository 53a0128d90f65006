package io.apogeemq.remoting.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A client's check of a server's certificate. The JDK decides about issuers and names; this says
 * what is wrong. It also accepts the certificate of this very process: whoever has its key is this
 * server, under whatever address.
 */
final class ServerTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager jdk;
    private final List<X509Certificate> own;

    /** A certificate that is not accepted; the message says why. */
    static final class Rejected extends CertificateException {
        private static final long serialVersionUID = 1L;

        private Rejected(X509Certificate certificate, String problem, Throwable cause) {
            super(
                    ("the server's certificate '"
                                    + certificate.getSubjectX500Principal().getName()
                                    + "' "
                                    + problem)
                            .replaceAll("\\p{Cc}", "?"),
                    cause);
        }
    }

    /**
     * @param issuers empty: those that the JVM trusts
     */
    ServerTrust(Optional<List<X509Certificate>> issuers, List<X509Certificate> own)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(issuers.isPresent() ? store(issuers.get()) : null);
        this.jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        this.own = own;
    }

    private static KeyStore store(List<X509Certificate> issuers) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new AssertionError("an empty store reads nothing", e);
        }
        for (X509Certificate issuer : issuers) {
            store.setCertificateEntry(Integer.toString(store.size()), issuer);
        }
        return store;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkDates(chain[0]);
        if (own.contains(chain[0])) {
            return;
        }
        try {
            jdk.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            checkServerTrusted(chain, authType); // the same, without the host name
            throw engine.getSSLParameters().getEndpointIdentificationAlgorithm() == null
                    ? e
                    : new Rejected(
                            chain[0],
                            "is not for '"
                                    + engine.getPeerHost()
                                    + "', but for "
                                    + names(chain[0])
                                    + "; add that name to it, or set"
                                    + " tls.client.verifyHostname=false",
                            e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            String advice =
                    Certificates.isGenerated(chain[0])
                            ? "; the server has generated it: set tls.server.certPath there, or"
                                    + " tls.client.authServer=false here"
                            : " ("
                                    + Failures.reason(e)
                                    + "); set tls.client.trustCertPath to the certificate of '"
                                    + chain[chain.length - 1].getIssuerX500Principal().getName()
                                    + "'";
            throw new Rejected(chain[0], "is not trusted" + advice, e);
        }
    }

    /** The JDK does not look at the dates of a certificate that is trusted directly. */
    private static void checkDates(X509Certificate certificate) throws Rejected {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (Instant.now().isAfter(until)) {
            throw new Rejected(certificate, "expired at " + until + "; renew it", null);
        }
        if (Instant.now().isBefore(from)) {
            throw new Rejected(
                    certificate, "is not valid before " + from + "; check the clocks", null);
        }
    }

    private static String names(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? "no subjectAltName"
                : names.stream().map(name -> name.get(1)).toList().toString();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
