package io.apogeemq.remoting.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.cert.X509Certificate;

/** What the Netty contexts of servers and clients have in common. */
final class Contexts {
    private Contexts() {}

    /**
     * BoringSSL if it can be loaded. The JDK's AES-GCM is fast only in code that the second compiler
     * has reached, which takes long with few, large records.
     */
    static SslProvider provider() {
        return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    static SslContextBuilder with(Algorithms algorithms, SslContextBuilder builder) {
        return builder.sslProvider(provider())
                .keyStoreType("JKS") // only in memory, where PKCS#12's key stretching buys nothing
                .protocols(algorithms.protocols())
                .ciphers(algorithms.ciphers(), SupportedCipherSuiteFilter.INSTANCE);
    }

    static X509Certificate[] chain(Identity identity) {
        return identity.chain().toArray(new X509Certificate[0]);
    }
}
