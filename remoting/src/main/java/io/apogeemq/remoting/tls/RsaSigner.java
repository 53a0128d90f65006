package io.apogeemq.remoting.tls;

import io.netty.handler.ssl.OpenSslPrivateKeyMethod;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.crypto.Cipher;
import javax.net.ssl.SSLEngine;

/**
 * Signs handshakes for BoringSSL, which would spend the milliseconds of an RSA signature on the io
 * thread. Netty calls this in a task instead. The codes are TLS's signature schemes (RFC 8446).
 */
final class RsaSigner implements OpenSslPrivateKeyMethod {
    private final PrivateKey key;

    RsaSigner(PrivateKey key) {
        this.key = key;
    }

    @Override
    public byte[] sign(SSLEngine engine, int scheme, byte[] input) throws GeneralSecurityException {
        Signature signature =
                switch (scheme) {
                    case 0x0401 -> Signature.getInstance("SHA256withRSA");
                    case 0x0501 -> Signature.getInstance("SHA384withRSA");
                    case 0x0601 -> Signature.getInstance("SHA512withRSA");
                    case 0x0804 -> pss(256);
                    case 0x0805 -> pss(384);
                    case 0x0806 -> pss(512);
                    default -> throw new NoSuchAlgorithmException("signature scheme " + scheme);
                };
        signature.initSign(key);
        signature.update(input);
        return signature.sign();
    }

    private static Signature pss(int digestBits) throws GeneralSecurityException {
        String digest = "SHA-" + digestBits;
        Signature signature = Signature.getInstance("RSASSA-PSS");
        signature.setParameter(
                new PSSParameterSpec(
                        digest,
                        "MGF1",
                        new MGF1ParameterSpec(digest),
                        digestBits / Byte.SIZE,
                        PSSParameterSpec.TRAILER_FIELD_BC));
        return signature;
    }

    /** For suites without forward secrecy, if {@code tls.ciphers} has any. BoringSSL unpads. */
    @Override
    @SuppressWarnings("InsecureCryptoUsage")
    public byte[] decrypt(SSLEngine engine, byte[] input) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("RSA/ECB/NoPadding");
        cipher.init(Cipher.DECRYPT_MODE, key);
        return cipher.doFinal(input);
    }
}
