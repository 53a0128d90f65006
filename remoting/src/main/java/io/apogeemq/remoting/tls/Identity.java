package io.apogeemq.remoting.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A private key with its certificate.
 *
 * @param chain that certificate, then each issuer
 */
record Identity(PrivateKey key, List<X509Certificate> chain) {

    /**
     * Reads a pair of files, whose certificates may be in any order.
     *
     * @throws TlsException if one can't be read, or they do not belong together
     */
    static Identity of(PemFile certificates, PemFile keyFile, String password) {
        List<X509Certificate> all = certificates.certificates();
        PrivateKey key = PrivateKeys.read(keyFile, password);
        Optional<X509Certificate> next =
                all.stream()
                        .filter(certificate -> match(key, certificate))
                        .max(Comparator.comparing(it -> it.getNotAfter().toInstant()));
        if (next.isEmpty()) {
            throw keyFile.problem(
                    "is not the key of the certificate in '" + certificates.path() + "'");
        }
        List<X509Certificate> chain = new ArrayList<>();
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = all.stream().filter(it -> !chain.contains(it) && isIssuer(it, last)).findFirst();
        }
        return new Identity(key, List.copyOf(chain));
    }

    private static boolean isIssuer(X509Certificate candidate, X509Certificate of) {
        return candidate.getSubjectX500Principal().equals(of.getIssuerX500Principal());
    }

    private static boolean match(PrivateKey key, X509Certificate certificate) {
        try {
            Signature signature =
                    Signature.getInstance(isRsa(key) ? "SHA256withRSA" : "SHA256withECDSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false; // another kind or size of key
        }
    }

    static boolean isRsa(PrivateKey key) {
        return key.getAlgorithm().equals("RSA");
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
